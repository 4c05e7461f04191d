package org.quorumsgd.score;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Column.Status;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.score.ScoreDestination.Existing;

/**
 * How scored rows differ from the training rows, and how the model did on those with a label.
 *
 * <p>This class holds the thresholds for unseen categories. The others are in {@link ValueWarnings}, {@link FarValues}
 * and {@link PredictionWarnings}.
 */
public final class DataReport {
    private static final int FORMAT = 1;
    private static final int SHOWN_COLUMNS = 10;
    private static final int SHOWN_LABELS = 5;
    private static final int SHOWN_WARNINGS = 5;
    private static final String NO_ROWS = "there are no rows to score";

    /**
     * A column gets a warning if more than this share of its values are unseen, beyond the share that was rare in
     * training or unseen in the held-out rows. Ids that were mostly new in the held-out rows get none.
     */
    private static final double MOSTLY = 0.5;

    /** {@code --max-unseen} counts such ids if they are important and their unseen share has risen by so much. */
    private static final double FEW = 0.1;

    private final Tally tally;
    private final List<Shares> columns = new ArrayList<>();
    private final List<String> valueWarnings = new ArrayList<>();
    private final List<String> defects = new ArrayList<>();
    private final Optional<RunRows.Label> label;
    private final Optional<Task> task;

    /**
     * The shares of all rows, from 0 to 1; NaN where one does not apply to the column or the run has not saved its range.
     *
     * @param unseenOfPresent the share of unseen categories among the values that are not missing
     * @param novel the same beyond what is usual in the training and held-out rows; 0 for a column that is exempt, or whose values were mostly new there too
     * @param mayBeNew whether only {@code --max-unseen} counts, because after a random split some held-out ids are known that never return
     */
    private record Shares(
            String name,
            double missing,
            double unseen,
            double outOfRange,
            double unseenOfPresent,
            double novel,
            boolean mayBeNew) {
        boolean isMostlyUnseen() {
            return novel > MOSTLY && !mayBeNew;
        }

        double largest() {
            return DoubleStream.of(missing, unseen, outOfRange)
                    .filter(Double::isFinite)
                    .max()
                    .orElse(0);
        }
    }

    /** Of a PyTorch model, only the rows, their gaps and the errors are known. */
    DataReport(Tally tally, Scorer scorer, Optional<RunRows.Label> label, TrainingValues training) {
        Optional<TrainedModel> model = scorer.network();
        ValueWarnings values = new ValueWarnings(tally, training);
        this.task = model.map(TrainedModel::task);
        this.tally = tally;
        this.label = label;
        if (model.isPresent() && model.get().input() instanceof ModelInput.Columns table) {
            RecordLayout layout = table.preparation().layout();
            for (Column column : table.preparation().columns()) {
                columns.add(shares(columns.size(), column, layout.categories(columns.size()), training));
            }
            valueWarnings.addAll(values.of(table.preparation()));
            defects.addAll(values.lost(table.preparation()));
        } else {
            defects.addAll(values.lost(scorer.inputs()));
            valueWarnings.addAll(defects);
        }
        PredictionWarnings predictions = new PredictionWarnings(
                tally.predictions,
                training.heldOut().predictions(),
                task.map(Task::classes).orElse(List.of()));
        // A column that has a warning is the cause.
        if (!training.exempt().contains(TrainingValues.PREDICTION)
                && valueWarnings.isEmpty()
                && columns.stream().noneMatch(Shares::isMostlyUnseen)) {
            predictions.unusual().ifPresent(valueWarnings::add);
        }
        predictions.notNumbers().ifPresent(valueWarnings::add);
        predictions.notNumbers().ifPresent(defects::add);
        predictions.missing(tally.rows).ifPresent(defects::add);
        if (valueWarnings.isEmpty()) {
            predictions.missing(tally.rows).ifPresent(valueWarnings::add);
        }
    }

    private Shares shares(int index, Column column, Optional<Column> categories, TrainingValues training) {
        double heldOut =
                training.heldOut(column).map(HeldOutProfile.Values::unseen).orElse(0.0);
        double usual = Math.max(categories.orElse(column).pooledShare(), heldOut);
        double rows = Math.max(1, tally.rows);
        long missing = tally.count(index, Status.MISSING);
        long unseen = tally.count(index, Status.UNSEEN);
        double ofPresent = (double) unseen / Math.max(1, tally.rows - missing);
        // The few ids that return may matter, and be lost.
        boolean isAlwaysNew = heldOut > MOSTLY
                && !(training.heldOut(column).orElseThrow().important()
                        && ofPresent > heldOut + FEW + ValueWarnings.margin(tally.rows));
        return new Shares(
                column.name(),
                missing / rows,
                categories.isPresent() ? unseen / rows : Double.NaN,
                column.minimum().length > 0 ? tally.count(index, Status.OUT_OF_RANGE) / rows : Double.NaN,
                ofPresent,
                isAlwaysNew || training.exempt().contains(column.name()) ? 0 : (ofPresent - usual) / (1 - usual),
                heldOut > MOSTLY);
    }

    private List<Metric> metrics() {
        EvaluationSums sums = tally.sums;
        return Stream.concat(
                        Stream.of(Metric.error("error", sums.errorRate())),
                        task.stream()
                                .flatMap(known -> Stream.concat(
                                        Stream.of(Metric.error("loss", sums.meanLoss())),
                                        known.metrics(sums).stream())))
                .filter(metric -> sums.count() > 0
                        && (Double.isFinite(metric.value()) || metric.name().equals("loss")))
                .toList();
    }

    /**
     * Rejects the rows if a column has too many unseen categories.
     *
     * @param limit the largest share of a column's values that may be unseen, from 0 to 1
     */
    public void requireUnseenAtMost(double limit) {
        Problems problems = new Problems();
        for (Shares column : columns) {
            if (column.novel > limit) {
                problems.invalid(
                        "column " + column.name,
                        percent(column.unseenOfPresent) + " of its values were not seen in training",
                        "at most " + percent(limit) + " by --max-unseen");
            }
        }
        problems.throwIfAny();
    }

    /** Rejects the rows, in one line, if there is any warning about them. */
    public void requireNoWarnings() {
        reject(warnings(), "no warnings by --fail-on-warnings; no rows were written");
    }

    /** Does the same if they would spoil existing rows: they are none, an important column has lost its values, or predictions are missing. */
    void requireFitFor(Existing change) {
        reject(
                tally.rows == 0 && change == Existing.OVERWRITE ? List.of(NO_ROWS) : defects,
                "usable scores, or --accept-broken-data; the existing rows are unchanged");
    }

    private static void reject(List<String> reasons, String expected) {
        if (!reasons.isEmpty()) {
            int shown = Math.min(SHOWN_WARNINGS, reasons.size());
            throw InvalidInputException.of(
                    PlainLine.of("Invalid data: " + String.join(". Also, ", reasons.subList(0, shown))
                            + (shown < reasons.size() ? ". --report lists " + (reasons.size() - shown) + " more" : "")
                            + " (expected " + expected + ")"));
        }
    }

    /** Returns the report for the terminal. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (tally.sums.count() > 0) {
            lines.add(format("%,d rows with a label", tally.sums.count())
                    + weight().map(name -> ", weighted by " + name).orElse(""));
            metrics().forEach(metric -> lines.add(format("  %-18s %.4f", metric.name(), metric.value())));
        }
        List<Shares> differing = columns.stream()
                .filter(column -> column.largest() > 0)
                .sorted(Comparator.comparingDouble(Shares::largest).reversed())
                .toList();
        lines.add(format("%,d rows scored", tally.rows)
                + (differing.isEmpty() && !columns.isEmpty() ? "; no missing, unseen or out-of-range values" : ""));
        if (!differing.isEmpty()) {
            List<Shares> shown = differing.subList(0, Math.min(SHOWN_COLUMNS, differing.size()));
            int width = shown.stream().mapToInt(column -> column.name.length()).reduce(16, Math::max);
            String row = "  %-" + width + "s %8s %8s %13s";
            lines.add(format(row, "column", "missing", "unseen", "out of range"));
            for (Shares column : shown) {
                lines.add(format(
                        row, column.name, percent(column.missing), percent(column.unseen), percent(column.outOfRange)));
            }
            if (differing.size() > shown.size()) {
                lines.add(format("  and %,d more in the JSON report", differing.size() - shown.size()));
            }
            if (columns.size() > differing.size()) {
                lines.add("  The other columns have no such values.");
            }
        }
        warnings().forEach(warning -> lines.add(Notice.warning(warning).toString()));
        return lines.stream().map(PlainLine::of).toList();
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (Shares column : columns) {
            if (column.isMostlyUnseen()) {
                warnings.add(percent(column.unseenOfPresent) + " of the values in column " + column.name
                        + " were not seen in training; check their spelling and type");
            }
        }
        warnings.addAll(valueWarnings);
        if (tally.rows == 0) {
            warnings.add(NO_ROWS);
        }
        if (tally.rowsWithUnseenLabel > 0) {
            List<String> names =
                    tally.unseenLabels.keySet().stream().limit(SHOWN_LABELS).toList();
            warnings.add(format(
                    "%,d of %,d rows have a label in column %s that %s (%s%s); the metrics leave them out",
                    tally.rowsWithUnseenLabel,
                    tally.rows,
                    label.orElseThrow().name(),
                    task.map(Task::unreadable).orElse("is no class of the model"),
                    String.join(", ", names),
                    names.size() < tally.unseenLabels.size() ? ", ..." : ""));
        }
        if (tally.rowsWithoutWeight > 0) {
            warnings.add(format(
                    "%,d rows have no weight of at least 0 in column %s; the metrics leave them out",
                    tally.rowsWithoutWeight, weightColumn()));
        }
        if (tally.sums.count() > 0 && !weightColumn().isEmpty() && weight().isEmpty()) {
            warnings.add("the rows have no column " + weightColumn()
                    + ", so the metrics are not weighted as those of training were");
        }
        return warnings;
    }

    /** Returns the name of the weight column, if the rows have it. */
    private Optional<String> weight() {
        return label.flatMap(RunRows.Label::weight).map(column -> weightColumn());
    }

    private String weightColumn() {
        return task.map(Task::weightColumn).orElse("");
    }

    /** Returns the whole report as JSON. */
    public String toJson() {
        ObjectNode report =
                JsonNodeFactory.instance.objectNode().put("format", FORMAT).put("rows", tally.rows);
        ArrayNode all = report.putArray("columns");
        for (Shares column : columns) {
            ObjectNode node = all.addObject().put("name", column.name);
            put(node, "missing", column.missing);
            put(node, "unseen", column.unseen);
            put(node, "out_of_range", column.outOfRange);
        }
        if (label.isPresent()) {
            ObjectNode node = report.putObject("label")
                    .put("name", label.get().name())
                    .put("evaluated_rows", tally.sums.count())
                    .put("missing_rows", tally.rows - tally.sums.count() - tally.rowsWithUnseenLabel)
                    .put("unseen_rows", tally.rowsWithUnseenLabel);
            ObjectNode values = node.putObject("unseen_values");
            tally.unseenLabels.forEach(values::put);
        }
        ObjectNode metrics = report.putObject("metrics");
        Metric.byKey(metrics()).forEach(metrics::put);
        warnings().forEach(report.putArray("warnings")::add);
        return report.toPrettyString() + "\n";
    }

    private static void put(ObjectNode node, String key, double value) {
        if (Double.isFinite(value)) {
            node.put(key, value);
        }
    }

    static String percent(double share) {
        if (Double.isNaN(share)) {
            return "-";
        }
        return share > 0 && share < 0.001 ? "<0.1%" : format("%.1f%%", 100 * share);
    }

    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
