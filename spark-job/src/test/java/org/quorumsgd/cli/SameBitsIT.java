package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.backend.torch.Scripts;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.vector.Slices;

/** One configuration and seed give one quorum, wherever the agents live and whatever happens to them there. */
@Tag("cluster")
final class SameBitsIT {
    private static final int ROUNDS = 24;

    /** Where no fault has to strike: beyond two cuts of the lineage. */
    private static final String SHORT = "rounds = 16\n";

    /** Of those that were over when executors were killed. */
    private static final int LAST_WHOLE_ROUND = 8;

    private static final String COMMON = """
            seed = 7
            agents = 4
            batch-size = 8
            rounds = 24
            evaluation.every-epochs = 4
            coupling.period = 2
            learning-rate.initial = 0.02
            """;

    private static final String GAIN = "coupling.gain = 2.0\n";

    private static final String TOGETHER =
            COMMON + GAIN + "lineage.cut-every-rounds = 7, probe.every-epochs = 5, theory.lanczos-steps = 2\n";

    /** Running statistics of batch norm, dropout, a quorum filtered in second order, learning rates that plateau. */
    private static final String FILTERED = """
            algorithm = easgd
            quorum.filter = second-order
            learning-rate { schedule = plateau, plateau-epochs = 1, plateau-tolerance = 10 }
            data.train-limit = 200
            model { preset = boffi-cnn, channels = [4, 6, 4], fully-connected = 16, dropout = 0.3 }
            """;

    private static final String BATCH_NORM = TOGETHER + "name = batch-norm\n" + FILTERED;

    /** The same by libtorch. */
    private static final String TORCH = TOGETHER + "name = torch, model.backend = torch\n" + FILTERED;

    /** Vectors of more than one slice. */
    private static final String WIDE = TORCH
            + "rounds = 8, agents = 3, model { channels = [4, 6, 64], fully-connected = 8000 }, probe.every-epochs = 1\n";

    /** A convolutional network of PyTorch, with batch norm and dropout of its own. */
    private static final String SCRIPT = TOGETHER + """
            name = script
            data.train-limit = 200
            model { backend = torch, file = "%s", l2 = 1e-4 }
            """.formatted(Scripts.cnn());

    /** Dropout, vectors too long to travel in a closure, velocities, gains that follow the agents' success. */
    private static final String DROPOUT = TOGETHER + """
            name = dropout
            algorithm = sd-qsgd
            coupling.velocity-gain = 0.5
            quorum.average = exponential
            data.train-limit = 200
            model { preset = mlp, hidden = [400], dropout = 0.5 }
            """;

    /** Agents that wait for nobody, with a straggler, batch norm's statistics, dropout, momentum. */
    private static final String ASYNCHRONOUS = COMMON + GAIN + """
            name = asynchronous
            algorithm = easgd
            clock = virtual
            service-time { distribution = exponential, multipliers = [1, 1, 3, 1] }
            data.train-limit = 200
            model { preset = boffi-cnn, channels = [4, 6, 4], fully-connected = 16, dropout = 0.3 }
            """;

    /** What the server remembers of each agent decides its commits. */
    private static final String GEM = COMMON + """
            name = gem
            algorithm = gem
            service-time { distribution = exponential, multipliers = [1, 1, 3, 1] }
            data.train-limit = 200
            model { preset = mlp, hidden = [40], dropout = 0.5 }
            """;

    private static final String REAL = COMMON + GAIN + """
            name = real
            algorithm = easgd
            clock = real
            data.train-limit = 200
            model { preset = mlp, hidden = [40], dropout = 0.5 }
            """;

    /** The same without a server: forwarded on a ring, sums of two gradients. */
    private static final String DECENTRALIZED = COMMON + """
            name = decentralized
            algorithm = dasgd
            topology.graph = ring
            link-delay { distribution = exponential, mean = 0.5 }
            service-time { distribution = exponential, multipliers = [1, 1, 3, 1] }
            learning-rate.initial = 0.005
            data.train-limit = 200
            model { preset = boffi-cnn, channels = [4, 6, 4], fully-connected = 16, dropout = 0.3 }
            """;

    /** Convolutions and products so large that two OpenMP threads would share one, and give other bits. */
    private static final String LARGE = """
            name = large
            agents = 2
            batch-size = 64
            rounds = 10
            model.preset = lenet
            """;

    @TempDir
    private Path directory;

    @Test
    void localModeGivesTheBitsOfTheOracleForAnyNumberOfThreads() throws IOException {
        String byDeeplearning4j = Training.of(
                        Files.createDirectory(directory.resolve("deeplearning4j")), BATCH_NORM + SHORT)
                .assertEveryMasterGivesTheBitsOfTheOracle();
        String byLibtorch = Training.of(Files.createDirectory(directory.resolve("libtorch")), TORCH + SHORT)
                .assertEveryMasterGivesTheBitsOfTheOracle();
        assertThat(byLibtorch).as("it rounds otherwise").isNotEqualTo(byDeeplearning4j);
    }

    @Tag("long")
    @Test
    void plainSparkSubmitGivesTheBitsOfTheOracle() throws IOException {
        Path configuration = write(LARGE);
        try (JobProcess job = submit("local[3]", train(configuration, "plain"))) {
            job.endsWith(ExitCode.DONE);
        }
        assertThat(sha256("plain")).isEqualTo(Oracle.sha256(configuration));
    }

    /** What was right before and after the loss is right without one. */
    @Tag("long")
    @Test
    void executorsInJvmsOfTheirOwnGiveTheBitsOfTheOracleThoughAllAreLost() throws IOException {
        assertTheLossOfAllExecutorsChangesNoBit(ASYNCHRONOUS);
    }

    /** What is lost is done anew whatever rule takes it; FaultMatrixIT loses all executors of agents in step. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {GEM, DECENTRALIZED, DROPOUT, TORCH})
    void otherRulesAndBackendsSurviveLostExecutors(String text) throws IOException {
        assertTheLossOfAllExecutorsChangesNoBit(text);
    }

    private void assertTheLossOfAllExecutorsChangesNoBit(String text) throws IOException {
        Path configuration = write(text);
        try (JobProcess job = submit("local-cluster[2,2,1024]", train(configuration, "killed"))) {
            killExecutors(job, 2, job, run("killed"));
            job.endsWith(ExitCode.DONE);
        }
        assertThat(sha256("killed")).isEqualTo(Oracle.sha256(configuration));
        Map<String, Long> agentsIn = run("killed").rows(AgentsTable.SCHEMA).stream()
                .filter(row -> row.whole(AgentsTable.ROUND) == LAST_WHOLE_ROUND)
                .collect(Collectors.groupingBy(
                        row -> Objects.requireNonNull(row.text(AgentsTable.EXECUTOR)), Collectors.counting()));
        assertThat(agentsIn.values()).as("%s", agentsIn).containsExactly(2L, 2L);
    }

    /** A task writes the model then, and the tables' numbers are made of slices. */
    @Test
    void aShardedRunLeavesTheFilesOfAnyOther() throws IOException {
        InProcess sharded = InProcess.run(train(write(WIDE + "placement = sharded"), "sharded"));
        assertThat(sharded.exitCode()).as("%s", sharded).isZero();
        assertTheShardedRunLeftTheFilesOfAnyOther();
    }

    @Tag("long")
    @Test
    void aShardedRunOnSeparateExecutorsLeavesTheSameFiles() throws IOException {
        try (JobProcess job =
                submit("local-cluster[2,2,1024]", train(write(WIDE + "placement = sharded"), "sharded"))) {
            job.endsWith(ExitCode.DONE);
        }
        assertTheShardedRunLeftTheFilesOfAnyOther();
    }

    private void assertTheShardedRunLeftTheFilesOfAnyOther() throws IOException {
        assertThat(InProcess.run(train(write(WIDE), "whole")).exitCode()).isZero();

        assertThat(run("sharded").quorum().length).isGreaterThan(Slices.LENGTH);
        assertThat(run("sharded").names()).isEqualTo(run("whole").names());
        for (String file : List.of("quorum.npy", "quorum.safetensors", "model.onnx", "layers.csv", "theory.json")) {
            assertThat(Arrays.mismatch(run("sharded").bytes(file), run("whole").bytes(file)))
                    .as(file)
                    .isNegative();
        }
    }

    @Tag("long")
    @Test
    void aRealClockOnAClusterIsReplayedToTheSameBitsInLocalMode() throws IOException {
        Path configuration = write(REAL + SHORT);
        try (JobProcess job = submit("local-cluster[2,2,1024]", train(configuration, "real"))) {
            job.endsWith(ExitCode.DONE);
        }
        List<String> arguments = new ArrayList<>(List.of(train(configuration, "replay")));
        arguments.addAll(List.of("--replay", directory.resolve("real").toString()));
        InProcess replay = InProcess.runOn("local[3]", arguments.toArray(String[]::new));
        assertThat(replay.exitCode()).as("%s", replay).isZero();
        assertThat(sha256("replay")).isEqualTo(sha256("real"));
    }

    @Test
    void theJarAndATorchScriptTravelToAJvmOfItsOwnAndGiveTheBitsOfTheOracle() throws IOException {
        Path configuration = write(SCRIPT + "rounds = 8, placement = spread");
        try (JobProcess job = submitJar(train(configuration, "script"))) {
            job.endsWith(ExitCode.DONE);
        }
        assertThat(sha256("script")).isEqualTo(Oracle.sha256(configuration));
    }

    @Tag("long")
    @Test
    void aStandaloneClusterGivesTheBitsOfTheOracleThoughAnExecutorIsLost() throws IOException {
        Path configuration = write(BATCH_NORM);
        try (Standalone cluster = Standalone.start(directory);
                JobProcess first = cluster.worker();
                JobProcess second = cluster.worker();
                JobProcess job = submit(cluster.url(), train(configuration, "killed"))) {
            second.await(
                    "an executor on the second worker",
                    () -> !second.executors().isEmpty());
            killExecutors(first, 1, job, run("killed"));
            job.endsWith(ExitCode.DONE);
        }
        assertThat(sha256("killed")).isEqualTo(Oracle.sha256(configuration));
        assertThat(run("killed").names())
                .as("nothing is left of the lineage")
                .noneMatch(name -> name.startsWith("checkpoints/") || name.startsWith("."));
    }

    /** Ends the executors below a process in the middle of the job's run, some rounds after a cut of the lineage. */
    private static void killExecutors(JobProcess parent, int count, JobProcess job, RunFiles run) {
        job.await("executors", () -> parent.executors().size() == count);
        List<ProcessHandle> executors = parent.executors();
        job.await("a round after the first cut", () -> run.roundsSoFar() > LAST_WHOLE_ROUND);
        executors.forEach(ProcessHandle::destroyForcibly);
        assertThat(run.roundsSoFar()).as("rounds done when they died").isLessThan(ROUNDS);
        job.await(
                "Spark has seen it",
                () -> job.err().stream()
                                .filter(line -> line.contains("Lost executor"))
                                .count()
                        >= count);
    }

    /** As users do it. */
    private JobProcess submitJar(String[] job) {
        List<String> options = new ArrayList<>(JobProcess.sparkOptions());
        // All that there are: the first job waits 30 s for cores that never come.
        options.addAll(List.of("--conf", "spark.cores.max=2"));
        List<String> command = JobProcess.submission(directory, "local-cluster[1,2,1024]", options);
        command.set(command.size() - 1, JobProcess.JAR.toString());
        command.addAll(List.of(job));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    private JobProcess submit(String master, String[] job) {
        List<String> command = JobProcess.submission(directory, master, JobProcess.localOptions());
        command.addAll(List.of(job));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    private String[] train(Path configuration, String id) {
        return new String[] {"train", configuration.toString(), "--out", directory.toString(), "--run-id", id};
    }

    private Path write(String configuration) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "bits", ".conf"), configuration);
    }

    private RunFiles run(String id) {
        return new RunFiles(directory.resolve(id));
    }

    private String sha256(String id) {
        return Objects.requireNonNull(run(id).summary().quorumSha256());
    }
}
