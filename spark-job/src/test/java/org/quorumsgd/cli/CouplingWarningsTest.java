package org.quorumsgd.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CouplingWarningsTest {
    @TempDir
    private Path directory;

    @Test
    void theMeanOfAgentsThatNeverMetIsNamedOnTheConsoleAndInTheReport() throws IOException {
        Training training = Training.of(directory, """
                model { preset = mlp, hidden = [16] }, agents = 4, start = own, epochs = 10, learning-rate.initial = 0.1
                coupling { gain = 0.001, period = 10 }, theory.lanczos-steps = 0, probe.every-epochs = 0
                """);
        String warning = "The delivered model is worse than the agents' own";

        assertThat(training.run("apart").out())
                .anyMatch(line -> line.contains(warning) && line.endsWith("raise coupling.gain"));
        assertThat(directory.resolve("apart/report.html")).content(UTF_8).contains(warning);
        assertThat(training.run("together", "--set=coupling.gain=5", "--set=start=common")
                        .out())
                .noneMatch(line -> line.contains(warning) || line.contains("lost synchrony"));
    }

    @Test
    void aLaggingFilterIsToldToRaiseItsGainWhichHelps() throws IOException {
        Training training = Training.of(directory, """
                model { preset = mlp, hidden = [32] }, agents = 2, batch-size = 16, epochs = 5, algorithm = easgd
                coupling.gain = 1, learning-rate.initial = 0.003, theory.lanczos-steps = 0, probe.every-epochs = 0
                """);

        assertThat(training.run("lagging").out())
                .anyMatch(line -> line.endsWith("raise coupling.gain"))
                .noneMatch(line -> line.contains("Lower the learning rate"));
        assertThat(training.run("advised", "--set=coupling.gain=10").out())
                .noneMatch(line -> line.endsWith("raise coupling.gain"));
        assertThat(training.files("advised").summary().validationLoss())
                .isLessThan(0.8
                        * Objects.requireNonNull(
                                training.files("lagging").summary().validationLoss()));
    }

    @Test
    void aGainThatFadesLosesSynchrony() throws IOException {
        Training training = Training.of(directory, """
                        problem = quadratic, agents = 4, epochs = 5, theory.lanczos-steps = 0, probe.every-epochs = 0
                        quadratic.dimension = 3, learning-rate.initial = 0.0001
                        coupling { gain = 5000, schedule = linear, final-gain = 0.1, over-epochs = 4 }
                        """);
        InProcess run = training.run("run");

        assertThat(run.out())
                .filteredOn(line -> line.contains("lost synchrony"))
                .hasSize(1);
        assertThat(directory.resolve("run/warnings.txt"))
                .content(UTF_8)
                .contains("The agents lost synchrony in round ", "raise coupling.final-gain");
        assertThat(training.run("advised", "--set=coupling.final-gain=2500").out())
                .noneMatch(line -> line.contains("lost synchrony"));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"packed", "spread"})
    void inABatchAWarningNamesItsRunAndIsNotLoggedAgainAsAnAlarm(String placement) throws IOException {
        Path file = Files.writeString(directory.resolve("batch.conf"), """
                problem = quadratic, agents = 4, epochs = 5, theory.lanczos-steps = 0, probe.every-epochs = 0
                quadratic.dimension = 3, learning-rate.initial = 0.0001
                coupling { gain = 5000, schedule = linear, over-epochs = 4 }
                batch.runs = [{ label = fading, coupling.final-gain = 0.1 }, { label = held, coupling.final-gain = 2500 }]
                """);
        StringWriter log = new StringWriter();
        Appender appender =
                WriterAppender.newBuilder().setName("alarms").setTarget(log).build();
        Logger root = (Logger) LogManager.getRootLogger();
        appender.start();
        root.addAppender(appender);
        try {
            assertThat(InProcess.run("batch", file.toString(), "--out=" + directory, "--set=placement=" + placement)
                            .out())
                    .filteredOn(line -> line.contains("lost synchrony"))
                    .singleElement()
                    .asString()
                    .startsWith("Warning: fading: The agents lost synchrony in round ");
        } finally {
            root.removeAppender(appender);
        }
        assertThat(log.toString()).doesNotContain("lost synchrony", "fading: desynchronized");
    }

    @Test
    void agentsThatMeetTooRarelyAreToldToShortenThePeriodWhichHelps() throws IOException {
        Training training = Training.of(directory, """
                model { preset = mlp, hidden = [16, 16, 16] }, agents = 4, batch-size = 16, epochs = 10, algorithm = local-sgd
                coupling.period = 240, optimiser.name = adam, learning-rate.initial = 0.02, theory.lanczos-steps = 0, probe.every-epochs = 0
                """);

        assertThat(training.run("rare").out()).anyMatch(line -> line.endsWith("Shorten coupling.period"));
        assertThat(training.run("advised", "--set=coupling.period=30").out())
                .noneMatch(line -> line.endsWith("Shorten coupling.period"));
        assertThat(training.files("advised").summary().validationLoss())
                .isLessThan(0.8
                        * Objects.requireNonNull(
                                training.files("rare").summary().validationLoss()));
    }

    @Test
    void agentsThatAStrongPullCannotHoldAreToldToLowerTheRateWhichHelps() throws IOException {
        Training training = Training.of(directory, """
                problem = quadratic, quadratic.dimension = 30, agents = 4, rounds = 40, optimiser.name = sgd
                coupling.gain = 0.7, learning-rate.initial = 1.3, theory.lanczos-steps = 0, probe.every-epochs = 0
                """);

        assertThat(training.run("fast").out())
                .anyMatch(line -> line.contains("lost synchrony") && line.endsWith("Lower the learning rate"));
        assertThat(training.run("advised", "--set=learning-rate.initial=0.65").out())
                .noneMatch(line -> line.contains("lost synchrony"));
    }
}
