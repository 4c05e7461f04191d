package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** Spark 3.5 and Spark 4 side by side; runs in spark-job/spark-4, when both are built. */
@Tag("spark4")
final class OtherSparkIT {
    private static final String QUORUM =
            JobProcess.REPOSITORY.resolve("bin/quorum").toString();
    private static final Path DIGITS = JobProcess.REPOSITORY.resolve("conf/digits.conf");
    private static final String HOME_OF_4 = "SPARK_HOME=" + JobProcess.SPARK_HOME;

    @TempDir
    private Path directory;

    @Test
    void aRunOfTheDigitsGoesOnUnderSpark4ToTheBitsOfTheOracle() throws IOException {
        endUnderSpark4After(List.of("3.5"));
    }

    @Tag("long")
    @Test
    void aRunMovedBetweenSparkVersionsMatchesTheReference() throws IOException {
        endUnderSpark4After(List.of("4", "3.5"));
    }

    private void endUnderSpark4After(List<String> sparks) throws IOException {
        Path configuration = Files.writeString(
                directory.resolve("digits.conf"),
                Files.readString(DIGITS) + "theory.lanczos-steps = 2, epochs = 1000\n");
        RunFiles run = new RunFiles(directory.resolve("digits"));
        for (String spark : sparks) {
            long before = run.roundsSoFar();
            try (JobProcess job = train("SPARK_HOME=", "--spark", spark)) {
                job.await("rounds", () -> run.roundsSoFar() > before + 20);
                job.signal("TERM");
                job.endsWith(ExitCode.INTERRUPTED);
            }
            assertThat(run.manifest().versions().get("spark")).startsWith(spark + ".");
        }

        Files.writeString(configuration, "rounds = " + (run.roundsSoFar() + 20), StandardOpenOption.APPEND);
        try (JobProcess job = train(HOME_OF_4)) {
            job.endsWith(ExitCode.DONE);
        }

        assertThat(run.manifest().versions().get("spark")).startsWith("4.");
        assertThat(run.manifest().resumptions()).hasSize(sparks.size()).allMatch(each -> each.afterRound() > 20);
        assertThat(run.summary().quorumSha256()).isEqualTo(Oracle.sha256(configuration));
    }

    @Test
    void onJava25TheEmbeddedSparkIsSpark4AndHasTheBitsOfTheOracle() throws IOException {
        Path configuration = Files.writeString(
                directory.resolve("digits.conf"), Files.readString(DIGITS) + "theory.lanczos-steps = 2, rounds = 6\n");
        String java25 = "JAVA_HOME=" + JobProcess.javaHome(directory, "25");
        try (JobProcess job = train(List.of("SPARK_HOME=", java25))) {
            job.endsWith(ExitCode.DONE);
            assertThat(job.err()).noneMatch(line -> line.contains("sun.security.action"));
        }

        RunFiles run = new RunFiles(directory.resolve("digits"));
        assertThat(run.manifest().versions().get("java")).startsWith("25");
        assertThat(run.manifest().versions().get("spark")).startsWith("4.");
        assertThat(run.summary().quorumSha256()).isEqualTo(Oracle.sha256(configuration));
    }

    @Test
    void aChoiceThatCannotBeHadIsOneLine() {
        try (JobProcess unknown = train("SPARK_HOME=", "--spark", "3.4");
                JobProcess other = train(HOME_OF_4, "--spark", "3.5")) {
            unknown.endsWith(ExitCode.INVALID_INPUT);
            other.endsWith(ExitCode.INVALID_INPUT);
            assertThat(unknown.err()).containsExactly("Invalid --spark: 3.4 (expected 3.5 or 4)");
            assertThat(other.err())
                    .singleElement()
                    .asString()
                    .startsWith("Invalid --spark: 3.5 (")
                    .contains(" is Spark 4.");
        }
    }

    @Test
    void spark4DoesNotRestoreItsDefaultLogging() throws IOException {
        List<String> options = new ArrayList<>(JobProcess.sparkOptions());
        options.addAll(List.of("--driver-class-path", JobProcess.JAR.toString()));
        PlainSubmitIT.assertQuietDriver(directory, "local[2]", options);
    }

    private JobProcess train(String home, String... options) {
        return train(List.of(home), options);
    }

    private JobProcess train(List<String> environment, String... options) {
        List<String> command = new ArrayList<>(List.of("env", "QUORUM_SPARK="));
        command.addAll(environment);
        command.addAll(List.of(QUORUM, "train", directory.resolve("digits.conf").toString()));
        command.addAll(List.of("--out", directory.toString(), "--run-id", "digits", "--resume"));
        command.addAll(List.of(options));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }
}
