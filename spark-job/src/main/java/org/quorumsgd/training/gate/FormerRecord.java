package org.quorumsgd.training.gate;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.SplitRule;

/** Makes the record of a night from format 1 of {@code gate.json}, or without that file. The model's error comes from its evaluation. */
final class FormerRecord {
    private static final Pattern NEW_ROWS = Pattern.compile("new rows: (rise|fall) of (.*)");

    private FormerRecord() {}

    /**
     * @param first the run whose model was evaluated
     * @param json the file, or a missing node
     */
    static NightRecord of(SavedRun first, JsonNode json, Optional<EvaluationReport> evaluation) throws IOException {
        JsonNode table = json.path("table");
        Preprocessing preprocessing = first.preparation();
        if (preprocessing == null) {
            return NightRecord.ofSize(table.path("rows").asLong());
        }
        SplitRule rule = first.split().orElseThrow();
        long rows = table.path("rows")
                .asLong(evaluation
                        .map(report -> estimatedRows(rule, report.examples()))
                        .orElse(0L));
        Profile profile = table.isMissingNode() ? Profile.EMPTY : profile(first, table, rows);
        Map<String, Fit> fits =
                evaluation.map(report -> fits(preprocessing, report)).orElse(Map.of());
        String time = rule.by() == SplitBy.TIME ? rule.columns().get(0) : "";
        List<Period> periods = new ArrayList<>();
        double end = Math.nextUp(
                table.isMissingNode()
                        ? first.seenRows().last()
                        : table.path("newest").asDouble());
        if (!time.isEmpty() && Double.isFinite(end)) {
            if (profile.column(time).filter(column -> column.present() == rows).isPresent()) {
                periods.add(new Period(table.path("oldest").asDouble(), end, profile, Map.of()));
            }
            if (rule.testStart() < end) {
                periods.add(new Period(rule.testStart(), end, Profile.EMPTY, fits));
            }
        }
        return new NightRecord(
                NightRecord.FORMAT,
                rows,
                periods.isEmpty() ? "" : time,
                profile,
                periods,
                fits,
                new TreeSet<>(preprocessing.classes()),
                Fingerprints.NONE,
                accepted(json.path("failed")));
    }

    /** Format 1 measures the sizes of accepted changes in another way, so they excuse any size. */
    static List<Change> accepted(JsonNode failed) {
        List<Change> changes = new ArrayList<>();
        for (JsonNode failure : failed) {
            Matcher check = NEW_ROWS.matcher(failure.path("check").asText());
            if (check.matches()) {
                (check.group(1).equals("rise")
                                ? Stream.of(Change.Kind.RISE)
                                : Stream.of(Change.Kind.FALL, Change.Kind.CONSTANT))
                        .forEach(kind ->
                                changes.add(new Change(check.group(2), kind, Double.POSITIVE_INFINITY, true, "")));
            }
        }
        return changes;
    }

    /** Returns 0 if the number is unknown: only many rows that are drawn one by one come close to the requested fraction. */
    static long estimatedRows(SplitRule rule, long testRows) {
        return rule.by() == SplitBy.RANDOM && rule.testFraction() > 0 && testRows >= 100
                ? Math.round(testRows / rule.testFraction())
                : 0;
    }

    /** Format 1 has no repeats, and counts all rows as repeats so that none are new. */
    private static Profile profile(SavedRun first, JsonNode table, long rows) {
        Map<String, ColumnProfile> columns = new LinkedHashMap<>();
        for (JsonNode column : table.path("columns")) {
            String name = column.path("name").asText();
            long present = Math.round(rows * (1 - column.path("missing").asDouble()));
            double mean = column.path("mean").asDouble();
            first.reading()
                    .flatMap(reading -> reading.of(name))
                    .ifPresent(reading -> columns.put(
                            name,
                            new ColumnProfile(
                                    reading.type(),
                                    present,
                                    Double.isFinite(mean)
                                                    && column.path("varies").asBoolean()
                                            ? new Moments(
                                                    present,
                                                    mean,
                                                    column.path("deviation").asDouble())
                                            : Moments.NONE,
                                    Moments.NONE,
                                    Map.of())));
        }
        return new Profile(rows, rows, columns);
    }

    /** An evaluation has no deviation of the errors. For exponentially distributed ones it equals their mean. */
    private static Map<String, Fit> fits(Preprocessing preprocessing, EvaluationReport report) {
        Map<String, Fit> fits = new TreeMap<>();
        List<String> labels = preprocessing.labelNames();
        for (String label : labels) {
            String name = (preprocessing.classes().isEmpty() ? Metric.MAE : Metric.LOG_LOSS)
                    + (labels.size() == 1 ? "" : " of " + label);
            report.metrics().stream()
                    .filter(metric -> metric.name().equals(name)
                            && preprocessing.task().weightColumn().isEmpty())
                    .forEach(metric -> fits.put(
                            label, new Fit(new Moments(report.examples(), metric.model(), metric.model()), Map.of())));
        }
        return fits;
    }
}
