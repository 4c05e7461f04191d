package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.metric.ClassSums;
import org.quorumsgd.metric.LabelSums;
import org.quorumsgd.metric.MetricSums;
import org.quorumsgd.metric.NumberSums;

/**
 * The sums from which the metrics of predictions follow, beside loss and errors. They are immutable, and a monoid under {@link #plus} with
 * {@link #NONE}. Means are weighted, so the sums carry their own denominator and the parameter {@code count} has no effect.
 */
public final class Scores implements Serializable {
    public static final Scores NONE = new Scores(null, Double.NaN, NamedMeans.NONE);

    private static final long serialVersionUID = 2L;

    private final @Nullable MetricSums sums;
    private final double lossWeight;
    private final NamedMeans own;

    private Scores(@Nullable MetricSums sums, double lossWeight, NamedMeans own) {
        this.own = own;
        this.sums = sums;
        this.lossWeight = lossWeight;
    }

    /**
     * Takes over sums, which must not change afterwards.
     *
     * @param lossWeight the sum of the weights that the examples have in the loss
     */
    public static Scores of(MetricSums sums, double lossWeight) {
        return new Scores(sums, lossWeight, NamedMeans.NONE);
    }

    /** Returns the scores of a model that computes its own. */
    public static Scores of(NamedMeans own) {
        return new Scores(null, Double.NaN, own);
    }

    public NamedMeans own() {
        return own;
    }

    /** Returns the sums of numbers o that are predicted for targets t. */
    public static Scores ofNumbers(float[] predictions, float[] targets) {
        NumberSums sums = new NumberSums(1);
        for (int i = 0; i < targets.length; i++) {
            sums.labels().get(0).add(predictions[i], targets[i], 0, false, 1);
        }
        return of(sums, targets.length);
    }

    /**
     * Returns the sums of two classes.
     *
     * @param probabilities of shape (labels, 2); an example whose probabilities are NaN takes the worst place
     * @param labels 0 or 1
     */
    public static Scores ofTwoClasses(float[] probabilities, int[] labels) {
        return EvaluationSums.ofClassifier(probabilities, labels, 2).scores();
    }

    public Scores plus(Scores other) {
        if (sums == null || other.sums == null) {
            Scores summed = sums == null ? other : this;
            return new Scores(summed.sums, summed.lossWeight, own.plus(other.own));
        }
        MetricSums both = sums.empty();
        both.add(sums);
        both.add(other.sums);
        return new Scores(both, lossWeight + other.lossWeight, own.plus(other.own));
    }

    /** Returns the sums themselves, which callers must not change. Their type is internal. */
    public Optional<MetricSums> sums() {
        return Optional.ofNullable(sums);
    }

    /** Returns what a sum of losses is divided by. */
    double lossWeight(long count) {
        return sums == null ? count : lossWeight;
    }

    /** Returns sqrt(mean (o - t)^2), or NaN if the sums are not of numbers. */
    public double rootMeanSquare(long count) {
        return ofNumbers(LabelSums::rootMeanSquare);
    }

    /** Returns mean t, or NaN if the sums are not of numbers. */
    public double targetMean(long count) {
        return ofNumbers(LabelSums::targetMean);
    }

    /** Returns sqrt(mean (t - mean t)^2), or NaN if the sums are not of numbers. */
    public double targetDeviation(long count) {
        return ofNumbers(LabelSums::targetDeviation);
    }

    /** Returns mean |o - t|, or NaN if the sums are not of numbers. */
    public double meanAbsolute(long count) {
        return ofNumbers(LabelSums::meanAbsolute);
    }

    /** Returns 1 - R², which is 0 for perfect predictions and 1 for the targets' mean, or NaN if the sums are not of numbers. */
    public double unexplained(long count) {
        return ofNumbers(LabelSums::unexplained);
    }

    private double ofNumbers(ToDoubleFunction<LabelSums> figure) {
        return sums instanceof NumberSums numbers ? numbers.mean(figure) : Double.NaN;
    }

    /** Returns the area under the ROC curve of the positive one of two classes, or NaN without examples of both. */
    public double areaUnderCurve() {
        return sums instanceof ClassSums classes ? classes.ranking().areaUnderCurve() : Double.NaN;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Scores scores
                && Objects.equals(sums, scores.sums)
                && own.equals(scores.own)
                && Double.compare(lossWeight, scores.lossWeight) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(sums, lossWeight);
    }

    @Override
    public String toString() {
        return "Scores[weight " + lossWeight + "]";
    }
}
