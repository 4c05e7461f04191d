package org.quorumsgd.data.table.scan;

import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.random.RandomStreams;

/**
 * Tests on sampled rows whether the mean labels of some groups predict what coarser features leave unexplained. As in target encoding, a row is
 * predicted from earlier periods if there is a time column, and otherwise from other folds, of which an entity has one.
 *
 * @param folds the rows of each fold or period
 * @param residuals what is still unexplained, by target and row
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares tests
record OutOfFold(int[][] folds, boolean inOrder, double[][] residuals) {
    private static final int FOLDS = 16;
    private static final double PRIOR_ROWS = 3;

    /**
     * @param squares the squared error that has gone
     * @param share the same, over the error before
     * @param significance in standard errors
     */
    record Gain(double squares, double share, double significance) {}

    static OutOfFold of(SampleColumns sample, double[][] residuals) {
        double[] times = DoubleStream.of(sample.times())
                .filter(Double::isFinite)
                .sorted()
                .toArray();
        int[] ofRow = new int[sample.rows()];
        Arrays.setAll(ofRow, row -> {
            double entity = sample.entities()[row];
            int rank = Arrays.binarySearch(times, sample.times()[row]);
            return times.length > 0
                    ? (rank < 0 ? FOLDS - 1 : rank * FOLDS / times.length)
                    : Math.floorMod(
                            Double.isNaN(entity) ? row : RandomStreams.absorb(0, Double.doubleToLongBits(entity)),
                            FOLDS);
        });
        int[][] folds = new int[FOLDS][];
        Arrays.setAll(
                folds,
                fold -> IntStream.range(0, ofRow.length)
                        .filter(row -> ofRow[row] == fold)
                        .toArray());
        return new OutOfFold(folds, times.length > 0, residuals);
    }

    /** Returns what is left once the groups' means have explained what they can. */
    OutOfFold after(ValueGroups groups) {
        return after(groups, this);
    }

    /** Returns what is left once the groups' means of another test's residuals have explained what they can. */
    OutOfFold after(ValueGroups groups, OutOfFold averaged) {
        double[][] rest = new double[residuals.length][];
        Arrays.setAll(rest, target -> less(residuals[target], means(groups, averaged.residuals[target])));
        return new OutOfFold(folds, inOrder, rest);
    }

    private double[] means(ValueGroups groups, double[] y) {
        double[] sums = new double[2 * groups.count()];
        double[] means = new double[y.length];
        for (int fold = 0; !inOrder && fold < FOLDS; fold++) {
            add(folds[fold], 1, groups, y, sums);
        }
        for (int[] fold : folds) {
            add(fold, inOrder ? 0 : -1, groups, y, sums);
            for (int row : fold) {
                int at = 2 * groups.ofRow()[row];
                means[row] = at < 0 ? 0 : sums[at] / (sums[at + 1] + PRIOR_ROWS);
            }
            add(fold, 1, groups, y, sums);
        }
        return means;
    }

    private static void add(int[] rows, int sign, ValueGroups groups, double[] y, double[] sums) {
        for (int row : rows) {
            int at = 2 * groups.ofRow()[row];
            if (at >= 0) {
                sums[at] += sign * y[row];
                sums[at + 1] += sign;
            }
        }
    }

    /** Subtracts the multiple of the means that fits best, so that useless ones do no harm. */
    private static double[] less(double[] y, double[] means) {
        double products = 0;
        double squares = 1e-12;
        for (int row = 0; row < y.length; row++) {
            products += y[row] * means[row];
            squares += means[row] * means[row];
        }
        double factor = Math.max(0, Math.min(1.5, products / squares));
        double[] rest = new double[y.length];
        for (int row = 0; row < y.length; row++) {
            rest[row] = y[row] - factor * means[row];
        }
        return rest;
    }

    double error() {
        return Stream.of(residuals)
                .flatMapToDouble(DoubleStream::of)
                .map(y -> y * y)
                .sum();
    }

    Gain gainOver(OutOfFold coarse) {
        double error = 1e-12 + coarse.error();
        double gain = 0;
        double variance = 1e-12;
        for (int target = 0; target < residuals.length; target++) {
            for (int row = 0; row < residuals[target].length; row++) {
                double before = coarse.residuals[target][row] * coarse.residuals[target][row];
                double less = before - residuals[target][row] * residuals[target][row];
                gain += less;
                variance += less * less;
            }
        }
        return new Gain(gain, gain / error, gain / Math.sqrt(variance));
    }
}
