package org.quorumsgd.score;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.TableIdentifier;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.catalog.CatalogTable;
import org.apache.spark.sql.catalyst.catalog.CatalogTableType;
import org.apache.spark.sql.catalyst.catalog.SessionCatalog;
import org.apache.spark.sql.connector.catalog.CatalogPlugin;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.quorumsgd.platform.compat.Catalogs;
import scala.Option;

/** Finds out which kind of {@link Output} a destination is. */
record Outputs(ScoreDestination to, SparkSession session) {
    static final String SESSION_CATALOG = "spark_catalog";

    Output resolve() throws IOException {
        if (!to.table().hasPlace(session)) {
            throw to.invalid("a path, or a table in a database of Spark's catalog");
        }
        return to.table().isPath(session) ? ofPath() : ofCatalog();
    }

    private Output ofPath() throws IOException {
        Path path = Footprint.resolved(
                new Path(to.table().name()), session.sparkContext().hadoopConfiguration());
        Optional<String> lake =
                new Occupants(path.getFileSystem(session.sessionState().newHadoopConf())).lakeFormat(path);
        String format = lake.orElse(to.format());
        checkWriter(format);
        if (lake.equals(Optional.of(ConnectorOutput.DELTA))) {
            Identifier identifier = Identifier.of(new String[] {ConnectorOutput.DELTA}, path.toString());
            String name = SESSION_CATALOG + ".delta." + Names.quoted(path.toString());
            Table table =
                    load(catalogs().named(SESSION_CATALOG), identifier).orElseThrow(() -> to.withoutWriter(format));
            return new ConnectorOutput(to, session, name, false, Optional.of(table));
        }
        if (format.equalsIgnoreCase(ConnectorOutput.DELTA) || Formats.isPlainFiles(session, format)) {
            return new DirectoryOutput(to, session, path);
        }
        ScoreDestination byConnector = new ScoreDestination(to.table(), format, to.existing(), to.partition());
        return new ConnectorOutput(byConnector, session, to.table().name(), true, Optional.empty());
    }

    private Output ofCatalog() {
        List<String> parts = new ArrayList<>(List.of(to.table().name().split("\\.", -1)));
        boolean namesCatalog = parts.size() > 1 && catalogs().has(parts.get(0));
        CatalogPlugin catalog =
                namesCatalog ? catalogs().named(parts.remove(0)) : catalogs().current();
        String name = parts.remove(parts.size() - 1);
        String[] namespace = !parts.isEmpty() || namesCatalog
                ? parts.toArray(String[]::new)
                : catalogs().currentNamespace();
        SessionCatalog tables = session.sessionState().catalog();
        if (to.table().name().equals(name) && tables.getTempView(name).isDefined()) {
            throw to.invalid("a table; it is a view");
        }
        if (catalog.name().equals(SESSION_CATALOG) && namespace.length == 1) {
            TableIdentifier identifier =
                    tables.qualifyIdentifier(new TableIdentifier(name, Option.apply(namespace[0])));
            NewTableOutput.recover(to, session, identifier);
            if (tables.tableExists(identifier)) {
                CatalogTable table = TableDirectories.definition(session, identifier);
                if (table.tableType().equals(CatalogTableType.VIEW())) {
                    throw to.invalid("a table; it is a view");
                }
                boolean isIceberg = table.properties().get("table_type").exists("iceberg"::equalsIgnoreCase);
                String provider = isIceberg
                        ? "iceberg"
                        : table.provider().isDefined() ? table.provider().get() : "hive";
                if (Formats.isPlainFiles(session, provider)) {
                    return new CatalogOutput(to, session, table);
                }
                checkWriter(provider);
            } else if (Formats.isPlainFiles(session, to.format())) {
                return new NewTableOutput(to, session, identifier, to.format());
            } else {
                checkWriter(to.format());
            }
        }
        return new ConnectorOutput(
                to, session, to.table().name(), false, load(catalog, Identifier.of(namespace, name)));
    }

    private void checkWriter(String format) {
        boolean lacksCatalog = format.equalsIgnoreCase(ConnectorOutput.DELTA)
                && !session.conf().contains("spark.sql.catalog.spark_catalog");
        if (lacksCatalog || Formats.source(session, format).isEmpty()) {
            throw to.withoutWriter(format);
        }
    }

    private static Optional<Table> load(CatalogPlugin catalog, Identifier identifier) {
        try {
            return Optional.of(((TableCatalog) catalog).loadTable(identifier));
        } catch (NoSuchTableException e) {
            return Optional.empty();
        }
    }

    private Catalogs catalogs() {
        return new Catalogs(session);
    }
}
