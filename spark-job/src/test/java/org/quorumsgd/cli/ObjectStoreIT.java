package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import javax.tools.ToolProvider;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.AgentStateFiles;
import org.quorumsgd.store.Fence;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/** Runs in a bucket, through Hadoop's own client. */
@Tag("cluster")
final class ObjectStoreIT {
    private static final String RUNS = ObjectStore.BUCKET + "/runs";
    private static final int MOST_KILLS_A_RUN = 8;
    /** That change the store, of the few hundred of a run. */
    private static final int MOST_REQUESTS = 160;

    @TempDir
    private static Path directory;

    private static ObjectStore store;

    @BeforeAll
    static void start() throws IOException {

        store = ObjectStore.start(directory);
        store.settings().forEach(System::setProperty);
    }

    @AfterAll
    static void stop() throws IOException {

        store.settings().keySet().forEach(System::clearProperty);
        store.close();
    }

    @Test
    void aRunOnImagesThatLieThereIsWholeAndHasTheBitsOfAnyOther() throws IOException {
        Path digits = Digits.writtenTo(directory.resolve("digits"));
        String images = ObjectStore.BUCKET + "/digits";
        store.put(digits, images);
        String rounds = "rounds = 12, checkpoint.every-rounds = 5, data.format = idx, data.path = ";
        Path there = configuration("there", rounds + '"' + images + '"');
        InProcess train = InProcess.run("train", there.toString(), "--out", RUNS, "--run-id", "short");
        assertThat(train.exitCode()).as("%s", train).isZero();

        assertIsWhole("short", configuration("here", rounds + '"' + digits + '"'));
    }

    @Test
    void theUploadOfALongVectorReportsProgressAndReadsBack() throws IOException {
        String checkpoint = ObjectStore.BUCKET + "/long";
        float[] values = new float[3 * Slices.LENGTH];
        Arrays.fill(values, Slices.LENGTH + 5, values.length, 1);
        Vector none = HeapVector.zeros(0);
        AgentState state = new AgentState(0, 0, HeapVector.owning(values), none, none, none);
        Configuration fenced = new Fence(checkpoint, List.of(ObjectStore.BUCKET + "/")).copiedInto(store.hadoop());
        AtomicInteger signs = new AtomicInteger();

        AgentStateFiles.write(fenced, checkpoint, state, signs::incrementAndGet);

        assertThat(signs).as("the local copy gives one for each slice").hasValueGreaterThan(20);
        assertThat(AgentStateFiles.read(fenced, checkpoint, 0, 0).position().sameBits(state.position()))
                .isTrue();
    }

    @Test
    void aBucketThatIsNotThereAndAWrongKeyAreOneLine() throws IOException {
        Path configuration = configuration("refused", "rounds = 1");
        InProcess elsewhere = InProcess.run("train", configuration.toString(), "--out", "s3a://nowhere/runs");
        assertThat(elsewhere.exitCode()).as("%s", elsewhere).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(elsewhere.err())
                .singleElement()
                .asString()
                .startsWith("Invalid output directory: s3a://nowhere/runs/")
                .contains("does not exist");

        String key = "spark.hadoop.fs.s3a.bucket.locked.secret.key";
        System.setProperty(key, "wrong");
        try {
            InProcess locked = InProcess.run("train", configuration.toString(), "--out", "s3a://locked/runs");
            assertThat(locked.exitCode()).as("%s", locked).isEqualTo(ExitCode.INVALID_INPUT.code);
            assertThat(locked.err())
                    .singleElement()
                    .asString()
                    .startsWith("Invalid output directory: s3a://locked/runs/")
                    .contains("Forbidden");
        } finally {
            System.clearProperty(key);
        }
    }

    @Test
    void ofTwoBatchesThatBeginTogetherOneIsDone() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (int time = 0; time < 5; time++) {
                CyclicBarrier together = new CyclicBarrier(2);
                Callable<List<WriterLock>> take = () -> {
                    Configuration hadoop = store.hadoop();
                    hadoop.set(WriterLock.TIMEOUT, "5");
                    together.await();
                    try {
                        return List.of(WriterLock.take(hadoop, RUNS, "grid", "grid"));
                    } catch (InvalidInputException another) {
                        return List.of();
                    }
                };
                List<WriterLock> taken = new ArrayList<>();
                for (Future<List<WriterLock>> each : threads.invokeAll(List.of(take, take))) {
                    taken.addAll(each.get());
                }
                taken.forEach(WriterLock::close);
                assertThat(taken).hasSize(1);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Each time before another request that would change the store. */
    @Tag("long")
    @Test
    void aDriverThatIsKilledAtItsWritesLosesNoFileAndNoBit() throws IOException {
        int kills = Integer.getInteger("quorum.soak.kills", 30);
        long seed = Long.getLong("quorum.soak.seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        Path configuration = configuration("killed", "rounds = 8, checkpoint.every-rounds = 2");
        Path undisturbed = configuration("undisturbed", "rounds = 8, checkpoint.every-rounds = 2");
        assertThat(InProcess.run("train", undisturbed.toString(), "--out", RUNS, "--run-id", "undisturbed")
                        .exitCode())
                .isZero();
        List<String> names = store.copyOf(RUNS + "/undisturbed").names();
        Path classes = compiled(directory, "KilledAtRequest");
        int struck = 0;
        for (int run = 0; struck < kills; run++) {
            String id = "killed-" + run;
            int last = Math.min(kills, struck + MOST_KILLS_A_RUN);
            boolean killed = true;
            while (killed) {
                int request = struck < last ? random.nextInt(1, MOST_REQUESTS) : Integer.MAX_VALUE;
                try (JobProcess job = train(configuration, id, classes, request)) {
                    killed = job.exitCode() == 128 + 9;
                    if (killed) {
                        struck++;
                        System.out.printf(
                                "%d/%d %s: %s%n",
                                struck, kills, id, job.err().get(job.err().size() - 1));
                    } else {
                        job.endsWith(ExitCode.DONE);
                    }
                }
            }
            assertIsWhole(id, configuration);
            assertThat(store.copyOf(RUNS + "/" + id).names())
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrderElementsOf(names);
            System.out.printf("%s is whole%n", id);
        }
    }

    private static void assertIsWhole(String id, Path configuration) throws IOException {
        RunFiles run = store.copyOf(RUNS + "/" + id);
        assertThat(run.manifest().status()).isEqualTo(RunStatus.DONE);
        assertThat(run.summary().quorumSha256())
                .isEqualTo(QuorumHash.sha256(run.quorum()))
                .isEqualTo(Oracle.sha256(configuration));
        assertThat(run.summary().testError()).isNotNull();
        assertThat(run.rows(RoundsTable.SCHEMA))
                .extracting(row -> row.whole(RoundsTable.ROUND))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, run.summary().rounds())
                                .boxed()
                                .toList());
        assertThat(run.names())
                .contains("manifest.json", "quorum.npy", "model.zip", "rounds.csv", "rounds.parquet", "report.html")
                .noneMatch(name -> name.startsWith(".") || name.startsWith("checkpoints"));
    }

    private static JobProcess train(Path configuration, String id, Path classes, int killedAt) {
        List<String> command = new ArrayList<>(List.of("env", "KILLED_AT=" + killedAt));
        command.addAll(submission(directory, store, classes));
        command.addAll(List.of("train", configuration.toString(), "--out", RUNS, "--run-id", id, "--resume"));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    /** Returns spark-submit for a job whose requests to the store pass {@code KilledAtRequest}. */
    static List<String> submission(Path directory, ObjectStore store, Path classes, String... more) {
        List<Path> path = new ArrayList<>(ObjectStore.client());
        path.add(classes);
        List<String> options = new ArrayList<>(JobProcess.localOptions(path.toArray(Path[]::new)));
        store.settings().forEach((key, value) -> options.addAll(List.of("--conf", key + "=" + value)));
        options.addAll(List.of("--conf", "spark.hadoop.fs.s3a.audit.enabled=true"));
        options.addAll(List.of("--conf", "spark.hadoop.fs.s3a.audit.request.handlers=KilledAtRequest"));
        options.addAll(List.of(more));
        return JobProcess.submission(directory, "local[2]", options);
    }

    /** A class that needs the store's client. */
    static Path compiled(Path directory, String name) throws IOException {
        Path classes = Files.createDirectory(directory.resolve("classes"));
        String path = ObjectStore.client().stream().map(Path::toString).collect(Collectors.joining(":"));
        int code = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-cp", path, "-d", classes.toString(), "src/test/cluster/" + name + ".java");
        assertThat(code).isZero();
        return classes;
    }

    private static Path configuration(String name, String more) throws IOException {
        return Files.writeString(
                directory.resolve(name + ".conf"),
                "agents = 2, batch-size = 8, model.hidden = [16], theory.lanczos-steps = 0, " + more);
    }
}
