package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;

/** Runs that deliver their best models, stop early or train groups of agents. */
final class SelectionRunTest {
    /** Starts at the minimum, so the validation loss goes up and down. One epoch is two rounds. */
    private static final String QUADRATIC = """
            problem = quadratic, agents = 4, batch-size = 1, checkpoint.every-rounds = 5, theory.lanczos-steps = 0
            quadratic { dimension = 3, examples = 8, start = 0 }
            optimiser.name = sgd, learning-rate.initial = 0.2
            """;

    @TempDir
    private Path directory;

    @Test
    void theBestModelIsTheOneThatARunEndingAtItsEpochDelivers() throws IOException {
        Training training = Training.of(directory, """
                agents = 2, batch-size = 10, epochs = 200, data.train-limit = 50, probe.every-epochs = 0
                theory.lanczos-steps = 0, learning-rate.initial = 0.1, model { preset = mlp, hidden = [32] }
                """);
        InProcess run = training.run("best", "--set=selection.keep=best", "--set=selection.patience=3");

        assertThat(run.exitCode()).as("%s", run).isZero();
        Summary best = training.files("best").summary();
        DeliveredModel delivered = Objects.requireNonNull(best.delivered());
        List<Row> evaluated = evaluatedRounds(training.files("best"));
        assertThat(evaluated.get(0).whole(RoundsTable.ROUND)).isEqualTo(delivered.round());
        assertThat(evaluated)
                .filteredOn(row -> row.whole(RoundsTable.ROUND) > delivered.round())
                .hasSize(3);
        assertThat(evaluated).noneMatch(row -> row.isMeasured(RoundsTable.TEST_LOSS));
        assertThat(best.status()).isEqualTo(RunStatus.DONE);
        assertThat(delivered.stoppedEarly()).isTrue();
        assertThat(run.out())
                .contains("  delivered model    epoch " + delivered.epochText() + " (lowest validation loss)");

        assertThat(training.run("short", "--set=rounds=" + delivered.round()).exitCode())
                .isZero();
        Summary same = training.files("short").summary();
        assertThat(best.quorumSha256()).isEqualTo(same.quorumSha256());
        assertThat(best.testLoss()).isNotNull().isEqualTo(same.testLoss());
        assertThat(best.validationLoss()).isEqualTo(same.validationLoss());
        assertThat(training.files("best").bytes("model.onnx"))
                .isEqualTo(training.files("short").bytes("model.onnx"));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "algorithm = qsgd; sharded; 1",
                "algorithm = slowmo, coupling.period = 1, groups = 2, start = own, exchange.precision = int8; spread; 2",
                "algorithm = downpour; spread; 1",
                "algorithm = dasgd; spread; 1"
            })
    void aRunThatIsResumedInAnotherPlacementDeliversTheSameModels(String algorithm, String placement, int groups)
            throws IOException, InterruptedException {
        Training training = Training.of(directory, QUADRATIC + algorithm + "\nselection { keep = best, models = 3 }");
        RunFiles run = training.files("run");
        String elsewhere = "--set=placement=" + placement;
        InProcess.interruptedAfter(12, run, () -> training.run("run", "--set=rounds=1000000", elsewhere));
        long before = run.summary().rounds();
        String length = "--set=rounds=" + (before + 3);

        assertThat(training.run("run", "--resume", length, "--set=evaluation.every-epochs=2")
                        .err())
                .containsExactly("Invalid evaluation.every-epochs: 2.0 (expected 1.0, as in the run to resume)");
        InProcess resumed = training.run("run", "--resume", length, elsewhere);
        assertThat(resumed.out()).as("%s", resumed).contains("Resuming after round " + before);
        assertThat(training.run("undisturbed", length).exitCode()).isZero();

        Summary undisturbed = training.files("undisturbed").summary();
        assertThat(run.summary().quorumSha256()).isEqualTo(undisturbed.quorumSha256());
        assertThat(run.summary().delivered()).isEqualTo(undisturbed.delivered());
        assertThat(run.quorum()).hasSize(3 * groups * 3);
        double meanOfBest = evaluatedRounds(run).stream()
                .limit(3)
                .mapToDouble(row -> row.number(RoundsTable.VALIDATION_LOSS))
                .average()
                .orElseThrow();
        assertThat(run.summary().validationLoss()).isCloseTo(meanOfBest, within(1e-12));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "selection.keep = best, data.validation-fraction = 0; Invalid data.validation-fraction: 0.0 (expected at least one validation example",
                "selection.models = 2; Invalid selection.models: 2 (expected 1 with selection.keep = last)",
                "groups = 3; Invalid groups: 3 (expected a divisor of agents = 4)",
                "groups = 2, model.preset = lenet; Invalid groups: 2 (expected 1 with model.preset = lenet, because only",
                "groups = 2, problem = quadratic, algorithm = downpour; Invalid groups: 2 (expected 1 with an asynchronous",
                "groups = 2, problem = quadratic, placement = sharded; Invalid placement: sharded (expected auto or spread, because the vectors of several groups"
            })
    void whatCannotBeDeliveredIsRefusedInOneLine(String configuration, String line) throws IOException {
        InProcess run = Training.of(directory, configuration).run("run");

        assertThat(run.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(run.err()).singleElement().asString().startsWith(line);
        assertThat(directory.resolve("run")).doesNotExist();
    }

    /** Returns them with the lowest validation loss first. */
    private static List<Row> evaluatedRounds(RunFiles run) {
        return run.rows(RoundsTable.SCHEMA).stream()
                .filter(row -> row.isMeasured(RoundsTable.VALIDATION_LOSS))
                .sorted(Comparator.comparingDouble(row -> row.number(RoundsTable.VALIDATION_LOSS)))
                .toList();
    }
}
