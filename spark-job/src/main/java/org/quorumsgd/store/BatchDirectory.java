package org.quorumsgd.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.LocalDate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.run.BatchTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.run.TableSchema;

/** The directory {@code <out>/<batch-id>} that holds the directories of a batch's runs and the table of all. */
public final class BatchDirectory {
    private static final String TABLE = "batch.csv";

    private final RunDirectory directory;

    private BatchDirectory(RunDirectory directory) {
        this.directory = directory;
    }

    /** Adds a problem for each reason why {@link #create} would refuse; writes nothing. */
    public static void check(Configuration hadoop, String out, String id, Problems problems) throws IOException {
        RunDirectory.check(hadoop, out, id, problems);
    }

    /** Adds a problem for each reason why {@link #open} would refuse; writes nothing. */
    public static void checkResumed(Configuration hadoop, String out, String id, Problems problems) {
        try {
            if (RunDirectory.exists(hadoop, out, id)) {
                problems.invalid("batch directory", new Path(out, id), "a batch's directory, not that of a single run");
            } else if (!isNewOrBatch(
                    hadoop, RunDirectory.locate(hadoop, out, id).path())) {
                problems.invalid(
                        "batch directory", new Path(out, id), "a new directory, or one that a batch has created");
            }
        } catch (InvalidInputException e) {
            problems.addAll(e);
        } catch (IOException e) {
            problems.invalid("batch directory", new Path(out, id), "a readable directory: " + e.getMessage());
        }
    }

    static boolean isBatch(Configuration hadoop, Path directory) throws IOException {
        return new HadoopDirectory(PlainFileSystem.of(directory, hadoop), directory, Fence.NONE).has(TABLE)
                && isNewOrBatch(hadoop, directory);
    }

    /** A batch has its table there; one that was killed before its first run ended has nothing but runs. */
    private static boolean isNewOrBatch(Configuration hadoop, Path directory) throws IOException {
        FileSystem fileSystem = PlainFileSystem.of(directory, hadoop);
        if (!fileSystem.exists(directory)) {
            return true;
        }
        if (!fileSystem.getFileStatus(directory).isDirectory()) {
            return false;
        }
        HadoopDirectory files = new HadoopDirectory(fileSystem, directory, Fence.NONE);
        if (files.has(TABLE)) {
            try (BufferedReader table = new BufferedReader(new InputStreamReader(files.open(TABLE), UTF_8))) {
                String header = table.readLine();
                return header != null && header.startsWith("run,") && header.contains("quorum_sha256");
            }
        }
        for (FileStatus inside : fileSystem.listStatus(directory)) {
            String name = inside.getPath().getName();
            boolean ours = name.startsWith(".") || name.equals(BatchCommands.FILE);
            if (!ours && !(inside.isDirectory() && isRun(fileSystem, inside.getPath()))) {
                return false;
            }
        }
        return true;
    }

    /** One that has just been made has no manifest yet. */
    private static boolean isRun(FileSystem fileSystem, Path directory) throws IOException {
        return fileSystem.exists(new Path(directory, RunDirectory.MANIFEST)) || UnbegunRun.is(fileSystem, directory);
    }

    /**
     * Makes the directory of a new batch.
     *
     * @throws InvalidInputException when the id or the output directory is no good, or the directory exists
     */
    public static BatchDirectory create(Configuration hadoop, String out, String id) throws IOException {
        return new BatchDirectory(RunDirectory.create(hadoop, out, id));
    }

    /** The directory of a batch to resume, made where it is not there yet. */
    public static BatchDirectory open(Configuration hadoop, String out, String id) throws IOException {
        Problems problems = new Problems();
        RunDirectory.check(hadoop, out, id, problems);
        return problems.isEmpty() ? create(hadoop, out, id) : new BatchDirectory(RunDirectory.locate(hadoop, out, id));
    }

    /** Where the runs' directories are; fully qualified. */
    public Path path() {
        return directory.path();
    }

    /** As reports see it. */
    public HadoopDirectory files() {
        return directory.files();
    }

    /** Where the runs of a night stand in {@code <out>/cells}, the table of all nights of all batches. */
    public static String cells(String batch, LocalDate night) {
        return "cells/batch=" + RunIds.safe(batch) + "/night=" + night;
    }

    /**
     * Writes the table once more as Parquet: into the batch's directory and, of a night, into the partition of that night.
     *
     * @param cells the partition, below the output directory
     */
    public void writeParquet(TableSchema schema, Optional<String> cells) throws IOException {
        directory.writeParquet(schema);
        if (cells.isPresent()) {
            directory.copy(schema.name() + ".parquet", new Path(path().getParent(), cells.get()));
        }
    }

    /** Gives some runs of an ended batch another status, in all forms of its table. */
    public void restate(Collection<String> labels, String status, String reason, Optional<String> cells)
            throws IOException {
        List<String> header;
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(files().open(TABLE), UTF_8))) {
            header = List.of(Objects.requireNonNullElse(lines.readLine(), "").split(",", -1));
        }
        TableSchema fixed = new BatchTable(List.of()).schema();
        BatchTable table = new BatchTable(
                header.stream().filter(name -> fixed.position(name) == null).toList());
        List<Row> rows = TableReader.readAll(path() + "/" + TABLE, files().open(TABLE), table.schema());
        rows.stream()
                .filter(row -> labels.contains(row.text(table.column("run"))))
                .forEach(row -> row.set(table.column("status"), status).set(table.column("reason"), reason));
        write(table.schema(), rows);
        writeParquet(table.schema(), cells);
    }

    /** Writes or replaces a whole table as CSV; a reader never finds a part of it. */
    public void write(TableSchema schema, List<Row> rows) throws IOException {
        directory.write(schema, rows);
    }
}
