package org.quorumsgd.training.simulation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.spark.SparkJobInfo;
import org.apache.spark.SparkStageInfo;
import org.apache.spark.api.java.JavaFutureAction;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.engine.SparkSimulations;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.platform.driver.Versions;
import org.quorumsgd.report.WarningsFile;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.CurvesTable;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.simulate.SimulationResult;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.session.EndedRuns;
import org.quorumsgd.training.session.NextSteps;
import org.quorumsgd.training.session.Progress;

/** One run of simulations inside a Spark context, from its job to its last file. */
final class SimulationRun {
    private static final int POLL_MILLIS = 200;
    private static final double SECONDS_BETWEEN_LINES = 5;

    private final JavaSparkContext context;
    private final SimulatedModel model;
    private final RunDirectory directory;
    private final Consumer<String> console;
    private final long startNanos = System.nanoTime();
    private Manifest manifest;

    SimulationRun(
            JavaSparkContext context,
            SimulatedModel model,
            RunDirectory directory,
            String id,
            Instant start,
            Consumer<String> console) {
        this.context = context;
        this.model = model;
        this.directory = directory;
        this.console = console;
        Configuration configuration = model.configuration();
        Map<String, Object> cluster = new LinkedHashMap<>();
        cluster.put("master", context.master());
        cluster.put("application_id", context.sc().applicationId());
        cluster.put("default_parallelism", context.defaultParallelism());
        this.manifest = new Manifest(
                id,
                configuration.value(Keys.NAME),
                RunStatus.RUNNING,
                null,
                start,
                List.of(),
                null,
                model.rules().agents(),
                model.rules().loss().dimension(),
                0L,
                configuration.value(Keys.SEED),
                Versions.commit(),
                Versions.components(),
                cluster,
                Map.of(),
                configuration.sha256(),
                configuration.asMap());
    }

    ExitCode run(Interruption interruption) throws IOException {
        directory.write(manifest);
        List<String> warnings = model.configuration().warnings();
        if (!warnings.isEmpty()) {
            directory.write(
                    WarningsFile.NAME,
                    out -> out.write((String.join("\n", warnings) + "\n").getBytes(StandardCharsets.UTF_8)));
        }
        console.accept(model.sentence());
        console.accept("Run directory " + directory.path());
        try {
            List<SimulationResult> results = simulate(interruption);
            if (results.isEmpty()) {
                end(RunStatus.INTERRUPTED, null, results, List.of());
                return ExitCode.INTERRUPTED;
            }
            SimulationTables tables = new SimulationTables(directory, model, results);
            tables.write();
            Optional<String> divergence = divergence(results);
            end(
                    divergence.isPresent() ? RunStatus.DIVERGED : RunStatus.DONE,
                    divergence.orElse(null),
                    results,
                    tables.ends());
            return divergence.isPresent() ? ExitCode.DIVERGED : ExitCode.DONE;
        } catch (IOException | RuntimeException e) {
            directory.write(manifest.ended(RunStatus.FAILED, Instant.now(), e.toString()));
            throw e;
        }
    }

    /** All results in order, or none when interrupted. */
    private List<SimulationResult> simulate(Interruption interruption) {
        context.setJobGroup(manifest.runId(), "quorum " + manifest.name() + " · " + model.sentence(), true);
        JavaFutureAction<List<List<SimulationResult>>> job =
                SparkSimulations.begin(context, model.rules(), model.noise(), model.simulations());
        double lastLine = 0;
        while (true) {
            try {
                List<SimulationResult> results = job.get(POLL_MILLIS, TimeUnit.MILLISECONDS).stream()
                        .flatMap(List::stream)
                        .toList();
                double seconds = seconds();
                print("%,d updates in %.2f s, %,.0f a second", model.updates(), seconds, model.updates() / seconds);
                return results;
            } catch (TimeoutException e) {
                if (interruption.requested()) {
                    job.cancel(true);
                    return List.of();
                }
                if (seconds() - lastLine > SECONDS_BETWEEN_LINES) {
                    lastLine = seconds();
                    showProgress(job.jobIds());
                }
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    private void showProgress(List<Integer> jobs) {
        for (int job : jobs) {
            SparkJobInfo begun = context.statusTracker().getJobInfo(job);
            for (int stage : begun == null ? new int[0] : begun.stageIds()) {
                SparkStageInfo info = context.statusTracker().getStageInfo(stage);
                if (info != null) {
                    print(
                            "%d of %d parts done after %s",
                            info.numCompletedTasks(), info.numTasks(), Progress.duration(seconds()));
                }
            }
        }
    }

    private Optional<String> divergence(List<SimulationResult> results) {
        for (SimulationResult result : results) {
            int measurement = result.firstNonFinite();
            if (measurement >= 0) {
                return Optional.of(String.format(
                        Locale.ROOT,
                        "Diverged: gain %s, simulation %d, step %d: loss is %s, spread is %s",
                        result.simulation().gain(),
                        result.simulation().index(),
                        model.rules().measuredStep(measurement),
                        result.losses()[measurement],
                        result.spreads()[measurement]));
            }
        }
        return Optional.empty();
    }

    private void end(RunStatus status, @Nullable String failure, List<SimulationResult> results, List<Row> ends)
            throws IOException {
        directory.write(summary(status, results, ends));
        manifest = manifest.ended(status, Instant.now(), failure);
        directory.write(manifest);
        console.accept(status.name().toLowerCase(Locale.ROOT) + (failure == null ? "" : ". " + failure));
        if (!results.isEmpty()) {
            EndedRuns.tell(directory);
            printResults(ends);
            NextSteps.of(directory.files()).report().ifPresent(report -> console.accept("Report: " + report));
        }
    }

    private void printResults(List<Row> ends) {
        print("%10s %12s %12s %12s %9s", "gain", "final loss", "deviation", "spread", "diverged");
        for (Row end : ends) {
            print(
                    "%10s %12s %12s %12s %7.0f %%",
                    end.number(CurvesTable.GAIN),
                    figure(end, CurvesTable.LOSS),
                    figure(end, CurvesTable.LOSS_DEVIATION),
                    figure(end, CurvesTable.SPREAD),
                    100 * end.number(CurvesTable.DIVERGED_SHARE));
        }
    }

    private static String figure(Row row, Column column) {
        return Double.isFinite(row.number(column)) ? String.format(Locale.ROOT, "%.4g", row.number(column)) : "-";
    }

    private void print(String format, Object... values) {
        console.accept(String.format(Locale.ROOT, format, values));
    }

    /** Its loss is that of the best gain. */
    private Summary summary(RunStatus status, List<SimulationResult> results, List<Row> ends) {
        Double loss = ends.stream()
                .map(end -> end.number(CurvesTable.LOSS))
                .filter(Double::isFinite)
                .min(Double::compare)
                .orElse(null);
        Double spread =
                results.stream().mapToDouble(result -> result.spreads()[result.spreads().length - 1]).average().stream()
                        .boxed()
                        .findFirst()
                        .orElse(null);
        return new Summary(
                status,
                model.configuration().value(Keys.ALGORITHM).label(),
                model.rules().agents(),
                results.isEmpty() ? 0 : model.rules().steps(),
                results.isEmpty() ? 0 : model.rules().steps(),
                null,
                loss,
                null,
                null,
                null,
                null,
                spread,
                null,
                null,
                null,
                seconds(),
                results.isEmpty() ? null : QuorumHash.sha256(quorums(results)),
                null,
                null,
                null,
                null,
                null,
                Map.of());
    }

    /** The quorum variables of all simulations, one after another. */
    private static float[] quorums(List<SimulationResult> results) {
        int dimension = results.get(0).quorum().length;
        float[] all = new float[results.size() * dimension];
        for (int i = 0; i < results.size(); i++) {
            System.arraycopy(results.get(i).quorum(), 0, all, i * dimension, dimension);
        }
        return all;
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) * 1e-9;
    }
}
