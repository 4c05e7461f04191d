package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.WriterLock;

/** A driver is stopped at a seeded moment, its retry finishes the run, and the driver wakes up. The run spends most of its time on writes. */
@Tag("cluster")
final class StalledDriverIT {
    private static final String TIMEOUT = "spark.hadoop." + WriterLock.TIMEOUT;
    private static final int ROUNDS = 6;
    /** A run changes the store with somewhat more requests. */
    private static final int REQUESTS = 220;

    @TempDir
    private static Path directory;

    private static ObjectStore store;
    private static Path configuration;
    private static Path handler;
    private static @Nullable String undisturbed;

    @BeforeAll
    static void start() throws IOException {
        store = ObjectStore.start(directory);
        store.settings().forEach(System::setProperty);
        System.setProperty(TIMEOUT, "3");
        handler = ObjectStoreIT.compiled(directory, "KilledAtRequest");
        configuration = Files.writeString(
                directory.resolve("run.conf"),
                "problem = quadratic, agents = 2, theory.lanczos-steps = 0, checkpoint.every-rounds = 1, rounds = "
                        + ROUNDS);
        assertThat(InProcess.run(train(directory.toString(), "whole").toArray(String[]::new))
                        .exitCode())
                .isZero();
        undisturbed = new RunFiles(directory.resolve("whole")).summary().quorumSha256();
    }

    @AfterAll
    static void stop() throws IOException {
        System.clearProperty(TIMEOUT);
        store.settings().keySet().forEach(System::clearProperty);
        store.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFilesOfTheFinishedRunNeverChange(boolean inStore) throws Exception {
        for (int seed = 0; seed < 2; seed++) {
            stallRetryAndWake(inStore, seed);
        }
    }

    @Tag("long")
    @Timeout(3600)
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theyDoNotChangeAtFurtherMomentsEither(boolean inStore) throws Exception {
        for (int seed = 2; seed < Integer.getInteger("quorum.stalls", 14); seed++) {
            stallRetryAndWake(inStore, seed);
        }
    }

    @Test
    void aSecondCommandIsRefusedWithTheNameOfOneThatLives() throws IOException {
        String out = directory.resolve("alive").toString();
        String[] endless = {"--set", "rounds=100000000", "--set", "checkpoint.every-rounds=100000"};
        try (JobProcess first = submit(out, "run", Integer.MAX_VALUE, endless)) {
            first.await("the manifest", () -> Files.exists(Path.of(out, "run/manifest.json")));
            System.setProperty(TIMEOUT, "60");
            InProcess second = InProcess.run(train(out, "run", endless).toArray(String[]::new));

            assertThat(second.exitCode()).as("%s", second).isEqualTo(ExitCode.INVALID_INPUT.code);
            assertThat(second.err()).singleElement().asString().contains("is being written by process " + first.pid());
            first.signal("TERM");
            first.endsWith(ExitCode.INTERRUPTED);
        } finally {
            System.setProperty(TIMEOUT, "3");
        }
        assertThat(Path.of(out)).isDirectoryNotContaining("glob:**/.run.*");
    }

    private static void stallRetryAndWake(boolean inStore, int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        String out = inStore
                ? ObjectStore.BUCKET + "/runs"
                : directory.resolve("runs").toString();
        String id = "run-" + seed;
        try (JobProcess stalled = submit(out, id, random.nextInt(1, REQUESTS))) {
            if (inStore) { // between its last check and a request, which is the worst moment
                stalled.await("the stop", () -> stalled.logs().contains("killed before"));
            } else {
                stopAfter(stalled, Path.of(out, id), random);
            }
            InProcess retry = InProcess.run(train(out, id).toArray(String[]::new));
            assertThat(retry.exitCode()).as("seed %d: %s", seed, retry).isZero();
            RunDirectory run = RunDirectory.open(store.hadoop(), out, id);
            assertThat(run.manifest().status()).isEqualTo(RunStatus.DONE);
            assertThat(run.summary().orElseThrow().quorumSha256()).isEqualTo(undisturbed);
            Map<String, String> finished = files(run.path());

            if (random.nextBoolean()) {
                stalled.signal("TERM");
            }
            stalled.signal("CONT");
            int code = stalled.exitCode();

            System.out.printf("seed %d, exit code %d: %s%n", seed, code, stalled.err());
            assertThat(files(run.path()))
                    .as("seed %d%n%s", seed, stalled.logs())
                    .isEqualTo(finished);
            assertThat(stalled.logs()).doesNotContain("\tat org.quorumsgd");
        }
    }

    /** Stops it shortly after its manifest or one of its checkpoints has appeared. */
    private static void stopAfter(JobProcess job, Path run, SplittableRandom random) throws InterruptedException {
        int round = random.nextInt(ROUNDS);
        Path sign = run.resolve(round == 0 ? "manifest.json" : "checkpoints/round-00000000" + round);
        while (!Files.exists(sign) && !Files.exists(run.resolve("summary.json"))) {
            assertThat(job.isAlive()).as(job::logs).isTrue();
            Thread.sleep(1);
        }
        Thread.sleep(random.nextInt(40));
        job.signal("STOP");
    }

    private static List<String> train(String out, String id, String... more) {
        List<String> words =
                new ArrayList<>(List.of("train", configuration.toString(), "--out", out, "--run-id", id, "--resume"));
        words.addAll(List.of(more));
        return words;
    }

    private static JobProcess submit(String out, String id, int request, String... more) {
        List<String> command = new ArrayList<>(List.of("env", "KILLED_WITH=STOP", "KILLED_AT=" + request));
        command.addAll(ObjectStoreIT.submission(directory, store, handler, "--conf", TIMEOUT + "=3"));
        command.addAll(train(out, id, more));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    /** Returns the time and the hash of each file below a directory. */
    private static Map<String, String> files(org.apache.hadoop.fs.Path folder) throws IOException {
        FileSystem found = folder.getFileSystem(store.hadoop());
        FileSystem system = found instanceof LocalFileSystem local ? local.getRaw() : found;
        Map<String, String> files = new TreeMap<>();
        for (FileStatus file : system.listStatus(folder)) {
            if (file.isDirectory()) {
                files.putAll(files(file.getPath()));
            } else {
                try (InputStream in = system.open(file.getPath())) {
                    files.put(file.getPath().toString(), file.getModificationTime() + " " + QuorumHash.sha256(in));
                }
            }
        }
        return files;
    }
}
