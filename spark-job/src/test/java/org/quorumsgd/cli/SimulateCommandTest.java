package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.CurvesTable;
import org.quorumsgd.run.DensityTable;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.SimulationsTable;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.run.TableSchema;

final class SimulateCommandTest {
    private static final String SMALL = """
            name = small
            agents = 5
            simulation { gains = [0, 10], simulations = 3, steps = 200, measure-every-steps = 100 }
            """;

    @TempDir
    private Path directory;

    @Test
    void aRunLeavesPointsCurvesDensitiesAndLandscape() throws IOException {
        InProcess command = simulate(SMALL);
        assertThat(command.exitCode()).as("%s", command).isZero();
        Path run = directory.resolve("out/run");
        assertThat(names(run))
                .contains(
                        "curves.csv",
                        "curves.parquet",
                        "density.csv",
                        "density.parquet",
                        "landscape.csv",
                        "landscape.parquet",
                        "manifest.json",
                        "simulations.csv",
                        "simulations.parquet",
                        "summary.json");
        Summary summary = Summary.fromJson("summary.json", Files.readAllBytes(run.resolve("summary.json")));
        assertThat(summary.status()).isEqualTo(RunStatus.DONE);
        assertThat(summary.steps()).isEqualTo(200);
        Manifest manifest = Manifest.fromJson("manifest.json", Files.readAllBytes(run.resolve("manifest.json")));
        assertThat(manifest.status()).isEqualTo(RunStatus.DONE);
        // Two gains, three simulations, five agents and a quorum.
        List<Row> points = rows(run, SimulationsTable.SCHEMA);
        assertThat(points).hasSize(2 * 3 * 6);
        assertThat(points.get(0).isMeasured(SimulationsTable.AGENT)).isFalse();
        assertThat(rows(run, CurvesTable.SCHEMA)).hasSize(2 * 3);
        double step = 6.0 / 600;
        for (double gain : new double[] {0, 10}) {
            // A density adds up to 1, less what is beyond the ends.
            assertThat(rows(run, DensityTable.SCHEMA).stream()
                            .filter(row -> row.number(DensityTable.GAIN) == gain)
                            .mapToDouble(row -> row.number(DensityTable.AGENTS) * step)
                            .sum())
                    .isBetween(0.7, 1.001);
        }
    }

    @Test
    void agentsInTheirOwnTimeAreRefused() throws IOException {
        InProcess command = simulate("clock = virtual");
        assertThat(command.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(command.err())
                .containsExactly(
                        "Invalid clock: virtual (expected none in a simulation, whose agents are synchronous)");
    }

    @Test
    void compressedMessagesAreRefused() throws IOException {
        assertThat(simulate("exchange.top-k = 0.1").err())
                .containsExactly(
                        "Invalid exchange.top-k: 0.1 (expected the default in a simulation, whose agents send no messages)");
    }

    @Test
    void moreNumbersThanAnArrayHoldsAreRefused() throws IOException {
        InProcess command = simulate("agents = 100000000, simulation { loss = quadratic, dimension = 1000 }");
        assertThat(command.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(command.err())
                .anyMatch(line -> line.startsWith("Invalid agents: 100000000 in 1000 dimensions (expected at most "));
    }

    @Test
    void everyProblemIsNamedAtOnceAndNothingWritten() throws IOException {
        InProcess command = simulate(
                "simulation { gains = [1, 1], dimension = 3, learning-rate = -1, momentum = 1, loss = wavy-double-well }");
        assertThat(command.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(command.err())
                .contains(
                        "Invalid simulation.gains: [1.0, 1.0] (expected at least one gain, none twice)",
                        "Invalid simulation.dimension: 3 (expected 1 with simulation.loss = wavy-double-well)")
                .anyMatch(line -> line.startsWith("Invalid simulation.learning-rate: -1"))
                .anyMatch(line -> line.startsWith("Invalid simulation.momentum: 1"));
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void aDivergedSimulationIsNamedAndItsTablesAreKept() throws IOException {
        InProcess command = simulate(SMALL + "simulation { loss = quadratic, learning-rate = 5, steps = 400 }");
        assertThat(command.exitCode()).isEqualTo(ExitCode.DIVERGED.code);
        assertThat(command.out()).anyMatch(line -> line.contains("Diverged: gain 0.0, simulation 0, step "));
        assertThat(directory.resolve("out/run/simulations.csv")).exists();
    }

    @Test
    void aFormulaAloneIsMinimisedAndTheConsoleEndsWithResultsAndReport() throws IOException {
        InProcess command = simulate(
                "simulation { expression = \"(x - 7)^2\", gains = [1], steps = 600, simulations = 2, noise = 1 }");

        assertThat(rows(directory.resolve("out/run"), SimulationsTable.SCHEMA))
                .allSatisfy(
                        row -> assertThat(row.number(SimulationsTable.VALUE)).isBetween(6.8, 7.2));
        List<String> end =
                command.out().subList(command.out().size() - 3, command.out().size());
        assertThat(end.get(0)).containsSubsequence("gain", "final loss", "spread", "diverged");
        assertThat(end.get(1)).matches(" +1.0 .* 0 %");
        assertThat(end.get(2)).isEqualTo("Report: " + directory.resolve("out/run/report.html"));
    }

    /** On a flat loss, the spread is known in closed form. */
    @Test
    void aPeriodAndGaussianNoiseGiveTheSpreadOfTheory() throws IOException {
        simulate("""
                agents = 20, coupling { gain = 30, period = 20 }
                simulation { loss = quadratic, curvature = 0, noise = 2, noise-distribution = gaussian, simulations = 200, steps = 1000 }
                """);

        List<Row> curves = rows(directory.resolve("out/run"), CurvesTable.SCHEMA);
        Row end = curves.get(curves.size() - 1);
        double expected = 0.95 * 20 * 0.01 * 0.01 * 4 / (0.3 * 1.7);
        assertThat(end.number(CurvesTable.SPREAD_THEORY)).isCloseTo(expected, withinPercentage(1e-6));
        assertThat(end.number(CurvesTable.SPREAD)).isCloseTo(expected, withinPercentage(7));
    }

    @Test
    void schedulesCountTheStepsAsTheEpochs() throws IOException {
        simulate(SMALL
                + "epochs = 4, learning-rate { initial = 0.08, schedule = step, factor = 0.5, every-epochs = 1 }");

        assertThat(rows(directory.resolve("out/run"), CurvesTable.SCHEMA).subList(0, 3))
                .extracting(row -> row.number(CurvesTable.LEARNING_RATE))
                .containsExactly(0.08, 0.02, 0.005);
    }

    @Test
    void checkTrainBatchAndExportTakeASimulation() throws IOException {
        String single = Files.writeString(directory.resolve("s.conf"), SMALL + "batch-size = 7")
                .toString();
        String sweep = Files.writeString(directory.resolve("b.conf"), SMALL + "batch.grid.simulation.noise = [1, 100]")
                .toString();
        String out = "--out=" + directory;

        assertThat(InProcess.run("check", single, "--brief").out())
                .contains(
                        "Warning: batch-size has no effect with problem = simulation",
                        "small: wavy-double-well, 2 gains x 3 simulations x 5 agents, 200 steps");
        assertThat(InProcess.run("check", sweep).out()).contains("2 runs", "The configuration is valid.");
        assertThat(InProcess.run("train", single, out, "--run-id=t").exitCode()).isZero();
        assertThat(InProcess.run("batch", sweep, out, "--run-id=b").out())
                .anyMatch(line -> line.contains("is best: final loss"));
        assertThat(InProcess.run("batch", sweep, out, "--run-id=b", "--resume").out())
                .contains("Batch b is done; nothing to resume");
        assertThat(InProcess.run("export", directory + "/b", directory + "/t", "--to=" + directory + "/e")
                        .exitCode())
                .isZero();

        assertThat(rows(directory.resolve("b/simulation.noise=100"), CurvesTable.SCHEMA)
                        .get(5)
                        .number(CurvesTable.SPREAD))
                .isGreaterThan(100
                        * rows(directory.resolve("b/simulation.noise=1"), CurvesTable.SCHEMA)
                                .get(5)
                                .number(CurvesTable.SPREAD));
        assertThat(Files.readAllLines(directory.resolve("e/curves.csv")))
                .hasSize(1 + 3 * 2 * 3)
                .first()
                .asString()
                .startsWith("run,gain,step");
    }

    @Test
    void anInterruptedSimulationStartsAgainWhenItIsResumed() throws IOException {
        assertThat(simulate(SMALL).exitCode()).isZero();
        Path run = directory.resolve("out/run");
        String whole = Files.readString(run.resolve("simulations.csv"));
        for (String name : names(run)) {
            Path file = run.resolve(name);
            if (name.equals("manifest.json") || name.equals("summary.json")) {
                Files.writeString(file, Files.readString(file).replace("\"done\"", "\"interrupted\""));
            } else {
                Files.delete(file);
            }
        }

        InProcess resumed = InProcess.run(
                "simulate",
                directory.resolve("run.conf").toString(),
                "--out=" + run.getParent(),
                "--run-id=run",
                "--resume");

        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        assertThat(run.resolve("simulations.csv")).hasContent(whole);
        assertThat(new RunFiles(run).manifest().status()).isEqualTo(RunStatus.DONE);
    }

    private InProcess simulate(String configuration) throws IOException {
        Path file = Files.writeString(directory.resolve("run.conf"), configuration);
        return InProcess.run(
                "simulate", file.toString(), "--out", directory.resolve("out").toString(), "--run-id", "run");
    }

    private static List<String> names(Path run) throws IOException {
        try (Stream<Path> files = Files.list(run)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private static List<Row> rows(Path run, TableSchema schema) throws IOException {
        Path file = run.resolve(schema.name() + ".csv");
        return TableReader.readAll(file.toString(), Files.newInputStream(file), schema);
    }
}
