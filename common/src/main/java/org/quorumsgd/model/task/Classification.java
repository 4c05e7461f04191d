package org.quorumsgd.model.task;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.MetricSums;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;
import org.quorumsgd.model.metric.ClassSums;
import org.quorumsgd.model.metric.Metric;

/**
 * The prediction of one class among several.
 *
 * @param classes the label's values in the order of the network's outputs
 * @param classWeights multiply the rows' weights in the loss, but not in the metrics; empty for none
 * @param threshold the probability from which on the positive class is predicted; null predicts the most probable class
 * @param positiveClass the one of two classes that was named or chosen; without one, the second is positive
 */
public record Classification(
        String label,
        List<String> classes,
        String weightColumn,
        List<Double> classWeights,
        @Nullable Double threshold,
        @Nullable String positiveClass)
        implements Task {
    public Classification {
        classes = List.copyOf(classes);
        classWeights = List.copyOf(classWeights);
    }

    /** Returns the task without weights and without a threshold. */
    public static Classification of(String label, List<String> classes) {
        return new Classification(label, classes, "", List.of(), null, null);
    }

    public Classification withThreshold(double probability) {
        return new Classification(label, classes, weightColumn, classWeights, probability, positiveClass);
    }

    /** Returns the one of two classes that is positive by convention: true, yes, or 1 if it is the second, unlike in 1 and 2. */
    public static Optional<String> conventional(List<String> classes) {
        return classes.get(1).equals("1")
                ? Optional.of("1")
                : classes.stream().filter(name -> name.matches("(?i)true|yes")).findFirst();
    }

    /** Returns the index of the positive one of two classes. */
    public int positive() {
        return positiveClass != null && positiveClass.equals(classes.get(0)) ? 0 : 1;
    }

    @Override
    public NetworkLoss loss() {
        return new CrossEntropy(classes.size(), isWeighted());
    }

    @Override
    public List<Label> labels() {
        return List.of(new Label(label, 0, 1));
    }

    @Override
    public boolean isWeighted() {
        return !weightColumn.isEmpty() || !classWeights.isEmpty();
    }

    public double classWeight(int index) {
        return classWeights.isEmpty() ? 1 : classWeights.get(index);
    }

    /** Class weights distort the probabilities on purpose, so the log loss says little about such a model. */
    @Override
    public String criterion() {
        return classWeights.isEmpty() ? Metric.LOG_LOSS : Metric.BALANCED_ACCURACY;
    }

    /** Returns the index of the class that one example's probabilities predict, or -1 if one of them is NaN. */
    public int predict(float[] probabilities) {
        int best = EvaluationSums.mostProbable(probabilities);
        return threshold == null || best < 0
                ? best
                : probabilities[positive()] >= threshold.floatValue() ? positive() : 1 - positive();
    }

    @Override
    public List<String> explainedNames() {
        return classes.size() == 2 ? List.of(classes.get(positive())) : classes;
    }

    /** Returns the log odds of the positive one of two classes, or else each log probability. */
    @Override
    public double[] explained(float[] outputs, double base) {
        if (outputs.length == 2) {
            return new double[] {StrictMath.log(aboveZero(outputs[positive()]) / aboveZero(outputs[1 - positive()]))};
        }
        return IntStream.range(0, outputs.length)
                .mapToDouble(c -> StrictMath.log(aboveZero(outputs[c])))
                .toArray();
    }

    private static double aboveZero(float probability) {
        return Math.max(probability, EvaluationSums.SMALLEST_PROBABILITY);
    }

    @Override
    public Map<String, Double> values(float[] outputs, double base) {
        Map<String, Double> values = new LinkedHashMap<>();
        classes.forEach(name -> values.put(name, (double) outputs[values.size()]));
        return values;
    }

    @Override
    public String predicted(float[] outputs) {
        return classes.get(Math.max(0, predict(outputs)));
    }

    @Override
    public int[] directions() {
        return classes.size() == 2 ? new int[] {1 - 2 * positive(), 2 * positive() - 1} : new int[0];
    }

    @Override
    public ClassSums emptySums() {
        return new ClassSums(classes.size(), positive());
    }

    @Override
    public EvaluationSums add(MetricSums sums, float[] outputs, Targets targets) {
        double lossSum = 0;
        long errors = 0;
        for (int example = 0; example < targets.values().length; example++) {
            float[] probabilities = probabilities(outputs, example);
            int actual = (int) targets.values()[example];
            int predicted = predict(probabilities);
            double loss = EvaluationSums.logLoss(probabilities, actual);
            lossSum += targets.weight(example) * loss;
            errors += predicted == actual ? 0 : 1;
            ((ClassSums) sums).add(actual, predicted, probabilities[positive()], loss, rowWeight(targets, example));
        }
        return new EvaluationSums(lossSum, errors, targets.values().length);
    }

    /** Returns one example's part of the outputs. */
    public float[] probabilities(float[] outputs, int example) {
        return Arrays.copyOfRange(outputs, example * classes.size(), (example + 1) * classes.size());
    }

    /** Returns an example's weight in the metrics, which leaves out that of its class. */
    public double rowWeight(Targets targets, int example) {
        return targets.weight(example) / classWeight((int) targets.values()[example]);
    }

    @Override
    public List<Metric> unorderedMetrics(MetricSums sums) {
        ClassSums known = (ClassSums) sums;
        return threshold == null
                ? known.metrics()
                : Stream.concat(known.metrics().stream(), known.decisionMetrics().stream())
                        .toList();
    }

    /** Returns the sums of a model that predicts the class frequencies of the given sums for every row. */
    public ClassSums constant(ClassSums known) {
        double[] frequencies = known.frequencies();
        float[] probabilities = new float[frequencies.length];
        for (int c = 0; c < frequencies.length; c++) {
            probabilities[c] = (float) frequencies[c];
        }
        ClassSums sums = emptySums();
        int predicted = predict(probabilities);
        for (int c = 0; c < frequencies.length; c++) {
            if (frequencies[c] > 0) {
                sums.add(c, predicted, probabilities[positive()], -StrictMath.log(frequencies[c]), frequencies[c]);
            }
        }
        return sums;
    }

    @Override
    public double read(RawLabels row, int label) {
        int index = row.classIndex(label);
        return index < 0 ? Double.NaN : index;
    }

    @Override
    public String unreadable() {
        return "training has not seen";
    }

    @Override
    public double weightOf(double target) {
        return classWeight((int) target);
    }

    @Override
    public Task rescaled(IntFunction<Label> scaling) {
        return this;
    }

    @Override
    public List<String> predictionColumns() {
        return List.of("prediction");
    }

    @Override
    public List<Double> levels() {
        return List.of(0.5);
    }

    @Override
    public List<String> outputKeys(BiFunction<String, Double, String> ofNumber) {
        return classes;
    }

    @Override
    public boolean subtractsOffset() {
        return false;
    }

    @Override
    public Optional<String> chosenClass() {
        return Optional.ofNullable(positiveClass);
    }

    @Override
    public Optional<Setting> calibrationSetting() {
        // The key excludes 0 and 1. Its neighbours are the same threshold for probabilities in single precision.
        return Optional.ofNullable(threshold)
                .map(value -> Math.min(Math.max(value, Double.MIN_NORMAL), Math.nextDown(1.0)))
                .map(value -> Setting.of(Keys.SELECTION_THRESHOLD, Optional.of(value)));
    }

    @Override
    public Optional<Task> calibrated(Configuration configuration, Calibrator rows) {
        return configuration.value(Keys.SELECTION_THRESHOLD_METRIC).map(metric -> rows.threshold(this, metric));
    }

    @Override
    public Task uncalibrated(Configuration configuration) {
        Double stated = configuration.value(Keys.SELECTION_THRESHOLD).orElse(null);
        return new Classification(label, classes, weightColumn, classWeights, stated, positiveClass);
    }

    @Override
    public void write(ObjectNode root) {
        root.putPOJO("classWeights", classWeights);
        root.put("threshold", threshold);
        root.put("positiveClass", positiveClass);
    }
}
