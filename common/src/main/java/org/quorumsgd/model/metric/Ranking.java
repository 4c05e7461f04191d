package org.quorumsgd.model.metric;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The weights of positive and negative rows by their predicted probability, from which the metrics of a ranking follow. */
public record Ranking(RankedSums weights) implements Serializable {
    private static final int POSITIVE = 0;
    private static final int NEGATIVE = 1;
    private static final int HALF = Float.floatToIntBits(0.5f);

    /** The weights of the four outcomes when every probability of at least the threshold counts as positive. */
    public record Decision(
            double threshold, double truePositives, double falsePositives, double positives, double negatives) {
        public double truePositiveRate() {
            return truePositives / positives;
        }

        public double falsePositiveRate() {
            return falsePositives / negatives;
        }

        public double accuracy() {
            return (truePositives + negatives - falsePositives) / (positives + negatives);
        }

        public double balancedAccuracy() {
            return (truePositiveRate() + 1 - falsePositiveRate()) / 2;
        }

        public double f1() {
            return 2 * truePositives / (truePositives + falsePositives + positives);
        }
    }

    /** Makes an empty ranking. */
    public Ranking() {
        this(new RankedSums(2));
    }

    /**
     * Returns the key of a probability: the bits of p up to 1/2, and those of 1 - p in reverse order above it. That is close to the logit, so
     * coarser keys tell rare classes apart at both ends.
     */
    public static int keyOf(float probability) {
        return probability <= 0.5f
                ? Float.floatToIntBits(Math.max(0, probability))
                : 2 * HALF - Float.floatToIntBits(Math.max(0, 1 - probability));
    }

    private static double probabilityOf(int key) {
        return key <= HALF ? Float.intBitsToFloat(key) : 1.0 - Float.intBitsToFloat(Math.max(0, 2 * HALF - key));
    }

    /**
     * Adds a row. If its probability is NaN, it takes the worst place.
     *
     * @param outcome 1 for a positive row and 0 for a negative one; a row in between is partly both
     */
    public void add(float probability, double outcome, double weight) {
        float place = Float.isNaN(probability) ? (outcome > 0.5 ? 0 : 1) : probability;
        weights.add(keyOf(place), weight * outcome, weight * (1 - outcome));
    }

    public void add(Ranking other) {
        weights.add(other.weights);
    }

    /** Returns the probability that a positive row ranks above a negative one, counting ties as one half. It is NaN unless both occur. */
    public double areaUnderCurve() {
        double won = 0;
        double below = 0;
        for (int bin = 0; bin < weights.bins(); bin++) {
            won += weights.sum(bin, POSITIVE) * (below + weights.sum(bin, NEGATIVE) / 2);
            below += weights.sum(bin, NEGATIVE);
        }
        return won / (below * weights.total(POSITIVE));
    }

    /** Returns sum_k (R_k - R_(k-1)) P_k over the thresholds k with recall R and precision P. It is NaN unless both outcomes occur. */
    public double averagePrecision() {
        double sum = 0;
        double found = 0;
        for (Decision at : decisions()) {
            sum += (at.truePositives - found) * at.truePositives / (at.truePositives + at.falsePositives);
            found = at.truePositives;
        }
        return sum / found;
    }

    /** Returns a decision for each bin, from the highest threshold on. There is none unless both outcomes occur. */
    public List<Decision> decisions() {
        double positives = weights.total(POSITIVE);
        double negatives = weights.total(NEGATIVE);
        List<Decision> decisions = new ArrayList<>();
        double truePositives = 0;
        double falsePositives = 0;
        for (int bin = weights.bins() - 1; bin >= 0 && positives > 0 && negatives > 0; bin--) {
            truePositives += weights.sum(bin, POSITIVE);
            falsePositives += weights.sum(bin, NEGATIVE);
            decisions.add(new Decision(thresholdBelow(bin), truePositives, falsePositives, positives, negatives));
        }
        return decisions;
    }

    /** Returns a float in the middle of the gap below a bin, because a float is what a served model compares with. */
    private double thresholdBelow(int bin) {
        double lowest = probabilityOf(weights.lowestKey(bin));
        double below = bin == 0 ? 0 : probabilityOf(weights.highestKey(bin - 1));
        float middle = (float) ((lowest + below) / 2);
        return middle > below || bin == 0 ? middle : Math.nextUp(middle);
    }

    /** Returns the highest threshold with the largest value of a metric, or NaN unless both outcomes occur. */
    public double bestThreshold(ToDoubleFunction<Decision> metric) {
        return decisions().stream()
                .max(Comparator.comparingDouble(metric).thenComparingDouble(Decision::threshold))
                .map(Decision::threshold)
                .orElse(Double.NaN);
    }
}
