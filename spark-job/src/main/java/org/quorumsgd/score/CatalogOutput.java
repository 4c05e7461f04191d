package org.quorumsgd.score;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.TableIdentifier;
import org.apache.spark.sql.catalyst.catalog.CatalogTable;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.types.DataTypes;
import org.quorumsgd.platform.compat.Seqs;
import org.quorumsgd.score.ScoreDestination.Existing;
import org.quorumsgd.score.TableDirectories.Spec;
import org.quorumsgd.store.Durable;
import org.quorumsgd.store.StagedDirectory;
import scala.Option;

/**
 * An existing table of plain files in the session catalog. Spark writes the rows into a temporary table with the same definition, so
 * that format, options, buckets and partitions are right; then its directories take the place of the table's.
 */
final class CatalogOutput implements Output {
    private final ScoreDestination to;
    private final SparkSession session;
    private final Configuration hadoop;
    private final TableDirectories table;
    private final TableColumns columns;
    private final TemporaryTables temporary;
    private final Path root;

    CatalogOutput(ScoreDestination to, SparkSession session, CatalogTable table) {
        this.to = to;
        this.session = session;
        this.hadoop = session.sessionState().newHadoopConf();
        this.table = new TableDirectories(session, table);
        this.columns = new TableColumns(
                to,
                session,
                CharVarcharUtils.replaceCharVarcharWithStringInSchema(table.schema()),
                Seqs.list(table.partitionColumnNames()));
        this.temporary = new TemporaryTables(to, session, table.identifier());
        this.root = Footprint.normalized(new Path(table.location()));
    }

    @Override
    public Footprint footprint() throws IOException {
        Footprint footprint = new Footprint(session.sparkContext().hadoopConfiguration()).add(root);
        for (Path directory : table.locations().values()) {
            footprint.add(directory);
        }
        return footprint;
    }

    @Override
    public void prepare() throws IOException {
        Optional<String> lake = new Occupants(files(root)).lakeFormat(root);
        if (lake.isPresent()) {
            throw to.withoutWriter(lake.get());
        }
        if (table.isPartitioned() && !table.table().tracksPartitionsInCatalog()) {
            throw to.invalid("a table whose partitions the catalog knows; run MSCK REPAIR TABLE");
        }
        if (table.table().properties().get("transactional").exists("true"::equalsIgnoreCase)) {
            throw to.invalid("a table that Spark can write; it is a transactional Hive table");
        }
        columns.checkPartition();
        for (Path directory : affected().values()) {
            Path real = Footprint.resolved(directory, hadoop);
            StagedDirectory.recover(files(real), real);
            Optional<String> occupant = new Occupants(files(real)).of(real);
            if (occupant.isPresent()) {
                throw to.invalid("a separate location; it " + occupant.get());
            }
        }
    }

    @Override
    public boolean exists() {
        return to.partition()
                .map(partition -> !session.table(name())
                        .where(columns.condition(partition))
                        .isEmpty())
                .orElse(true);
    }

    @Override
    public void write(Dataset<Row> given, Review review) throws IOException {
        String provider =
                table.table().provider().isDefined() ? table.table().provider().get() : to.format();
        columns.checkReplaceable(review.predicted());
        if (to.existing() == Existing.OVERWRITE) {
            for (Path home : affected().values()) {
                to.refuseToDelete(new Occupants(files(home)).hiddenIn(home));
            }
        }
        Dataset<Row> rows = Formats.writable(given, provider, columns.partitionColumns());
        temporary.dropAll();
        for (FileStatus left : new Occupants(files(root)).list(container())) {
            discard(left.getPath());
        }
        if (to.existing() == Existing.OVERWRITE && to.partition().isEmpty() && !columns.isShapedLike(rows)) {
            new NewTableOutput(
                            to,
                            session,
                            table.table().identifier(),
                            provider.equalsIgnoreCase("hive") ? to.format() : provider)
                    .write(given, review);
            return;
        }
        Dataset<Row> aligned = columns.align(rows);
        Path work = new Path(container(), UUID.randomUUID().toString());
        String staging = temporary.newName().quotedString();
        try {
            String location = Literal.create(new Path(work, "rows").toString(), DataTypes.StringType)
                    .sql();
            session.sql("CREATE TABLE " + twoParts(temporary.newName()) + " LIKE "
                    + twoParts(table.table().identifier()) + " LOCATION " + location);
            insert(aligned, staging);
            review.approve();
            to.checkVacant(this);
            Durable.sync(files(work), work);
            publish(new TableDirectories(session, temporary.definition()), work);
        } finally {
            temporary.cleanUp(() -> discard(work));
        }
    }

    /** Hive's tables accept partition values in the rows only in its nonstrict mode. */
    private void insert(Dataset<Row> rows, String staging) {
        String key = "hive.exec.dynamic.partition.mode";
        Option<String> before = session.conf().getOption(key);
        session.conf().set(key, "nonstrict");
        try {
            rows.write().insertInto(staging);
        } finally {
            if (before.isDefined()) {
                session.conf().set(key, before.get());
            } else {
                session.conf().unset(key);
            }
        }
    }

    /** Adds copies of the files of a temporary table with the same definition, which stays whole whatever fails. */
    void copyFrom(TableDirectories staging, Path work) throws IOException {
        table.addPartitionsOf(staging);
        Map<Spec, Path> homes = affected();
        for (Map.Entry<Spec, Path> directory : staging.locations().entrySet()) {
            Path target = Footprint.resolved(Objects.requireNonNull(homes.get(directory.getKey())), hadoop);
            try (StagedDirectory staged = StagedDirectory.open(files(target), target, true)) {
                new LocationSwitch(table, hadoop, work).copy(directory.getValue(), staged.content());
                staged.append();
            }
        }
    }

    /** Moves the files of a temporary table with the same definition into this one. */
    private void publish(TableDirectories staging, Path work) throws IOException {
        Map<Spec, Path> written = staging.locations();
        table.addPartitionsOf(staging); // empty, until their files are moved in
        Map<Spec, Path> homes = affected();
        LocationSwitch locationSwitch = new LocationSwitch(table, hadoop, work);
        if (to.existing() != Existing.OVERWRITE) {
            for (Map.Entry<Spec, Path> directory : written.entrySet()) {
                move(directory.getValue(), Objects.requireNonNull(homes.get(directory.getKey())), locationSwitch);
            }
        } else {
            List<Spec> stale = homes.keySet().stream()
                    .filter(spec -> !written.containsKey(spec))
                    .toList();
            for (Spec spec : stale) {
                written.put(spec, new Path(work, "empty-" + written.size()));
            }
            for (Path directory : written.values()) {
                files(directory).mkdirs(directory);
            }
            Path first = homes.values().stream().findFirst().orElse(root);
            if (homes.size() == 1 && StagedDirectory.isAtomic(Footprint.resolved(first, hadoop))) {
                move(written.values().iterator().next(), first, locationSwitch);
            } else {
                locationSwitch.commit(written);
                locationSwitch.finish();
            }
            table.dropPartitions(stale);
        }
    }

    private void move(Path from, Path home, LocationSwitch copier) throws IOException {
        Path target = Footprint.resolved(home, hadoop);
        FileSystem files = files(target);
        boolean overwrite = to.existing() == Existing.OVERWRITE;
        try (StagedDirectory staged = StagedDirectory.open(files, target, !overwrite)) {
            files(from).mkdirs(from);
            if (!files.getUri().equals(files(from).getUri()) || !files.rename(from, staged.content())) {
                copier.copy(from, staged.content());
            }
            if (overwrite) {
                staged.replace();
            } else {
                staged.append();
            }
        }
    }

    /** Removes a work directory, once the catalog no longer points into it. */
    private void discard(Path work) throws IOException {
        try {
            new LocationSwitch(table, hadoop, work).finish();
        } finally {
            table.refresh();
        }
        FileSystem files = files(work);
        files.delete(work, true);
        if (new Occupants(files).list(work.getParent()).isEmpty()) {
            files.delete(work.getParent(), false);
        }
    }

    /** The directories of the requested partition, or all. */
    private Map<Spec, Path> affected() {
        Map<Spec, Path> all = table.locations();
        to.partition().ifPresent(partition -> {
            String column = columns.field(partition).name();
            List<String> values = columns.matching(
                    partition,
                    all.keySet().stream()
                            .map(spec -> spec.values().apply(column))
                            .toList());
            all.keySet().removeIf(spec -> !values.contains(spec.values().apply(column)));
        });
        return all;
    }

    /** The hidden directory for work on this table or partition. An interrupted switch has left the table's location in it. */
    private Path container() {
        String name = "." + temporary.prefix() + StagedDirectory.SUFFIX;
        for (Path above = root; above != null; above = above.getParent()) {
            if (above.getName().equals(name)) {
                return above;
            }
        }
        return new Path(table.isPartitioned() || root.isRoot() ? root : root.getParent(), name);
    }

    /** CREATE TABLE LIKE does not accept the name of a catalog. */
    static String twoParts(TableIdentifier table) {
        return Names.quoted(table.database().get()) + "." + Names.quoted(table.table());
    }

    private String name() {
        return table.table().identifier().quotedString();
    }

    private FileSystem files(Path path) throws IOException {
        return path.getFileSystem(hadoop);
    }
}
