package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.launcher.JavaModuleOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.cli.JobProcess;
import org.quorumsgd.cli.RunFiles;
import org.quorumsgd.cli.SharedClasses;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.run.AgentsTable;

/** Spark's real scheduling of GPUs under {@code fit} and {@code transform}. There is no GPU behind the addresses. Also decommissioning under {@code fit}. */
@Tag("cluster")
final class FitOnExecutorsIT {
    private static final List<String> OWN_GPUS = List.of("assigned 3, visible 3", "assigned 5, visible 5");

    @TempDir
    private Path directory;

    private JobProcess start(String what) throws IOException {
        Path script = Files.writeString(directory.resolve("discover"), """
                #!/bin/sh
                if mkdir "%s" 2>/dev/null; then gpu=3; else gpu=5; fi
                echo "{\\"name\\": \\"gpu\\", \\"addresses\\": [\\"$gpu\\"]}"
                """.formatted(directory.resolve("first")));
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return start(FitOnExecutorsProgram.class, script.toString(), what);
    }

    private JobProcess start(Class<?> program, String... arguments) {
        String jvm = JobProcess.LIGHT_JVM + " " + SharedClasses.options();
        String classes = SharedClasses.path() + ":"
                + System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> command = new ArrayList<>(List.of(
                "env",
                "-u",
                "CUDA_VISIBLE_DEVICES",
                "SPARK_HOME=" + JobProcess.sparkHome(directory),
                "SPARK_SCALA_VERSION=" + SparkLine.SCALA,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-Dspark.executor.extraJavaOptions=" + jvm,
                "-Dspark.executor.extraClassPath=" + classes));
        command.addAll(List.of((jvm + " " + JavaModuleOptions.defaultModuleOptions()).split(" ")));
        command.addAll(List.of(
                "-cp", classes, program.getName(), directory.resolve("runs").toString()));
        command.addAll(List.of(arguments));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    @Test
    void fitUsesTheAssignedGpusAndTheSettingsOfTheContextAndSetsNoCheckpointDirectory() throws IOException {
        try (JobProcess program = start("fit")) {
            assertThat(program.exitCode()).as(program::logs).isZero();
            assertThat(program.out())
                    .containsAll(OWN_GPUS)
                    .contains("checkpoint directory: None")
                    .anyMatch(line -> line.startsWith("Invalid spark.executor.memory: 1024.0 MiB"));
            assertThat(program.logs())
                    .containsPattern("executor \\d on \\S+ computes on the CPU, as do 1 more")
                    .contains("has no libtorch for GPUs; build it with -Pgpu")
                    .doesNotContain("No checkpoint of the agents");
        }
    }

    @Tag("long")
    @Test
    void transformUsesTheAssignedGpus() throws IOException {
        try (JobProcess program = start(Path.of("src/test/resources/org/quorumsgd/ml/model-0.1")
                .toAbsolutePath()
                .toString())) {
            assertThat(program.exitCode()).as(program::logs).isZero();
            assertThat(program.out()).containsAll(OWN_GPUS);
        }
    }

    @Tag("long")
    @Test
    void aFitGrowsFromOneExecutorToFourAndFreesThem() {
        try (JobProcess program = start(GrowingFitProgram.class)) {
            program.await("four executors", () -> program.executors().size() == 4);
            program.await("the model", () -> program.out().contains("fitted"));
            assertThat(program.exitCode()).as(program::logs).isZero();
        }
        List<RunFiles> runs = inRun("summary.json")
                .filter(File::exists)
                .map(file -> new RunFiles(file.getParentFile().toPath()))
                .toList();

        assertThat(runs)
                .map(run -> run.rows(AgentsTable.SCHEMA).stream()
                        .map(row -> row.text(AgentsTable.EXECUTOR))
                        .distinct()
                        .count())
                .containsExactlyInAnyOrder(4L, 1L);
        assertThat(runs.get(0).summary().quorumSha256())
                .isNotNull()
                .isEqualTo(runs.get(1).summary().quorumSha256());
    }

    @Tag("long")
    @Test
    void aPackedFitWritesACheckpointOnDecommissioning() throws IOException, InterruptedException {
        try (JobProcess program = start(LeavingFitProgram.class)) {
            program.await("a round", () -> inRun("rounds.csv").anyMatch(file -> file.length() > 2000));
            assertThat(hasCheckpoint()).isFalse();
            new ProcessBuilder(
                            "sh",
                            "-c",
                            "kill -PWR " + program.executors().get(0).pid())
                    .start()
                    .waitFor();
            program.await("a checkpoint", this::hasCheckpoint);
        }
    }

    private boolean hasCheckpoint() {
        return inRun("checkpoints")
                .flatMap(FitOnExecutorsIT::children)
                .anyMatch(file -> file.getName().startsWith("round-"));
    }

    private Stream<File> inRun(String name) {
        return children(directory.resolve("runs").toFile()).map(run -> new File(run, name));
    }

    private static Stream<File> children(File parent) {
        return Stream.ofNullable(parent.listFiles()).flatMap(Stream::of);
    }
}
