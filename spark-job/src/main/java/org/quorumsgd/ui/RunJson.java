package org.quorumsgd.ui;

import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.report.PageJson;
import org.quorumsgd.report.WayOn;
import org.quorumsgd.report.page.Alarm;
import org.quorumsgd.report.page.KeptRounds;
import org.quorumsgd.report.page.LayerSeries;
import org.quorumsgd.report.page.OwnSeries;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.Json;

/**
 * What the pages read. Numbers of rounds have six digits, and are null where they are not measured or not finite; series are
 * columns of equal length, and a measure that no round has is left out.
 */
final class RunJson {
    /** Columns of the strip that shows every agent: more than a phone has pixels for. */
    private static final int STRIP_CAPACITY = 100;

    private static final int TABLE_ROUNDS = 25;
    private static final MathContext THREE_DIGITS = new MathContext(3);
    private static final MathContext SIX_DIGITS = new MathContext(6);

    private RunJson() {}

    static void writeRuns(Writer out, List<RunRow> runs, Optional<String> batch) throws IOException {
        Json.PLAIN.writeValue(
                out, Map.of("runs", runs.stream().map(RunJson::head).toList(), "batch", batch.orElse("")));
    }

    /** @param rows the kept rounds of the part that is looked at */
    static void writeRun(Writer out, RunRow run, RunReader reader, List<RoundRow> rows, int points) throws IOException {
        Map<String, Object> json = head(run);
        Optional<ResultRow> result = reader.result(run);
        json.put("configuration", run.configuration());
        // A run that only pauses writes no report.
        boolean pauses =
                run.isPaused() && reader.batch().filter(batch -> !batch.ended()).isPresent();
        json.put("pauses", pauses);
        json.put("report", pauses ? "" : run.origin().report());
        WayOn.of(run.status(), run.outerId(), reader.batch().isPresent()).ifPresent(text -> json.put("wayOn", text));
        json.put("warnings", reader.warnings(run));
        result.flatMap(ResultRow::readSummary).ifPresent(summary -> json.put("summary", summary.forPage()));
        result.flatMap(ResultRow::readEvaluation).ifPresent(report -> json.put("evaluation", report.forPage()));
        List<RoundRow> shown = KeptRounds.thin(rows, Measures.ALL.size(), points);
        OwnSeries own = new OwnSeries();
        shown.forEach(row -> row.own().forEach((name, value) -> own.add(row.round(), name, value)));
        json.put("series", series(shown));
        json.put("own", own.json());
        json.put("table", series(rows.subList(Math.max(0, rows.size() - TABLE_ROUNDS), rows.size())));
        json.put("perAgent", agents(run, rows));
        LayerSeries layers = new LayerSeries();
        KeptRounds.thin(rows, 0, STRIP_CAPACITY).forEach(row -> layers.add(row.round(), row.layers()));
        json.put("perLayer", layers.json());
        Json.PLAIN.writeValue(out, json);
    }

    private static Map<String, Object> head(RunRow run) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", run.runId());
        json.put("name", run.name());
        json.put("algorithm", run.algorithm());
        json.put("agents", run.agents());
        json.put("parameters", run.parameters());
        json.put("rounds", run.rounds());
        json.put("status", run.status());
        json.put("failure", run.failure());
        json.put("startMillis", run.startMillis());
        json.put("endMillis", run.endMillis());
        json.put("resumptions", run.origin().resumptions());
        json.put("logged", run.logged());
        if (run.spreadBound() > 0 && Double.isFinite(run.spreadBound())) {
            json.put("spreadBound", run.spreadBound());
        }
        json.put("alarms", run.alarms().stream().map(Alarm::json).toList());
        Map<String, @Nullable Number> latest = new LinkedHashMap<>();
        for (Column measure : Measures.ALL) {
            double value = run.latest(measure);
            if (!Double.isNaN(value)) {
                // As in a report, so that both round alike.
                latest.put(measure.name(), Measures.isWhole(measure) ? number(measure, value) : PageJson.number(value));
            }
        }
        json.put("latest", latest);
        return json;
    }

    private static Map<String, Object> series(List<RoundRow> rows) {
        Map<String, Object> json = new LinkedHashMap<>();
        for (Column measure : Measures.ALL) {
            if (rows.stream().anyMatch(row -> !Double.isNaN(row.value(measure)))) {
                json.put(
                        measure.name(),
                        rows.stream()
                                .map(row -> number(measure, row.value(measure)))
                                .toList());
            }
        }
        json.put("job", rows.stream().map(RoundRow::job).toList());
        json.put("slowest_agent", rows.stream().map(RoundRow::slowestAgent).toList());
        return json;
    }

    /**
     * Per agent its distance to the centre, its loss, its learning rate where they are not the same for all, and the staleness of its last
     * commit where it goes in its own time; where it is; and in what share of the rounds it was the slowest.
     */
    private static Map<String, Object> agents(RunRow run, List<RoundRow> rows) {
        // Where a mean is extreme says nothing of the agents.
        List<RoundRow> strip = KeptRounds.thin(rows, 0, STRIP_CAPACITY);
        int agents = rows.stream().mapToInt(row -> row.distances().length).max().orElse(0);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("round", strip.stream().map(RoundRow::round).toList());
        json.put("distance", each(agents, strip, RoundRow::distances));
        json.put("loss", each(agents, strip, RoundRow::losses));
        if (strip.stream().anyMatch(row -> differ(row.learningRates()))) {
            json.put("learningRate", each(agents, strip, RoundRow::learningRates));
        }
        if (strip.stream().anyMatch(row -> row.stalenesses().length > 0)) {
            json.put("staleness", each(agents, strip, RoundRow::stalenesses));
        }
        json.put("host", run.hosts());
        int[] slowest = new int[agents];
        rows.stream()
                .mapToInt(RoundRow::slowestAgent)
                .filter(agent -> agent >= 0)
                .forEach(agent -> slowest[agent]++);
        json.put(
                "slowestShare",
                IntStream.of(slowest)
                        .mapToObj(count -> (float) count / rows.size())
                        .toList());
        return json;
    }

    private static List<List<@Nullable Number>> each(
            int agents, List<RoundRow> strip, Function<RoundRow, float[]> values) {
        return IntStream.range(0, agents)
                .mapToObj(agent -> strip.stream()
                        .map(values)
                        .map(each -> shortened(agent < each.length ? each[agent] : Float.NaN, THREE_DIGITS))
                        .toList())
                .toList();
    }

    private static boolean differ(float[] values) {
        for (float value : values) {
            if (value != values[0]) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Number number(Column measure, double value) {
        return Measures.isWhole(measure) && Double.isFinite(value)
                ? (Number) (long) value
                : shortened(value, SIX_DIGITS);
    }

    private static @Nullable Number shortened(double value, MathContext digits) {
        return Double.isFinite(value) ? new BigDecimal(value, digits).stripTrailingZeros() : null;
    }
}
