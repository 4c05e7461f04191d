package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.model.metric.RankedSums;
import org.quorumsgd.run.EvaluationReport.CalibrationBin;

/** Weighted pairs of a prediction and an outcome, in the order of the predictions. */
record CalibrationSums(RankedSums sums) implements Serializable {
    private static final int ROWS = 0;
    private static final int WEIGHT = 1;
    private static final int PREDICTED = 2;
    private static final int OBSERVED = 3;
    private static final int SQUARED_ERROR = 4;

    CalibrationSums() {
        this(new RankedSums(SQUARED_ERROR + 1));
    }

    /** @param key the place of the prediction among the others */
    void add(int key, double prediction, double outcome, double weight) {
        double error = outcome - prediction;
        sums.add(key, 1, weight, weight * prediction, weight * outcome, weight * error * error);
    }

    void add(CalibrationSums other) {
        sums.add(other.sums);
    }

    /** Returns at most 20 bins with about equally many rows, each with the standard deviation of its residuals. */
    List<CalibrationBin> bins() {
        long total = (long) sums.total(ROWS);
        long wanted = Math.max(3, Math.min(20, total / 40));
        List<CalibrationBin> merged = new ArrayList<>();
        double[] open = new double[SQUARED_ERROR + 1];
        long seen = 0;
        for (int bin = 0; bin < sums.bins(); bin++) {
            for (int j = 0; j < open.length; j++) {
                open[j] += sums.sum(bin, j);
            }
            long before = seen;
            seen += (long) sums.sum(bin, ROWS);
            if (seen * wanted / total > before * wanted / total) {
                double predicted = open[PREDICTED] / open[WEIGHT];
                double observed = open[OBSERVED] / open[WEIGHT];
                double variance = open[SQUARED_ERROR] / open[WEIGHT] - (observed - predicted) * (observed - predicted);
                merged.add(
                        new CalibrationBin((long) open[ROWS], predicted, observed, Math.sqrt(Math.max(0, variance))));
                open = new double[open.length];
            }
        }
        return merged;
    }
}
