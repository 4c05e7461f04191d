package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.migration.StoredFile;

/**
 * {@code evaluation.json}: how well the delivered model predicts held-out examples. Predicted numbers are in the label's own unit.
 *
 * @param version of this format
 * @param split {@code test}, or {@code validation} if the run has no test examples
 * @param examples the number of examples in that split
 * @param metrics the first decides whether the model {@link #beatsConstant}
 * @param classes the names of the classes; empty for regression
 * @param confusion the cells of the confusion matrix that are not 0, the largest first; with many classes only the largest
 * @param roc the ROC curve of the positive one of two classes, or of all classes pooled one against the rest; empty for regression
 * @param calibration bins with about equally many examples, by rising prediction
 * @param residuals the histogram of actual minus predicted numbers, whose outer bins hold all beyond them; empty for classification
 * @param importance the permutation importance of a table's columns, or null
 * @param overTime the loss in successive periods; null without a time column
 * @param positiveClass the positive one of two classes; if null, it is the second
 * @param effects partial dependence and the worst segments; null without importance or columns of single values, and in version 1
 */
public record EvaluationReport(
        int version,
        String split,
        long examples,
        List<Metric> metrics,
        List<String> classes,
        List<Cell> confusion,
        List<RocPoint> roc,
        List<CalibrationBin> calibration,
        List<ResidualBin> residuals,
        @JsonProperty @Nullable Importance importance,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        OverTime overTime,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        String positiveClass,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        ColumnEffects effects) {
    public static final String FILE = "evaluation.json";

    /** The format that this version writes. */
    public static final int VERSION = StoredFile.EVALUATION.newest();

    /** A gain over the baseline that is smaller than this share of it counts as none. */
    private static final double MARGIN = 1e-3;

    /**
     * A metric of the model beside that of a constant prediction.
     *
     * @param baseline the metric when the split's own class frequencies, or its mean, are predicted for every example
     */
    public record Metric(String name, double model, double baseline, boolean higherIsBetter) {}

    /** How many examples of one class were predicted as another; both are indices into {@code classes}. */
    public record Cell(int actual, int predicted, long count) {}

    /** The rates when every probability of at least the threshold counts as positive. */
    public record RocPoint(double threshold, double falsePositiveRate, double truePositiveRate) {}

    /**
     * Examples with similar predictions.
     *
     * @param predicted the mean predicted number, probability of the positive one of two classes, or probability of the most probable class
     * @param observed the mean actual number, or how often that class was the true one
     * @param deviation the standard deviation of the residuals for numbers; the standard error of the frequency for classes
     */
    public record CalibrationBin(long count, double predicted, double observed, double deviation) {}

    /** How many residuals lie in an interval. */
    public record ResidualBin(double from, double to, long count) {}

    /**
     * How much worse a metric gets when a column's values are shuffled among a sample of the examples (Breiman 2001, section 10).
     *
     * @param metric {@code log loss} or {@code RMSE}
     * @param examples the size of the sample
     * @param members how many of an ensemble's members, from the first on, made the predictions
     * @param columns the most important first
     */
    public record Importance(String metric, long examples, int members, List<ColumnImportance> columns) {}

    /** The increase of the metric for one column, with its standard error over the sampled examples. */
    public record ColumnImportance(String name, double increase, double standardError) {
        public boolean exceedsChance() {
            return increase > 2 * standardError;
        }
    }

    /**
     * The loss of the held-out examples over time.
     *
     * @param metric the name of what each period measures
     * @param periods those of the validation split and then those of the test split, each in the order of time
     */
    public record OverTime(TimeColumn column, String metric, List<Period> periods) {}

    /** The examples of a split from one time to another, both included, and their metric with its standard error. */
    public record Period(String split, double from, double to, long examples, double value, double standardError) {}

    public EvaluationReport {
        if (metrics.isEmpty()) {
            throw new IllegalArgumentException("no metrics");
        }
        metrics = List.copyOf(metrics);
        classes = List.copyOf(classes);
        confusion = List.copyOf(confusion);
        roc = List.copyOf(roc);
        calibration = List.copyOf(calibration);
        residuals = List.copyOf(residuals);
    }

    /** Returns the report with the loss over time. */
    public EvaluationReport with(OverTime loss) {
        return new EvaluationReport(
                version,
                split,
                examples,
                metrics,
                classes,
                confusion,
                roc,
                calibration,
                residuals,
                importance,
                loss,
                positiveClass,
                effects);
    }

    /** Returns the report with the effects of columns. */
    public EvaluationReport withEffects(ColumnEffects measured) {
        return new EvaluationReport(
                version,
                split,
                examples,
                metrics,
                classes,
                confusion,
                roc,
                calibration,
                residuals,
                importance,
                overTime,
                positiveClass,
                measured);
    }

    /** Returns whether the first metric is better than its baseline, or null if the examples all have the same label. */
    public @Nullable Boolean beatsConstant() {
        Metric first = metrics.get(0);
        if (first.baseline == (first.higherIsBetter ? 1 : 0)) {
            return null;
        }
        double gain = first.higherIsBetter ? first.model - first.baseline : first.baseline - first.model;
        return gain > MARGIN * first.baseline;
    }

    /** Returns the sentence for a model that is no better than a constant prediction. */
    public Optional<String> warning() {
        Metric first = metrics.get(0);
        return Boolean.FALSE.equals(beatsConstant())
                ? Optional.of(String.format(
                        Locale.ROOT,
                        "The model is no better than a constant prediction: its %s %s is %.5g, and that of the constant is %.5g.",
                        split,
                        first.name,
                        first.model,
                        first.baseline))
                : Optional.empty();
    }

    /** Returns what pages show: the properties of the file and the {@link #warning}. */
    public Map<String, @Nullable Object> forPage() {
        Map<String, @Nullable Object> page = new LinkedHashMap<>(Json.properties(this));
        page.put("warning", warning().orElse(null));
        return page;
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** @throws InvalidInputException if the file is damaged or of a later version */
    public static EvaluationReport fromJson(String file, byte[] json) {
        return Json.read(file, json, EvaluationReport.class, StoredFile.EVALUATION);
    }
}
