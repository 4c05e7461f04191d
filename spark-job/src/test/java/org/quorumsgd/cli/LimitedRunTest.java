package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Summary;

/** Table runs with varied groups that end before their planned length. */
final class LimitedRunTest {
    private static final String TABLE =
            "agents = 4, model { preset = table, hidden = [16] }, data { label-column = y, table = \"%s\" }\n"
                    .formatted(TablePresetTest.PINNED_TABLE);

    @TempDir
    private Path directory;

    @Tag("slow")
    @Test
    void aRunThatTheClockHasEndedCanBeRepeatedWithItsFinalTraining() throws IOException {
        Training training = Training.of(
                directory, TABLE + "epochs = 1e6, coupling.period = 20, selection { refit = true, groups = [1, 2] }");
        InProcess limited = training.run("limited", "--set=time-limit-seconds=0.1");
        assertThat(limited.exitCode()).as("%s", limited).isZero();
        Integer round = Objects.requireNonNull(
                        training.files("limited").summary().delivered())
                .stopAfterRound();
        assertThat(limited.out()).anyMatch(line -> line.contains("set stop-after-round = " + round));

        assertThat(training.run("again", "--set=stop-after-round=" + round, "--set=placement=spread")
                        .exitCode())
                .isZero();

        assertThat(training.run("limited", "--resume", "--set=time-limit-seconds=9")
                        .err())
                .singleElement()
                .asString()
                .startsWith("Invalid time-limit-seconds: 9.0 (expected 0.1,");
        float[] both = training.files("limited").quorum();
        assertThat(training.files("again").quorum()).isEqualTo(both);
        assertThat(IntStream.range(0, both.length / 2).filter(j -> both[j] == 0).count())
                .isLessThan(16);
        assertThat(IntStream.range(both.length / 2, both.length)
                        .filter(j -> both[j] == 0)
                        .count())
                .as("the 16 bins of x, which group 2 does not use")
                .isGreaterThan(16 * 16);
    }

    @Test
    void smallImprovementsUseUpThePatienceAndAGroupThatLearnsNothingIsDropped() throws IOException {
        Training training = Training.of(
                directory,
                TABLE
                        + "model.varied = true, learning-rate.multipliers = [1, 1e-6, 1, 1], selection { patience = 30, min-improvement = 0.9 }");
        assertThat(training.run("run").exitCode()).isZero();

        Summary summary = training.files("run").summary();
        DeliveredModel delivered = Objects.requireNonNull(summary.delivered());
        assertThat(delivered.stoppedEarly()).isTrue();
        assertThat(delivered.groups()).hasSize(delivered.members()).doesNotContain(1);
        assertThat(InProcess.run("score", directory.resolve("run").toString()).out())
                .anyMatch(line -> line.matches(String.format(Locale.ROOT, " +loss +%.4f", summary.testLoss())));
    }
}
