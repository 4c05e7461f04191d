package org.quorumsgd.store;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.ensemble.TrainingState;
import org.quorumsgd.run.CheckpointState;
import org.quorumsgd.run.CheckpointState.GrowthNumbers;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.run.TableSchema;
import org.quorumsgd.run.TableWriter;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of a run, a directory each: filled under another name, made current by one rename. An object store would copy it for that, so there it
 * is filled under its final name and is complete once it has the checksum of its state. The newest few are kept;
 * one that is damaged, or of another run, is passed over by name. The rows of tables stand in {@code rows/}, written once:
 * each checkpoint names those that it goes with.
 */
public final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final Pattern NAME = Pattern.compile("round-\\d{9}");
    private static final String BEGUN = ".begun";
    private static final String STATE = "state.json";
    /** As sha256sum writes and checks it. */
    private static final String STATE_SHA256 = "state.json.sha256";

    private static final Pattern VECTOR = Pattern.compile("[a-z0-9-]{1,64}\\.npy");
    private static final Pattern ROWS = Pattern.compile("[a-z]{1,32}-\\d{9}-\\d{9}\\.csv");

    private final FileSystem fileSystem;
    private final Path directory;
    private final Instant runStart;
    private final int kept;
    /** Name of the one that the run goes on from; empty for none. */
    private String inUse = "";

    /** The names of those that were found to be of no use. */
    private final Set<String> rejected = ConcurrentHashMap.newKeySet();

    private final Fence fence;
    private final AtomicLong progress = new AtomicLong();

    Checkpoints(FileSystem fileSystem, Path directory, Instant runStart, int kept, Fence fence) {
        this.fence = fence;
        this.fileSystem = fileSystem;
        this.directory = directory;
        this.runStart = runStart.truncatedTo(ChronoUnit.MILLIS); // as in a manifest
        this.kept = kept;
    }

    /** Returns whether a directory has a complete one. */
    static boolean anyIn(FileSystem fileSystem, Path directory) throws IOException {
        Checkpoints any = new Checkpoints(fileSystem, directory, Instant.EPOCH, 1, Fence.NONE);
        for (Path checkpoint : any.newestFirst()) {
            if (fileSystem.exists(new Path(checkpoint, STATE_SHA256))) {
                return true;
            }
        }
        return false;
    }

    /** Verifies the files of agents elsewhere than in this process. */
    @FunctionalInterface
    public interface Verifier {
        /** Leaves all files to this process. */
        Verifier NONE = (directory, hashes) -> Set.of();

        /** Returns the names of the files that were found to have their hashes. */
        Set<String> intact(String directory, Map<String, String> hashes);
    }

    /** Returns what the agents need to write their files. */
    public Fence fence() {
        return fence;
    }

    /** Notes that a checkpoint's files are growing, on any thread. */
    public void progressed() {
        progress.incrementAndGet();
    }

    /** Returns how often that has been noted. */
    public long progress() {
        return progress.get();
    }

    /** An empty directory for a new checkpoint; nobody takes it for one before {@link #commit}. */
    public String begin(int rounds) throws IOException {
        fence.check(fileSystem);
        Path path = whileWritten(rounds);
        Attempts.at(path.toString(), () -> {
            fileSystem.delete(path, true);
            if (!AtomicFile.isObjectStore(fileSystem) && !fileSystem.mkdirs(path)) {
                throw new IOException("not created");
            }
            for (FileStatus other : listed()) {
                String name = other.getPath().getName();
                if (name.startsWith(BEGUN) && !name.equals(path.getName())) {
                    deleteUnneeded(other.getPath());
                }
            }
        });
        return path.toString();
    }

    /** Deletes what a checkpoint that cannot be completed has written, as far as that goes. */
    public void discard(int rounds) {
        try {
            fence.check(fileSystem);
            deleteUnneeded(whileWritten(rounds));
        } catch (IOException e) {
            LOG.warn("Could not delete {}: {}", whileWritten(rounds), UnwrittenException.reason(e));
        }
    }

    /** Each round has its own, so a writer that has outlived its attempt can only write what the next attempt would. */
    private Path whileWritten(int rounds) {
        return AtomicFile.isObjectStore(fileSystem) ? afterRound(rounds) : new Path(directory, BEGUN + "-" + rounds);
    }

    private Path afterRound(int rounds) {
        return new Path(directory, String.format(Locale.ROOT, "round-%09d", rounds));
    }

    /**
     * Completes a begun checkpoint whose agents are written, and drops those that it makes superfluous: not that of
     * {@link #newestIntact}, from which lost agents are replayed until the lineage is cut.
     *
     * @param agentVectors the files that {@link AgentStateFiles} wrote, with their hashes; none where the state holds the agents
     * @param rows the files that {@link CheckpointedTable#save} wrote, with their hashes
     */
    public void commit(
            String begun,
            long steps,
            TrainingState state,
            Selection selection,
            @Nullable GrowthNumbers growth,
            Map<String, String> agentVectors,
            Map<String, String> rows)
            throws IOException {
        fence.check(fileSystem);
        Path path = new Path(begun);
        Map<String, String> vectors = new TreeMap<>(agentVectors);
        Map<String, Vector> ofDriver = new TreeMap<>(StateFormat.vectors(state));
        ofDriver.putAll(SelectionFormat.vectors(selection));
        for (Map.Entry<String, Vector> vector : ofDriver.entrySet()) {
            vectors.put(
                    vector.getKey(),
                    VectorFile.write(
                            fileSystem, new Path(path, vector.getKey()), fence, vector.getValue(), this::progressed));
        }
        CheckpointState written = StateFormat.write(state, steps, runStart, vectors, rows)
                .with(SelectionFormat.numbers(selection), growth);
        byte[] json = written.toJson();
        AtomicFile.write(fileSystem, new Path(path, STATE), fence, out -> out.write(json));
        AtomicFile.write(fileSystem, new Path(path, STATE_SHA256), fence, out -> out.write(checksumLine(json)));
        Path target = afterRound(state.rounds());
        if (!path.getName().equals(target.getName())) {
            rename(path, target);
            Durable.syncName(fileSystem, target);
        }
        rejected.remove(target.getName());
        deleteSuperfluous();
    }

    private void rename(Path path, Path target) throws IOException {
        Attempts.at(target.toString(), () -> {
            fence.check(fileSystem);
            if (!fileSystem.exists(path)) {
                return; // renamed by an attempt that was told otherwise
            }
            fileSystem.delete(target, true);
            if (!fileSystem.rename(path, target)) {
                throw new IOException("not renamed from " + path.getName());
            }
        });
    }

    /** A half-written or rejected checkpoint does not count among those that are kept. */
    private void deleteSuperfluous() {
        try {
            int complete = 0;
            for (Path checkpoint : newestFirst()) {
                if (complete < kept
                        && !rejected.contains(checkpoint.getName())
                        && fileSystem.exists(new Path(checkpoint, STATE_SHA256))) {
                    complete++;
                } else if (!checkpoint.getName().equals(inUse)) {
                    deleteUnneeded(checkpoint);
                }
            }
        } catch (IOException e) {
            LOG.warn("Could not list {}: {}", directory, UnwrittenException.reason(e));
        }
    }

    /** Writes the rows of a table between two checkpoints; answers with the file's name and SHA-256. */
    Map<String, String> saveRows(TableSchema schema, int firstRound, int lastRound, List<Row> rows) throws IOException {
        String name = String.format(Locale.ROOT, "%s-%09d-%09d.csv", schema.name(), firstRound, lastRound);
        ByteArrayOutputStream csv = new ByteArrayOutputStream();
        RunDirectory.append(new TableWriter(csv, schema), rows);
        AtomicFile.write(fileSystem, new Path(rowsDirectory(), name), fence, csv::writeTo);
        return Map.of(name, QuorumHash.sha256(csv.toByteArray()));
    }

    /** All rows of a table up to a checkpoint. */
    public List<Row> rows(Checkpoint checkpoint, TableSchema schema) throws IOException {
        List<Row> rows = new ArrayList<>();
        for (String name : checkpoint.rowsOf(schema).keySet()) {
            Path file = new Path(rowsDirectory(), name);
            rows.addAll(TableReader.readAll(file.toString(), fileSystem.open(file), schema));
        }
        return rows;
    }

    /**
     * The newest checkpoint of this run all of whose files are what they were when it was written.
     *
     * @param verifier what it does not confirm is read here, so an executor without access to the files costs no checkpoint
     * @throws InvalidInputException when one or their directory cannot be read, which does not mean that it is damaged
     */
    public Optional<Checkpoint> newestIntact(Verifier verifier) {
        for (Path path : readable()) {
            try {
                Checkpoint found = read(path, verifier);
                inUse = path.getName();
                return Optional.of(found);
            } catch (InvalidInputException | FileNotFoundException | EOFException e) {
                LOG.warn("Checkpoint {} is not used: {}", path, e.getMessage());
                rejected.add(path.getName());
            } catch (IOException e) {
                throw InvalidInputException.of(
                        "Invalid checkpoint of the run to resume: " + path + " (expected one that can be read: "
                                + UnwrittenException.reason(e) + "; delete it to go without)");
            }
        }
        return Optional.empty();
    }

    private void deleteUnneeded(Path path) {
        Unneeded.delete(fileSystem, path);
    }

    private List<Path> readable() {
        try {
            return newestFirst();
        } catch (IOException e) {
            throw InvalidInputException.of("Invalid checkpoints of the run to resume: " + directory
                    + " (expected a directory that can be read: " + UnwrittenException.reason(e) + ")");
        }
    }

    private Checkpoint read(Path path, Verifier verifier) throws IOException {
        Path stateFile = new Path(path, STATE);
        byte[] json = bytes(stateFile);
        Path checksum = new Path(path, STATE_SHA256);
        if (!Arrays.equals(bytes(checksum), checksumLine(json))) {
            throw InvalidInputException.of("Invalid SHA-256 of " + stateFile + ": " + QuorumHash.sha256(json)
                    + " (expected that in " + STATE_SHA256 + ")");
        }
        CheckpointState state = CheckpointState.fromJson(stateFile.toString(), json);
        if (state.runStart() != null && !state.runStart().equals(runStart)) {
            throw InvalidInputException.of("Invalid run_start in " + stateFile + ": " + state.runStart() + " (expected "
                    + runStart + ", the start of this run)");
        }
        for (Map.Entry<String, String> entry : state.rows().entrySet()) {
            checkRows(entry.getKey(), entry.getValue(), stateFile);
        }
        Map<String, String> ofAgents = agentVectors(state, stateFile);
        Set<String> verified = ofAgents.isEmpty() ? Set.of() : verifier.intact(path.toString(), ofAgents);
        Map<String, Vector> ofDriver = new TreeMap<>();
        for (Map.Entry<String, String> entry : state.vectors().entrySet()) {
            if (verified.contains(entry.getKey())) {
                continue;
            }
            VectorFile vector = VectorFile.open(fileSystem, new Path(path, entry.getKey()));
            requireSha256(vector.file(), vector.sha256(), entry.getValue());
            if (!ofAgents.containsKey(entry.getKey())) {
                // A loop of rounds takes long vectors into its store itself.
                boolean stays = state.asynchronous() == null
                        && state.decentralized() == null
                        && vector.length() > Slices.LENGTH;
                ofDriver.put(entry.getKey(), stays ? vector : vector.copy());
            }
        }
        return new Checkpoint(
                path.toString(),
                state.steps(),
                StateFormat.read(state, name -> required(ofDriver, name, stateFile)),
                new TreeMap<>(state.rows()),
                SelectionFormat.read(state.selection(), name -> required(ofDriver, name, stateFile)),
                state.growth());
    }

    /** Checks the names of all vectors, and returns the hashes of those that the driver does not need. */
    private static Map<String, String> agentVectors(CheckpointState state, Path stateFile) {
        Map<String, String> ofAgents = new TreeMap<>();
        state.vectors().forEach((name, hash) -> {
            if (!VECTOR.matcher(name).matches()) {
                throw InvalidInputException.of("Invalid vector in " + stateFile + ": " + name
                        + " (expected the name of a .npy file beside it)");
            }
            if (!StateFormat.isOfDriver(state, name) && !SelectionFormat.holds(name)) {
                ofAgents.put(name, hash);
            }
        });
        return ofAgents;
    }

    private void checkRows(String name, String expected, Path stateFile) throws IOException {
        if (!ROWS.matcher(name).matches()) {
            throw InvalidInputException.of(
                    "Invalid rows in " + stateFile + ": " + name + " (expected the name of a file in rows)");
        }
        Path file = new Path(rowsDirectory(), name);
        requireSha256(file, QuorumHash.sha256(bytes(file)), expected);
    }

    private Path rowsDirectory() {
        return new Path(directory, "rows");
    }

    private byte[] bytes(Path file) throws IOException {
        try (InputStream in = fileSystem.open(file)) {
            return in.readAllBytes();
        }
    }

    private static byte[] checksumLine(byte[] json) {
        return (QuorumHash.sha256(json) + "  " + STATE + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    private static Vector required(Map<String, Vector> vectors, String name, Path stateFile) {
        Vector vector = vectors.get(name);
        if (vector == null) {
            throw InvalidInputException.of("Invalid " + stateFile + ": no " + name + " (expected one)");
        }
        return vector;
    }

    private static void requireSha256(Path file, String actual, String expected) {
        if (!actual.equals(expected)) {
            throw InvalidInputException.of(
                    "Invalid SHA-256 of " + file + ": " + actual + " (expected " + expected + ")");
        }
    }

    private List<Path> newestFirst() throws IOException {
        List<Path> paths = new ArrayList<>();
        for (FileStatus status : listed()) {
            if (NAME.matcher(status.getPath().getName()).matches()) {
                paths.add(status.getPath());
            }
        }
        paths.sort(Comparator.comparing(Path::getName).reversed());
        return paths;
    }

    private List<FileStatus> listed() throws IOException {
        try {
            if (!fileSystem.getFileStatus(directory).isDirectory()) {
                throw new IOException("not a directory");
            }
            return List.of(fileSystem.listStatus(directory));
        } catch (FileNotFoundException e) {
            return List.of();
        }
    }
}
