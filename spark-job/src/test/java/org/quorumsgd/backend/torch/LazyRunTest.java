package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.cli.InProcess;
import org.quorumsgd.cli.RunFiles;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/** Whole runs on a device that is not the host, beside the same runs on the CPU. */
@Tag("native")
final class LazyRunTest {
    static final String COMMON = """
        agents = 2, batch-size = 8, rounds = 2, coupling.period = 2, theory.lanczos-steps = 0, probe.every-epochs = 0
        model.backend = torch, learning-rate.initial = 0.003, gradient.clip-norm = 0.5, checkpoint.every-rounds = 1
        """;
    static final String RESNET =
            "model { preset = resnet, width = 4, label-smoothing = 0.1, l2 = 0.001 }, optimiser.name = nesterov";
    private static final String TABLE =
            "model.preset = table, groups = 1, data { path = \"../examples/penguins.csv\", label-column = species }";
    private static final String MONOTONE = TABLE
            + ", data { label-column = body_mass_g, monotone-constraints = [\"flipper_length_mm=1\"] }, model.loss = huber";

    @TempDir
    private Path directory;

    static Stream<String> models() {
        return Stream.of(
                "model { preset = mlp, hidden = [16], dropout = 0.5 }, optimiser.name = adam, probe.every-epochs = 0.02",
                "model.preset = lenet, optimiser.name = heavy-ball, coupling.velocity-gain = 0.3",
                "model { preset = boffi-cnn, batch-norm = true, batch-norm-evaluation = recalibrated }, optimiser.name = sgd, data.train-limit = 64",
                RESNET,
                TABLE + ", optimiser.name = adamw",
                MONOTONE,
                script(Scripts.mlp()));
    }

    private static String script(Path file) {
        return "model { preset = file, l2 = 0.001, file = \"" + file + "\" }";
    }

    @ParameterizedTest
    @MethodSource("models")
    void lossesAndNormsAreThoseOfTheCpu(String model) {
        assertAgrees(LazyDevice.using(() -> train(directory, "lazy", model)), train(directory, "cpu", model));
    }

    static void assertAgrees(RunFiles lazy, RunFiles cpu) {
        assertThat(lazy.lines("agents.csv").stream().skip(1)).isNotEmpty().allMatch(line -> line.contains("lazy:0"));
        assertThat(column(lazy, RoundsTable.DEVICE_BYTES)[1]).isPositive();
        for (Column column : List.of(RoundsTable.TRAIN_LOSS, RoundsTable.GRADIENT_NORM)) {
            assertThat(column(lazy, column)).as(column.name()).containsExactly(column(cpu, column), within(1e-4));
        }
        assertThat(lazy.summary().validationLoss()).isCloseTo(cpu.summary().validationLoss(), within(1e-4));
        assertThat(lazy.summary().testLoss()).isCloseTo(cpu.summary().testLoss(), within(1e-4));
    }

    static Stream<String> defaultPresetsAndAScript() {
        return Stream.of(RESNET, MONOTONE, script(Scripts.mlp()));
    }

    /** The same examples are cut into two steps a round, and into four. */
    @ParameterizedTest
    @MethodSource("defaultPresetsAndAScript")
    void onlyMinibatchesCrossInAStep(String model) {
        long before = LazyDevice.numbersRead();
        RunFiles few = LazyDevice.using(() -> train(directory, "few", model));
        long between = LazyDevice.numbersRead();
        RunFiles many =
                LazyDevice.using(() -> train(directory, "many", model + ", coupling.period = 4, batch-size = 4"));

        assertThat(LazyDevice.numbersRead() - between).isPositive().isEqualTo(between - before);
        assertThat(column(many, RoundsTable.DEVICE_BYTES)).containsExactly(column(few, RoundsTable.DEVICE_BYTES));
    }

    @Test
    void aResumedRunEndsAsAnUndisturbedOne() throws InterruptedException {
        RunFiles files = new RunFiles(directory.resolve("resumed"));
        InProcess.interruptedAfter(
                1,
                files,
                () -> LazyDevice.using(() -> InProcess.runOn(
                        "local[1]",
                        arguments(directory, "resumed", RESNET + ", rounds = 100000")
                                .toArray(String[]::new))));
        String longer = RESNET + ", rounds = " + (files.summary().rounds() + 2);

        assertThat(LazyDevice.using(() -> train(directory, "resumed", longer, "--resume"))
                        .quorum())
                .containsExactly(LazyDevice.using(() -> train(directory, "whole", longer))
                        .quorum());
    }

    @Test
    void aScriptThatMakesATensorOnTheHostStaysThere() throws IOException {
        Path file = Scripts.ofOneWeight(directory, "return x.flatten(1) @ self.weight + torch.ones(10)", 64, 10);

        assertThat(LazyDevice.using(() -> train(directory, "lazy", script(file)))
                        .lines("agents.csv")
                        .get(1))
                .contains(",cpu");
    }

    private static double[] column(RunFiles run, Column column) {
        return run.rows(RoundsTable.SCHEMA).stream()
                .mapToDouble(row -> row.number(column))
                .toArray();
    }

    static List<String> arguments(Path directory, String id, String model) {
        try {
            Path file = Files.writeString(directory.resolve("run.conf"), COMMON + model);
            return List.of("train", file.toString(), "--out", directory.toString(), "--run-id", id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RunFiles train(Path directory, String id, String model, String... options) {
        InProcess run = InProcess.runOn(
                "local[1]",
                Stream.concat(arguments(directory, id, model).stream(), Stream.of(options))
                        .toArray(String[]::new));
        assertThat(run.exitCode()).as("%s", run).isZero();
        return new RunFiles(directory.resolve(id));
    }
}
