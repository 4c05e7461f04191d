package org.quorumsgd.report;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.CurvesTable;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.MetricsTable;
import org.quorumsgd.run.Resumption;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TimeParts;

/**
 * What a comparison keeps of a run's files. It is small, because a batch may have thousands of runs.
 *
 * @param spans when it was training, if it has ended
 * @param loss the settings that define its loss
 * @param code the function and the arguments of a PyTorch model, which may define its loss too
 * @param stated the metric by which it selects its model, unless that is the loss
 * @param values the figures of its delivered model by their keys, or the newest ones if it has none
 * @param hasModel false for an analytic problem, which has nothing to score with
 * @param ends the last row of each gain's curve in a simulation; empty in a training
 */
public record RunResult(
        Directory directory,
        String status,
        @Nullable String failure,
        long seed,
        Instant start,
        @Nullable Instant end,
        List<Span> spans,
        RunData data,
        List<String> loss,
        String code,
        Optional<RankingMetric> stated,
        Map<String, Double> values,
        List<String> warnings,
        Optional<GateVerdict> gate,
        boolean hasModel,
        List<Row> ends) {
    /** The key of the wall time of a run that has ended. */
    static final String SECONDS = "seconds";

    static final String DELIVERED_EPOCH = "delivered_epoch";

    private static final List<Key<?>> OF_THE_LOSS = List.of(
            Keys.MODEL_LOSS,
            Keys.MODEL_QUANTILES,
            Keys.MODEL_TWEEDIE_POWER,
            Keys.MODEL_LABEL_SMOOTHING,
            Keys.DATA_CLASS_WEIGHTS);

    /** @throws InvalidInputException if a file is missing or broken */
    public static RunResult read(Directory run) {
        return RunFiles.readAll(List.of(run), RunResult::read).get(0);
    }

    public static RunResult read(RunFiles files, RunFacts facts) {
        Manifest manifest = facts.manifest();
        Map<String, String> settings = facts.configuration();
        Map<Double, Row> ends = new LinkedHashMap<>();
        files.forEach(CurvesTable.SCHEMA, row -> ends.put(row.number(CurvesTable.GAIN), row));
        String problem = settings.get(Keys.PROBLEM.name());
        boolean simulates = !ends.isEmpty() || ProblemName.SIMULATION.label().equals(problem);
        Map<String, Double> values = values(files, facts.summary());
        ends.values().stream()
                .map(end -> end.number(CurvesTable.LOSS))
                .filter(Double::isFinite)
                .forEach(loss -> values.merge(RoundsTable.TRAIN_LOSS.name(), loss, Math::min));
        return new RunResult(
                facts.directory(),
                facts.status(),
                facts.failure(),
                manifest.seed(),
                manifest.start(),
                manifest.end(),
                spans(manifest, facts.summary()),
                RunData.of(manifest),
                OF_THE_LOSS.stream()
                        .map(key -> settings.getOrDefault(key.name(), ""))
                        .toList(),
                settings.get(Keys.MODEL_PYTHON.name()) + " " + settings.get(Keys.PYTHON_ARGUMENTS.name()),
                simulates
                        ? Optional.of(RankingMetric.OF_SIMULATIONS)
                        : RankingMetric.statedIn(manifest.configuration()),
                values,
                Objects.requireNonNullElse(files.orProblem(() -> WarningsFile.read(facts.directory())), List.of()),
                facts.gate(),
                !simulates && !ProblemName.QUADRATIC.label().equals(problem),
                List.copyOf(ends.values()));
    }

    /** A stretch of time. */
    public record Span(Instant from, Instant to) {}

    /** A run may wait between its parts, and after them for its batch's verdict. Its earlier parts count as one, without their starts. */
    private static List<Span> spans(Manifest manifest, @Nullable Summary summary) {
        Instant end = manifest.end();
        TimeParts time = summary == null ? null : summary.time();
        if (end == null || time == null) {
            return end == null ? List.of() : List.of(new Span(manifest.start(), end));
        }
        Instant last =
                manifest.resumptions().stream().map(Resumption::at).reduce(manifest.start(), (earlier, later) -> later);
        return List.of(
                span(manifest.start(), Objects.requireNonNullElse(time.earlier(), 0.0)), span(last, time.total()));
    }

    private static Span span(Instant from, double seconds) {
        return new Span(from, from.plusMillis((long) (1e3 * seconds)));
    }

    private static Map<String, Double> values(RunFiles files, @Nullable Summary summary) {
        Map<String, Double> values = new HashMap<>();
        files.forEach(
                RoundsTable.SCHEMA,
                row -> RunCurves.COMPARED.stream()
                        .filter(row::isMeasured)
                        .forEach(column -> values.put(column.name(), row.number(column))));
        if (summary == null) {
            return values;
        }
        Map<String, @Nullable Object> summarized = summary.forPage();
        for (Column column : RunCurves.COMPARED) {
            if (summarized.get(column.name()) instanceof Double value) {
                values.put(column.name(), value);
            }
        }
        values.put(SECONDS, summary.seconds());
        if (summary.delivered() != null && summary.delivered().best()) {
            values.put(DELIVERED_EPOCH, summary.delivered().epoch());
        }
        summary.validationMeasures().forEach((key, value) -> values.putIfAbsent("validation_" + key, value));
        summary.testMeasures().forEach((key, value) -> values.putIfAbsent("test_" + key, value));
        long delivered = summary.delivered() == null
                ? summary.rounds()
                : summary.delivered().round();
        files.forEach(MetricsTable.SCHEMA, row -> {
            if (row.whole(MetricsTable.ROUND) == delivered && row.isMeasured(MetricsTable.NAME)) {
                values.putIfAbsent(row.text(MetricsTable.NAME), row.number(MetricsTable.VALUE));
            }
        });
        return values;
    }

    /** Returns the figure by which it would be ranked among runs like it, such as {@code validation loss 0.513}. */
    public Optional<String> figure() {
        return Stream.concat(
                        stated.stream(),
                        Stream.of(RoundsTable.VALIDATION_LOSS, RoundsTable.TEST_ERROR, RoundsTable.TEST_LOSS)
                                .map(RankingMetric::of))
                .filter(metric -> values.containsKey(metric.key()))
                .findFirst()
                .map(metric -> metric.name() + " " + Digits.of(value(metric.key()), 4));
    }

    /** Returns NaN if the run has not measured it. */
    public double value(String key) {
        return values.getOrDefault(key, Double.NaN);
    }
}
