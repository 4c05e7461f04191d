package org.quorumsgd.score;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.catalog.ExternalCatalogUtils;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.score.ScoreDestination.Existing;
import org.quorumsgd.score.ScoreDestination.Partition;
import org.quorumsgd.store.StagedDirectory;
import org.slf4j.LoggerFactory;

/** A directory of files, or one partition's directory in it. */
final class DirectoryOutput implements Output {
    private final ScoreDestination to;
    private final SparkSession session;
    private final FileSystem files;
    private final Path root;
    private final Path target;

    /** @param root the qualified path of the destination, without symbolic links */
    DirectoryOutput(ScoreDestination to, SparkSession session, Path root) throws IOException {
        this.to = to;
        this.session = session;
        this.files = root.getFileSystem(session.sessionState().newHadoopConf());
        this.root = root;
        // A new Delta table is staged whole, since its log has to name the partition.
        this.target = to.partition().isEmpty() || isDelta()
                ? root
                : Footprint.resolved(new Path(root, directoryName(to.partition().get())), files.getConf());
    }

    private static String directoryName(Partition partition) {
        return ExternalCatalogUtils.getPartitionPathString(partition.column(), partition.value());
    }

    private boolean isDelta() {
        return to.format().equalsIgnoreCase(ConnectorOutput.DELTA);
    }

    @Override
    public Footprint footprint() throws IOException {
        return new Footprint(session.sparkContext().hadoopConfiguration())
                .add(root)
                .add(target);
    }

    @Override
    public void prepare() throws IOException {
        StagedDirectory.recover(files, root);
        StagedDirectory.recover(files, target);
        Occupants occupants = new Occupants(files);
        Optional<String> occupant = occupants.of(target);
        if (occupant.isEmpty()
                && !target.equals(root)
                && occupants.list(root).stream().anyMatch(this::isForeign)) {
            occupant = occupants.of(root);
        }
        if (occupant.isPresent()) {
            throw to.invalid("a separate location; it " + occupant.get());
        }
        if (to.partition().isPresent() || to.existing() == Existing.APPEND) {
            checkLayout(occupants);
        }
        to.checkReplaceable(occupants, target);
    }

    /** Rows that are added must keep the directory readable as one table. */
    private void checkLayout(Occupants occupants) throws IOException {
        List<FileStatus> entries = visible(occupants.list(root));
        if (entries.isEmpty()) {
            return;
        }
        if (files.getFileStatus(root).isFile()) {
            throw to.invalid("a directory to add to; it is a file");
        }
        if (isDelta()) {
            throw to.invalid("a Delta table to add to; it has other files");
        }
        List<String> columns = new ArrayList<>();
        while (!entries.isEmpty() && entries.stream().allMatch(DirectoryOutput::isPartition)) {
            Path first = entries.get(0).getPath();
            columns.add(ExternalCatalogUtils.unescapePathName(first.getName().split("=", 2)[0]));
            entries = visible(occupants.list(first));
        }
        if (to.partition().isEmpty() && !columns.isEmpty()) {
            throw to.invalid("--partition " + columns.get(0) + "=VALUE, since it is partitioned");
        }
        if (to.partition().isPresent()
                && !columns.equals(List.of(to.partition().get().column()))) {
            throw columns.size() > 1
                    ? to.invalid("a directory with one partition column; it has " + String.join(", ", columns))
                    : to.partition().get().notAmong(columns, to.table());
        }
    }

    private boolean isForeign(FileStatus entry) {
        return !isPartition(entry) && !isHidden(entry);
    }

    private static List<FileStatus> visible(List<FileStatus> entries) {
        return entries.stream().filter(entry -> !isHidden(entry)).toList();
    }

    private static boolean isHidden(FileStatus entry) {
        String name = entry.getPath().getName();
        return name.startsWith(".") || (name.startsWith("_") && !name.contains("="));
    }

    private static boolean isPartition(FileStatus entry) {
        return entry.isDirectory() && entry.getPath().getName().contains("=");
    }

    @Override
    public boolean exists() throws IOException {
        return files.exists(target);
    }

    @Override
    public void write(Dataset<Row> rows, Review review) throws IOException {
        boolean hadRoot = files.exists(root);
        boolean appending = to.existing() == Existing.APPEND;
        try (StagedDirectory staged = StagedDirectory.open(files, target, appending)) {
            writer(conformed(rows)).save(staged.content().toString());
            review.approveIn(files, staged.content());
            to.checkVacant(this);
            to.checkReplaceable(new Occupants(files), target);
            if (appending) {
                staged.append();
            } else {
                staged.replace();
            }
        } finally {
            if (!target.equals(root)) {
                finishRoot(hadRoot);
            }
        }
    }

    /** Files that are read as one table must agree on their columns' types. */
    private Dataset<Row> conformed(Dataset<Row> rows) throws IOException {
        boolean appending = to.existing() == Existing.APPEND;
        if (!List.of("parquet", "orc", "avro").contains(to.format().toLowerCase(Locale.ROOT))
                || (!appending && target.equals(root))) {
            return rows;
        }
        Occupants directories = new Occupants(files);
        for (FileStatus entry : visible(directories.list(root))) {
            List<FileStatus> kept = appending || !entry.getPath().equals(target)
                    ? visible(directories.list(entry.getPath()))
                    : List.of();
            if (!kept.isEmpty()) {
                return TableColumns.conformed(rows, schemaOf(kept.get(0).getPath()));
            }
        }
        return rows;
    }

    private StructType schemaOf(Path file) {
        try {
            String literal = file.toString().replaceAll("[\\\\*?\\[\\]{}]", "\\\\$0");
            return session.read().format(to.format()).load(literal).schema();
        } catch (Exception e) { // Spark throws checked exceptions that it does not declare
            throw to.invalid("a directory of " + to.format() + " files; " + file.getName() + " is not one");
        }
    }

    private DataFrameWriter<Row> writer(Dataset<Row> rows) {
        return target.equals(root)
                ? to.writerOfNewTable(rows, to.format())
                : Formats.writer(
                        Formats.writable(rows.drop(to.partition().orElseThrow().column()), to.format(), List.of()),
                        to.format());
    }

    /** Marks the root of a partition as Spark does, or removes it if it was created in vain. Neither decides the outcome. */
    private void finishRoot(boolean existed) {
        try {
            Path marker = new Path(root, "_SUCCESS");
            if (files.exists(new Path(target, marker.getName()))) {
                files.createNewFile(marker);
            } else if (!existed && new Occupants(files).list(root).isEmpty()) {
                files.delete(root, false);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(DirectoryOutput.class).warn("Could not finish {}: {}", root, e.getMessage());
        }
    }
}
