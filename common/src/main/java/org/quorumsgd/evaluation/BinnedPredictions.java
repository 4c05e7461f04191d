package org.quorumsgd.evaluation;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.quorumsgd.run.EvaluationReport.CalibrationBin;
import org.quorumsgd.run.EvaluationReport.RocPoint;

/** Pairs of a prediction and an outcome, summed in 4,096 equal bins of the prediction. The outer bins hold all beyond them. */
final class BinnedPredictions implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int BINS = 4096;

    /** A point of the ROC curve is kept once the two rates together have moved this far. */
    private static final double ROC_STEP = 0.005;

    private final double low;
    private final double high;
    private final long[] counts = new long[BINS];
    private final double[] predictions = new double[BINS];
    private final double[] outcomes = new double[BINS];
    private final double[] squaredErrors = new double[BINS];

    BinnedPredictions(double low, double high) {
        this.low = low;
        this.high = high;
    }

    void add(double prediction, double outcome) {
        int bin = (int) Math.max(0, Math.min(BINS - 1, (prediction - low) / (high - low) * BINS));
        counts[bin]++;
        predictions[bin] += prediction;
        outcomes[bin] += outcome;
        squaredErrors[bin] += (outcome - prediction) * (outcome - prediction);
    }

    void add(BinnedPredictions other) {
        for (int bin = 0; bin < BINS; bin++) {
            counts[bin] += other.counts[bin];
            predictions[bin] += other.predictions[bin];
            outcomes[bin] += other.outcomes[bin];
            squaredErrors[bin] += other.squaredErrors[bin];
        }
    }

    /** Merges neighboring bins into at most 20 of about equal size, each with the standard deviation of its residuals. */
    List<CalibrationBin> calibration() {
        long total = Arrays.stream(counts).sum();
        long wanted = Math.max(3, Math.min(20, total / 40));
        List<CalibrationBin> merged = new ArrayList<>();
        long seen = 0;
        int first = 0;
        for (int bin = 0; bin < BINS; bin++) {
            long before = seen;
            seen += counts[bin];
            if (counts[bin] > 0 && seen * wanted / total > before * wanted / total) {
                merged.add(merge(first, bin + 1));
                first = bin + 1;
            }
        }
        return merged;
    }

    private CalibrationBin merge(int from, int to) {
        long count = Arrays.stream(counts, from, to).sum();
        double predicted = Arrays.stream(predictions, from, to).sum() / count;
        double observed = Arrays.stream(outcomes, from, to).sum() / count;
        double variance =
                Arrays.stream(squaredErrors, from, to).sum() / count - (observed - predicted) * (observed - predicted);
        return new CalibrationBin(count, predicted, observed, Math.sqrt(Math.max(0, variance)));
    }

    /** Returns the ROC curve for outcomes of 0 and 1, from (0, 0) to (1, 1); it is empty unless both occur. */
    List<RocPoint> roc() {
        double positives = Arrays.stream(outcomes).sum();
        double negatives = Arrays.stream(counts).sum() - positives;
        if (positives == 0 || negatives == 0) {
            return List.of();
        }
        List<RocPoint> curve = new ArrayList<>(List.of(new RocPoint(1, 0, 0)));
        double truePositives = 0;
        double falsePositives = 0;
        double kept = 0;
        for (int bin = BINS - 1; bin >= 0; bin--) {
            truePositives += outcomes[bin];
            falsePositives += counts[bin] - outcomes[bin];
            double way = truePositives / positives + falsePositives / negatives;
            if (way >= kept + ROC_STEP || (way == 2 && kept < 2)) {
                curve.add(new RocPoint((double) bin / BINS, falsePositives / negatives, truePositives / positives));
                kept = way;
            }
        }
        return curve;
    }

    /** Returns the probability that a positive example is in a higher bin than a negative one, counting ties as one half. */
    double areaUnderCurve() {
        double won = 0;
        double negatives = 0;
        for (int bin = 0; bin < BINS; bin++) {
            double here = counts[bin] - outcomes[bin];
            won += outcomes[bin] * (negatives + here / 2);
            negatives += here;
        }
        return won / (negatives * Arrays.stream(outcomes).sum());
    }

    /** Returns the mean over the positive examples of the precision at their bin's threshold. */
    double averagePrecision() {
        double sum = 0;
        double positives = 0;
        long all = 0;
        for (int bin = BINS - 1; bin >= 0; bin--) {
            positives += outcomes[bin];
            all += counts[bin];
            sum += outcomes[bin] == 0 ? 0 : outcomes[bin] * positives / all;
        }
        return sum / positives;
    }
}
