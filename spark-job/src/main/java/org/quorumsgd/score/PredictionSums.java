package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.quorumsgd.run.HeldOutProfile;

/** The means and the ranges of the first numbers that a model predicts for each row. */
final class PredictionSums implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int WIDTH = HeldOutProfile.MOST_CLASSES;

    /** Equal rows in different batches may differ by rounding. */
    private static final double ROUNDING = 1e-6;

    private final double[] sums = new double[WIDTH];
    private final double[] lowest = filled(Double.POSITIVE_INFINITY);
    private final double[] highest = filled(Double.NEGATIVE_INFINITY);
    private long rows;
    private long notNumbers;

    private static double[] filled(double value) {
        double[] all = new double[WIDTH];
        Arrays.fill(all, value);
        return all;
    }

    /** Among several scores, minus infinity may mark a class that is ruled out. */
    void add(double[] prediction) {
        for (double value : prediction) {
            if (!(value < Double.POSITIVE_INFINITY) || (prediction.length == 1 && Double.isInfinite(value))) {
                notNumbers++;
                return;
            }
        }
        rows++;
        for (int at = 0; at < Math.min(WIDTH, prediction.length); at++) {
            take(at, prediction[at], prediction[at], prediction[at]);
        }
    }

    void add(PredictionSums other) {
        rows += other.rows;
        notNumbers += other.notNumbers;
        IntStream.range(0, WIDTH).forEach(at -> take(at, other.sums[at], other.lowest[at], other.highest[at]));
    }

    private void take(int at, double sum, double low, double high) {
        sums[at] += sum;
        lowest[at] = Math.min(lowest[at], low);
        highest[at] = Math.max(highest[at], high);
    }

    /** Returns the number of rows whose prediction is a number. */
    long rows() {
        return rows;
    }

    long notNumbers() {
        return notNumbers;
    }

    double mean(int output) {
        return sums[output] / rows;
    }

    double lowest(int output) {
        return lowest[output];
    }

    boolean areAllEqual() {
        int[] predicted = IntStream.range(0, WIDTH)
                .filter(at -> Double.isFinite(highest[at]))
                .toArray();
        return predicted.length > 0
                && IntStream.of(predicted).allMatch(at -> highest[at] - lowest[at] <= ROUNDING * Math.abs(highest[at]));
    }
}
