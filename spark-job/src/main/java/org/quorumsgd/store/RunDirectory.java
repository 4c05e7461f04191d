package org.quorumsgd.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSError;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.security.AccessControlException;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.WholeFile;
import org.quorumsgd.run.Checksums;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.run.TableSchema;
import org.quorumsgd.run.TableWriter;
import org.quorumsgd.vector.Vector;

/** The directory {@code <out>/<run-id>} of one run, on any Hadoop file system. The holder of its {@link WriterLock} writes it. */
public final class RunDirectory {
    /** What theory said before the first round. */
    public static final String FORECAST = "theory.json";

    /** The reported model as PyTorch names and shapes its arrays. */
    public static final String STATE_DICT = "quorum.safetensors";

    /** Holds what a run that had to begin again has left. */
    public static final String SET_ASIDE = "set-aside";

    static final String MANIFEST = "manifest.json";
    private static final String SUMMARY = "summary.json";
    private static final String QUORUM = "quorum.npy";
    private static final String CHECKPOINTS = "checkpoints";
    /** Of Linux' file systems. */
    private static final int LONGEST_NAME_BYTES = 255;

    private final FileSystem fileSystem;
    private final Path path;
    private final Fence fence;

    /** What goes into a file that is written whole. */
    @FunctionalInterface
    public interface Content {
        /** Writes everything; need not flush or close. */
        void writeTo(OutputStream out) throws IOException;
    }

    RunDirectory(FileSystem fileSystem, Path path, Fence fence) {
        this.fence = fence;
        this.fileSystem = fileSystem;
        this.path = path;
    }

    /** Adds a problem for each reason why {@link #create} would refuse; writes nothing. */
    public static void check(Configuration hadoop, String out, String runId, Problems problems) throws IOException {
        try {
            RunDirectory directory = locate(hadoop, out, runId);
            if (directory.has(directory.path)) {
                problems.add(existing(out, runId));
            }
        } catch (InvalidInputException e) {
            problems.addAll(e);
        }
    }

    /**
     * Makes the directory of a new run.
     *
     * @throws InvalidInputException when the run id or the output directory is no good, or the run's directory exists
     */
    public static RunDirectory create(Configuration hadoop, String out, String runId) throws IOException {
        Problems problems = new Problems();
        check(hadoop, out, runId, problems);
        problems.throwIfAny();
        RunDirectory directory = locate(hadoop, out, runId);
        try {
            directory.make();
        } catch (FileAlreadyExistsException e) {
            throw InvalidInputException.of(existing(out, runId));
        } catch (IOException e) {
            throw invalidOut(
                    new Path(out, runId).toString(), "a place where a directory can be created: " + firstLine(e));
        }
        return directory;
    }

    /**
     * Opens the directory of an earlier run, to resume it.
     *
     * @throws InvalidInputException when there is no run of that id
     */
    public static RunDirectory open(Configuration hadoop, String out, String runId) throws IOException {
        RunDirectory directory = locate(hadoop, out, runId);
        if (!directory.fileSystem.exists(directory.file(MANIFEST))) {
            throw InvalidInputException.of(
                    "Invalid run directory: " + new Path(out, runId) + " (expected a run with its " + MANIFEST + ")");
        }
        return directory;
    }

    /** Whether there is a run of that id. */
    public static boolean exists(Configuration hadoop, String out, String runId) throws IOException {
        RunDirectory directory = locate(hadoop, out, runId);
        return directory.has(directory.file(MANIFEST));
    }

    /** The first question to a file system, at which it says that there is no such bucket or that the key is wrong. */
    private boolean has(Path asked) throws IOException {
        try {
            return fileSystem.exists(asked);
        } catch (IOException e) {
            if (isRefusal(e)) {
                throw invalidOut(path.toString(), "a place that can be read: " + firstLine(e));
            }
            throw e;
        }
    }

    /** Whether the answer will be the same tomorrow, other than that of a network which is down. */
    private static boolean isRefusal(@Nullable Throwable e) {
        return e instanceof AccessDeniedException
                || e instanceof AccessControlException
                || e != null
                        && (e.getClass().getSimpleName().equals("UnknownStoreException") || isRefusal(e.getCause()));
    }

    FileSystem fileSystem() {
        return fileSystem;
    }

    /** Returns what a task needs to write for the holder of the run's lock. */
    public Fence fence() {
        return fence;
    }

    /**
     * Confirms that no other attempt has taken over the run.
     *
     * @throws SupersededException if one has
     */
    public void checkWriter() throws IOException {
        fence.check(fileSystem);
    }

    /** Fully qualified. */
    public Path path() {
        return path;
    }

    /** As reports see it. */
    public HadoopDirectory files() {
        return new HadoopDirectory(fileSystem, path, fence);
    }

    /**
     * What {@code --resume} needs.
     *
     * @param runStart when the run began; checkpoints of another run are not used
     * @param kept newest checkpoints to keep
     */
    public Checkpoints checkpoints(Instant runStart, int kept) {
        return new Checkpoints(fileSystem, file(CHECKPOINTS), runStart, kept, fence);
    }

    /** A run that has ended drops them last. */
    public boolean hasCheckpoints() throws IOException {
        return fileSystem.exists(file(CHECKPOINTS));
    }

    public boolean hasCompleteCheckpoint() throws IOException {
        return Checkpoints.anyIn(fileSystem, file(CHECKPOINTS));
    }

    /** Moves them into {@link #SET_ASIDE}, with copies of the files that training again would replace. */
    public void setCheckpointsAside() throws IOException {
        Path aside = file(SET_ASIDE);
        for (FileStatus entry : fileSystem.listStatus(path)) {
            if (entry.isFile() && entry.getPath().getName().matches("manifest\\.json|\\w+\\.csv")) {
                copy(entry.getPath().getName(), aside);
            }
        }
        checkWriter();
        if (!fileSystem.rename(file(CHECKPOINTS), new Path(aside, CHECKPOINTS))) {
            throw new IOException("Could not move " + file(CHECKPOINTS) + " into " + aside);
        }
    }

    /** Deletes all of them, as far as that goes; a finished run needs none. */
    public void clearCheckpoints() throws IOException {
        checkWriter();
        Unneeded.delete(fileSystem, file(CHECKPOINTS));
    }

    public void write(Manifest manifest) throws IOException {
        write(MANIFEST, out -> out.write(manifest.toJson()));
    }

    public void write(Summary summary) throws IOException {
        write(SUMMARY, out -> out.write(summary.toJson()));
    }

    /** Writes the final quorum vector, float32 of shape (n,), as quorum.npy, and returns its hash. */
    public String write(Vector quorum) throws IOException {
        return VectorFile.write(fileSystem, file(QUORUM), fence, quorum, () -> {});
    }

    /** Writes or replaces a whole file, such as model.zip; a reader never finds a part of it. */
    public void write(String name, Content content) throws IOException {
        AtomicFile.write(fileSystem, file(name), fence, content);
    }

    /** Writes or replaces files of the model, and then records their hashes. */
    public void writeModel(Map<String, Content> files, Checksums others) throws IOException {
        Checksums all = others;
        for (Map.Entry<String, Content> file : files.entrySet()) {
            MessageDigest digest = QuorumHash.sha256();
            write(file.getKey(), out -> {
                digest.reset(); // of an attempt that failed
                file.getValue().writeTo(new DigestOutputStream(out, digest));
            });
            all = all.with(file.getKey(), HexFormat.of().formatHex(digest.digest()));
        }
        byte[] json = all.toJson();
        write(Checksums.FILE, out -> out.write(json));
    }

    /** Writes or replaces a whole table as CSV. */
    void write(TableSchema schema, List<Row> rows) throws IOException {
        write(schema.name() + ".csv", out -> append(new TableWriter(out, schema), rows));
    }

    /** What the run's end left; nothing before. */
    public Optional<Summary> summary() throws IOException {
        return ifThere(SUMMARY, Summary::fromJson);
    }

    /** What theory said before the first round; nothing where nobody asked it. */
    public Optional<Forecast> forecast() throws IOException {
        return ifThere(FORECAST, Forecast::fromJson);
    }

    public Manifest manifest() throws IOException {
        return read(MANIFEST, Manifest::fromJson);
    }

    private <T> Optional<T> ifThere(String name, BiFunction<String, byte[], T> fromJson) throws IOException {
        return fileSystem.exists(file(name)) ? Optional.of(read(name, fromJson)) : Optional.empty();
    }

    private <T> T read(String name, BiFunction<String, byte[], T> fromJson) throws IOException {
        try (InputStream in = AtomicFile.open(fileSystem, file(name))) {
            return fromJson.apply(
                    file(name).toString(),
                    WholeFile.read(in, "file of a run", file(name).toString()));
        }
    }

    /**
     * Begins a table anew with the rows that a resumed run keeps; none for a new one. Rows show up for other readers at each
     * flush, where the file system can do that.
     */
    TableWriter beginTable(TableSchema schema, List<Row> kept) throws IOException {
        TableWriter table = new TableWriter(GrowingFile.begin(fileSystem, csv(schema), fence), schema);
        try {
            append(table, kept);
        } catch (IOException | FSError e) {
            closeQuietly(table, e);
            throw e;
        }
        return table;
    }

    /** The rows of a table as far as it is written; none before it is there. */
    public List<Row> rows(TableSchema schema) throws IOException {
        if (!fileSystem.exists(csv(schema))) {
            return List.of();
        }
        return TableReader.readAll(csv(schema).toString(), fileSystem.open(csv(schema)), schema);
    }

    /** Writes a finished table once more, as one Parquet file. */
    public void writeParquet(TableSchema schema) throws IOException {
        AtomicFile.replace(fileSystem, file(schema.name() + ".parquet"), fence, (files, beside) -> {
            try (TableReader rows = new TableReader(csv(schema).toString(), fileSystem.open(csv(schema)), schema)) {
                ParquetTable.write(files, beside, schema, rows);
            }
        });
    }

    static void append(TableWriter table, List<Row> rows) throws IOException {
        for (Row row : rows) {
            table.append(row);
        }
        table.flush();
    }

    static void closeQuietly(TableWriter table, Throwable cause) {
        try {
            table.close();
        } catch (IOException | FSError e) {
            cause.addSuppressed(e);
        }
    }

    /** Copies a file into another directory, whose readers find the old or the new one and never a part. */
    void copy(String name, Path target) throws IOException {
        SharedDirectory.make(fileSystem, target);
        AtomicFile.write(fileSystem, new Path(target, name), fence, out -> {
            try (InputStream in = fileSystem.open(file(name))) { // anew when a write is tried again
                in.transferTo(out);
            }
        });
    }

    private Path csv(TableSchema schema) {
        return file(schema.name() + ".csv");
    }

    private Path file(String name) {
        return new Path(path, name);
    }

    static RunDirectory locate(Configuration hadoop, String out, String runId) {
        Problems problems = new Problems();
        RunIds.check(runId, problems);
        if (out.chars().anyMatch(Character::isISOControl)
                || Stream.of(out.split("/", -1)).anyMatch(name -> name.getBytes(UTF_8).length > LONGEST_NAME_BYTES)) {
            problems.addAll(
                    invalidOut(out, "names of at most " + LONGEST_NAME_BYTES + " bytes, no control characters"));
        }
        try {
            FileSystem plain = PlainFileSystem.of(new Path(out), hadoop);
            problems.throwIfAny();
            return new RunDirectory(plain, plain.makeQualified(new Path(out, runId)), Fence.of(hadoop));
        } catch (IllegalArgumentException | IOException e) {
            problems.addAll(invalidOut(out, "a path of a Hadoop file system: " + firstLine(e)));
            throw new InvalidInputException(problems.lines());
        }
    }

    /** On a local disk only one of several runs that begin at once makes it; elsewhere Hadoop has no such step. */
    private void make() throws IOException {
        if (fileSystem instanceof RawLocalFileSystem local) {
            local.mkdirs(path.getParent());
            Files.createDirectory(local.pathToFile(path).toPath());
        } else if (!fileSystem.mkdirs(path)) {
            throw new IOException("not created");
        }
    }

    private static String existing(String out, String runId) {
        return "Invalid output directory: " + new Path(out, runId)
                + " (expected a directory that does not exist; choose another --run-id or --out)";
    }

    private static InvalidInputException invalidOut(String out, String expected) {
        return InvalidInputException.of("Invalid output directory: " + out + " (expected " + expected + ")");
    }

    private static String firstLine(Exception e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
