package org.quorumsgd.score;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.TableIdentifier;
import org.apache.spark.sql.catalyst.catalog.CatalogTable;
import org.apache.spark.sql.catalyst.catalog.CatalogTablePartition;
import org.apache.spark.sql.catalyst.catalog.SessionCatalog;
import org.quorumsgd.platform.compat.Seqs;
import org.quorumsgd.platform.compat.SparkLine;
import scala.Option;
import scala.collection.immutable.Map$;

/**
 * The directories of a table in the session catalog: one per partition, or a single one with an empty partition spec.
 *
 * @param table its identifier and partition columns are used; locations are always read from the catalog
 */
record TableDirectories(SparkSession session, CatalogTable table) {
    /** The values of all partition columns, by the columns' names. */
    record Spec(scala.collection.immutable.Map<String, String> values) {}

    Map<Spec, Path> locations() {
        Map<Spec, Path> locations = new LinkedHashMap<>();
        if (isPartitioned()) {
            partitions()
                    .forEach(partition -> locations.put(new Spec(partition.spec()), new Path(partition.location())));
        } else {
            locations.put(
                    new Spec(Map$.MODULE$.<String, String>empty()),
                    new Path(current().location()));
        }
        return locations;
    }

    /** Points the catalog at other directories, in one call to it. */
    void relocate(Map<Spec, Path> locations) {
        if (locations.isEmpty()) {
            return;
        }
        if (isPartitioned()) {
            List<CatalogTablePartition> moved = partitions().stream()
                    .filter(partition -> locations.containsKey(new Spec(partition.spec())))
                    .map(partition -> SparkLine.located(
                            partition,
                            Option.apply(Objects.requireNonNull(locations.get(new Spec(partition.spec())))
                                    .toUri())))
                    .toList();
            catalog().alterPartitions(table.identifier(), Seqs.of(moved));
        } else {
            catalog()
                    .alterTable(SparkLine.located(
                            current(), locations.values().iterator().next().toUri()));
        }
    }

    /** Registers the partitions of another table that this one lacks, at their default locations. */
    void addPartitionsOf(TableDirectories other) {
        if (isPartitioned()) {
            List<CatalogTablePartition> added = other.partitions().stream()
                    .map(partition -> SparkLine.located(partition, Option.empty()))
                    .toList();
            catalog().createPartitions(table.identifier(), Seqs.of(added), true);
        }
    }

    void dropPartitions(List<Spec> specs) {
        if (!specs.isEmpty()) {
            catalog()
                    .dropPartitions(
                            table.identifier(),
                            Seqs.of(specs.stream().map(Spec::values).toList()),
                            true,
                            false,
                            false);
        }
    }

    /** Makes Spark forget the file listing and the statistics of the old rows. */
    void refresh() {
        if (current().stats().isDefined()) {
            catalog().alterTableStats(table.identifier(), Option.empty());
        }
        session.catalog().refreshTable(table.identifier().quotedString());
    }

    boolean isPartitioned() {
        return table.partitionColumnNames().nonEmpty();
    }

    private List<CatalogTablePartition> partitions() {
        return Seqs.list(catalog().listPartitions(table.identifier(), Option.empty()));
    }

    private CatalogTable current() {
        return definition(session, table.identifier());
    }

    /** Returns the definition of a table that exists. */
    static CatalogTable definition(SparkSession session, TableIdentifier table) {
        return session.sharedState().externalCatalog().getTable(table.database().get(), table.table());
    }

    private SessionCatalog catalog() {
        return session.sessionState().catalog();
    }
}
