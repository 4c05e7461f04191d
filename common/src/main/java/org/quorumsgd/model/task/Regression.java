package org.quorumsgd.model.task;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.MetricSums;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;
import org.quorumsgd.model.metric.LabelSums;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.model.metric.NumberSums;

/**
 * The prediction of one or several numbers, or of their quantiles.
 *
 * <p>Quantiles are shifted and then sorted, so they never cross. Sorting cannot raise the pinball loss (Chernozhukov, Fern&aacute;ndez-Val and
 * Galichon 2010).
 *
 * @param ofLabel the loss of each label
 * @param shifts what calibration adds to each output of a quantile model, in the scaled unit; empty for none
 * @param subtractsOffset whether targets and outputs leave out the row's offset, which the caller passes to {@link #predict(float[], double)}
 */
public record Regression(
        NetworkLoss ofLabel, List<Label> labels, String weightColumn, List<Double> shifts, boolean subtractsOffset)
        implements Task {
    /**
     * A column of predictions.
     *
     * @param suffix follows {@code prediction} in its name
     * @param output which of an example's outputs it shows
     */
    public record Output(String suffix, int output) {}

    public Regression {
        labels = List.copyOf(labels);
        shifts = List.copyOf(shifts);
    }

    /** Returns the task without weights and without calibration. */
    public static Regression of(NetworkLoss ofLabel, List<Label> labels) {
        return new Regression(ofLabel, labels, "", List.of(), false);
    }

    public Regression withLabels(List<Label> scaled) {
        return new Regression(ofLabel, scaled, weightColumn, shifts, subtractsOffset);
    }

    public Regression withShifts(List<Double> calibration) {
        return new Regression(ofLabel, labels, weightColumn, calibration, subtractsOffset);
    }

    /** Returns the shifts in the unit of their labels, in which they suit a model with another scaling. */
    public List<Double> unscaledShifts() {
        return IntStream.range(0, shifts.size())
                .mapToObj(j -> shifts.get(j) * scaleOf(j))
                .toList();
    }

    /** Returns the task with shifts that are given in the unit of their labels. */
    public Regression withUnscaledShifts(List<Double> amounts) {
        return withShifts(IntStream.range(0, amounts.size())
                .mapToObj(j -> amounts.get(j) / scaleOf(j))
                .toList());
    }

    private double scaleOf(int output) {
        return labelOf(output).scale();
    }

    @Override
    public NetworkLoss loss() {
        return labels.size() == 1 ? ofLabel : new SeveralLabels(ofLabel, labels.size());
    }

    @Override
    public List<String> classes() {
        return List.of();
    }

    @Override
    public boolean isWeighted() {
        return !weightColumn.isEmpty();
    }

    @Override
    public String criterion() {
        return ofLabel.criterion();
    }

    /** Returns whether the criterion is the mean of the loss's own deviance, rather than RMSE or MAE. */
    public boolean hasDeviance() {
        return !criterion().equals(Metric.RMSE) && !criterion().equals(Metric.MAE);
    }

    /** Returns which of a label's outputs is its point prediction: the only one, or the quantile that is nearest to the median. */
    public int centralOutput() {
        List<Double> levels = ofLabel.quantiles();
        return IntStream.range(0, levels.size())
                .boxed()
                .min(Comparator.comparingDouble(j -> (float) Math.abs(levels.get(j) - 0.5)))
                .orElse(0);
    }

    /** Returns the columns of predictions. Several labels add their names to the suffix, and several quantiles their percent, as in {@code _q97_5}. */
    public List<Output> outputs() {
        List<Double> levels = ofLabel.quantiles();
        List<Output> outputs = new ArrayList<>();
        for (int label = 0; label < labels.size(); label++) {
            String suffix = labels.size() == 1 ? "" : "_" + labels.get(label).name();
            int first = label * ofLabel.outputs();
            outputs.add(new Output(suffix, first + centralOutput()));
            for (int j = 0; levels.size() > 1 && j < levels.size(); j++) {
                String percent = percent(BigDecimal.valueOf(levels.get(j)));
                outputs.add(new Output(suffix + "_q" + percent.replace('.', '_'), first + j));
            }
        }
        return outputs;
    }

    private static String percent(BigDecimal share) {
        return share.movePointRight(2).stripTrailingZeros().toPlainString();
    }

    /** Returns the outputs of a batch with its quantiles calibrated and sorted. The argument stays as it is. */
    private float[] shifted(float[] outputs) {
        if (ofLabel.quantiles().isEmpty()) {
            return outputs;
        }
        float[] adjusted = outputs.clone();
        for (int j = 0; j < adjusted.length && !shifts.isEmpty(); j++) {
            adjusted[j] += shifts.get(j % shifts.size()).floatValue();
        }
        for (int first = 0; first < adjusted.length; first += ofLabel.outputs()) {
            Arrays.sort(adjusted, first, first + ofLabel.outputs());
        }
        return adjusted;
    }

    /** Returns the outputs as they are compared with their targets: calibrated, sorted and raised to the labels' floors. The argument stays as it is. */
    public float[] adjusted(float[] outputs, Targets targets) {
        float[] adjusted = shifted(outputs).clone();
        for (int at = 0; at < targets.values().length; at++) {
            if (labels.get(at % labels.size()).nonNegative()) {
                float floor = scaledZero(targets, at);
                for (int j = at * ofLabel.outputs(); j < (at + 1) * ofLabel.outputs(); j++) {
                    adjusted[j] = Math.max(floor, adjusted[j]);
                }
            }
        }
        return adjusted;
    }

    /** Bases are rounded, so a target within their error counts as the label 0. Otherwise an interval that ends at 0 would miss it by chance. */
    private float scaledZero(Targets targets, int at) {
        float base = (float) targets.base(at / labels.size());
        float zero = (float) (labels.get(at % labels.size()).scaled(0) - base);
        float target = (float) targets.values()[at];
        return Math.abs(target - zero) <= Math.ulp(base) + Math.ulp(zero) ? target : zero;
    }

    /** Returns what the outputs of some examples without a base predict, in the unit of their labels and in the same order. */
    public double[] predict(float[] outputs) {
        return predict(outputs, 0);
    }

    /** Does the same for one example, whose base in the label's unit is added before the floor applies. A base of NaN gives NaN. */
    public double[] predict(float[] outputs, double base) {
        double[] predictions = unscaled(shifted(outputs));
        Arrays.setAll(predictions, j -> labelOf(j).floored(base + predictions[j]));
        return predictions;
    }

    private Label labelOf(int output) {
        return labels.get(output / ofLabel.outputs() % labels.size());
    }

    /** Returns {@link #adjusted} outputs in the unit of their labels, without their bases. */
    public double[] unscaled(float[] adjusted) {
        double[] predictions = new double[adjusted.length];
        Arrays.setAll(predictions, j -> labelOf(j).unscaled(ofLabel.link().prediction(adjusted[j])));
        return predictions;
    }

    /** Of each label, the point prediction is explained. */
    @Override
    public List<String> explainedNames() {
        return labels.stream()
                .map(label -> "prediction" + (labels.size() == 1 ? "" : "_" + label.name()))
                .toList();
    }

    @Override
    public double[] explained(float[] outputs, double base) {
        double[] all = predict(outputs, base);
        return all.length == labels.size()
                ? all
                : IntStream.range(0, labels.size())
                        .mapToDouble(label -> all[label * ofLabel.outputs() + centralOutput()])
                        .toArray();
    }

    @Override
    public Map<String, Double> values(float[] outputs, double base) {
        double[] all = predict(outputs, base);
        Map<String, Double> values = new LinkedHashMap<>();
        outputs().forEach(column -> values.put("prediction" + column.suffix(), all[column.output()]));
        return values;
    }

    @Override
    public String predicted(float[] outputs) {
        return explainedNames().get(0);
    }

    @Override
    public int[] directions() {
        return IntStream.range(0, loss().outputs()).map(output -> 1).toArray();
    }

    @Override
    public NumberSums emptySums() {
        return new NumberSums(labels.size());
    }

    @Override
    public EvaluationSums add(MetricSums sums, float[] outputs, Targets targets) {
        float[] adjusted = adjusted(outputs, targets);
        double[] predictions = unscaled(adjusted);
        float[] unused = new float[adjusted.length];
        int width = ofLabel.outputs();
        int central = centralOutput();
        double lossSum = 0;
        for (int at = 0; at < targets.values().length; at++) {
            int first = at * width;
            float target = (float) targets.values()[at];
            double weight = targets.weight(at / labels.size());
            float prediction = (float) ofLabel.link().prediction(adjusted[first + central]);
            LabelSums label = ((NumberSums) sums).labels().get(at % labels.size());
            boolean covered = adjusted[first] <= target && target <= adjusted[first + width - 1];
            double base = targets.base(at / labels.size());
            label.add(
                    base + prediction,
                    base + targets.values()[at],
                    deviance(predictions, targets, at),
                    covered,
                    weight);
            if (ofLabel.link() == Link.LOGIT) {
                label.ranking().add(prediction, target, weight);
            }
            lossSum += weight * ofLabel.of(adjusted, first, target, unused);
        }
        int examples = targets.values().length / labels.size();
        return new EvaluationSums(lossSum / labels.size(), -examples, examples);
    }

    /** Returns the {@link NetworkLoss#deviance} of one of the targets' values, given what {@link #unscaled} returns for them all. */
    public double deviance(double[] predictions, Targets targets, int at) {
        return ofLabel.deviance(
                Arrays.copyOfRange(predictions, at * ofLabel.outputs(), (at + 1) * ofLabel.outputs()),
                labels.get(at % labels.size()).unscaled(targets.values()[at]));
    }

    /** With several labels, the means over the labels come first, and then each label's own metrics. */
    @Override
    public List<Metric> unorderedMetrics(MetricSums sums) {
        List<List<Metric>> each = IntStream.range(0, labels.size())
                .mapToObj(label -> metrics(((NumberSums) sums).labels().get(label), labels.get(label)))
                .toList();
        List<Metric> all = new ArrayList<>();
        for (Metric metric : each.get(0)) {
            int place = all.size();
            double sum =
                    each.stream().mapToDouble(own -> own.get(place).value()).sum();
            all.add(new Metric(metric.name(), sum / labels.size(), metric.higherIsBetter()));
        }
        for (int label = 0; labels.size() > 1 && label < labels.size(); label++) {
            String of = " of " + labels.get(label).name();
            each.get(label).forEach(own -> all.add(new Metric(own.name() + of, own.value(), own.higherIsBetter())));
        }
        return all;
    }

    private List<Metric> metrics(LabelSums sums, Label label) {
        List<Metric> metrics = new ArrayList<>();
        if (hasDeviance()) {
            metrics.add(Metric.error(criterion(), sums.meanDeviance()));
        }
        List<Double> levels = ofLabel.quantiles();
        if (levels.size() > 1) {
            BigDecimal share =
                    BigDecimal.valueOf(levels.get(levels.size() - 1)).subtract(BigDecimal.valueOf(levels.get(0)));
            metrics.add(Metric.score(percent(share) + "% coverage", sums.coverage()));
        }
        if (ofLabel.link() == Link.LOGIT) {
            metrics.add(Metric.score(Metric.ROC_AUC, sums.ranking().areaUnderCurve()));
            metrics.add(Metric.score(Metric.AVERAGE_PRECISION, sums.ranking().averagePrecision()));
        }
        metrics.add(Metric.error(Metric.RMSE, label.scale() * sums.rootMeanSquare()));
        metrics.add(Metric.error(Metric.MAE, label.scale() * sums.meanAbsolute()));
        metrics.add(Metric.score("R²", 1 - sums.unexplained()));
        return metrics;
    }

    @Override
    public double read(RawLabels row, int label) {
        return row.number(label);
    }

    @Override
    public String unreadable() {
        return "is not a number";
    }

    @Override
    public double weightOf(double target) {
        return 1;
    }

    @Override
    public Task rescaled(IntFunction<Label> scaling) {
        return withLabels(IntStream.range(0, labels.size()).mapToObj(scaling).toList());
    }

    @Override
    public List<String> predictionColumns() {
        return outputs().stream().map(output -> "prediction" + output.suffix()).toList();
    }

    @Override
    public List<Double> levels() {
        return ofLabel.quantiles().isEmpty() ? List.of(0.5) : ofLabel.quantiles();
    }

    @Override
    public List<String> outputKeys(BiFunction<String, Double, String> ofNumber) {
        return labels.stream()
                .flatMap(label -> levels().stream().map(level -> ofNumber.apply(label.name(), level)))
                .toList();
    }

    @Override
    public Optional<String> chosenClass() {
        return Optional.empty();
    }

    @Override
    public Optional<Setting> calibrationSetting() {
        return Optional.of(Setting.of(Keys.SELECTION_QUANTILE_SHIFTS, unscaledShifts()));
    }

    @Override
    public Optional<Task> calibrated(Configuration configuration, Calibrator rows) {
        List<Double> given = configuration.value(Keys.SELECTION_QUANTILE_SHIFTS);
        if (!given.isEmpty()) {
            return Optional.of(withUnscaledShifts(given));
        }
        return ofLabel.quantiles().isEmpty() ? Optional.empty() : rows.quantiles(this);
    }

    @Override
    public Task uncalibrated(Configuration configuration) {
        return withShifts(List.of());
    }

    @Override
    public void write(ObjectNode root) {
        root.putPOJO("lossParameters", ofLabel.parameters());
        root.putPOJO("quantileShifts", shifts);
        root.put("subtractsOffset", subtractsOffset);
        ArrayNode further = root.putArray("furtherLabels");
        labels.stream().skip(1).forEach(label -> TaskJson.write(label, further.addObject()));
    }
}
