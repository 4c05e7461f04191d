package org.quorumsgd.data.table.scan;

import java.util.Arrays;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sampled rows, grouped by a value. It tests whether rows of one group have similar labels.
 *
 * @param ofRow the rank of each row's value, or -1 if it has none
 * @param sizes the number of rows of each group
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares groups
record ValueGroups(int[] ofRow, int[] sizes) {
    /**
     * Covariances between the labels of different rows, in standard deviations of what chance would give.
     *
     * @param within that of rows with the same value
     * @param nearby that of rows with neighbouring values, which for a quantity is nearly as large
     */
    record Evidence(double within, double nearby) {}

    static ValueGroups of(int rows, IntPredicate present, IntToLongFunction key) {
        long[] keys =
                IntStream.range(0, rows).filter(present).mapToLong(key).sorted().toArray();
        int count = 0;
        for (long each : keys) {
            if (count == 0 || keys[count - 1] != each) {
                keys[count++] = each;
            }
        }
        ValueGroups groups = new ValueGroups(new int[rows], new int[count]);
        for (int row = 0; row < rows; row++) {
            groups.ofRow[row] = present.test(row) ? Arrays.binarySearch(keys, 0, count, key.applyAsLong(row)) : -1;
            if (groups.ofRow[row] >= 0) {
                groups.sizes[groups.ofRow[row]]++;
            }
        }
        return groups;
    }

    /** Numbers the groups as they come, which is faster. A negative key is no value. */
    static ValueGroups unordered(long[] keys) {
        LongSums groups = new LongSums(0);
        int[] ofRow = new int[keys.length];
        int[] sizes = new int[keys.length];
        for (int row = 0; row < keys.length; row++) {
            ofRow[row] = keys[row] < 0 ? -1 : groups.findOrAdd(keys[row]);
            if (ofRow[row] >= 0) {
                sizes[ofRow[row]]++;
            }
        }
        return new ValueGroups(ofRow, Arrays.copyOf(sizes, groups.size()));
    }

    int count() {
        return sizes.length;
    }

    /** Returns how many other rows share a row's value, on average. */
    double companions() {
        return IntStream.of(sizes).mapToDouble(size -> size * (size - 1.0)).sum()
                / Math.max(1, IntStream.of(sizes).sum());
    }

    /** Groups the rows by both values. */
    ValueGroups and(ValueGroups other) {
        return of(
                ofRow.length,
                row -> ofRow[row] >= 0 && other.ofRow[row] >= 0,
                row -> (long) ofRow[row] * other.count() + other.ofRow[row]);
    }

    /** @param targets by target and row */
    Evidence evidence(double[][] targets) {
        double within = 0;
        double nearby = 0;
        double variance = 0;
        for (double[] target : targets) {
            double mean = DoubleStream.of(sums(target, y -> y)).sum()
                    / Math.max(1, IntStream.of(sizes).sum());
            double[] sums = sums(target, y -> y - mean);
            double[] squares = sums(target, y -> square(y - mean));
            double[] fourths = sums(target, y -> square(square(y - mean)));
            for (int group = 0; group < count(); group++) {
                double weight =
                        Math.sqrt(sizes[group]) / square(sizes[group] + 5); // a few large groups must not decide alone
                within += weight * (square(sums[group]) - squares[group]);
                nearby += weight * (sizes[group] - 1) * sums[group] * meanAround(group, sums);
                variance += 2 * square(weight) * (square(squares[group]) - fourths[group]);
            }
        }
        return variance > 1e-12
                ? new Evidence(within / Math.sqrt(variance), nearby / Math.sqrt(variance))
                : new Evidence(0, 0);
    }

    private double meanAround(int group, double[] sums) {
        double sum = 0;
        double weight = Double.MIN_NORMAL;
        for (int other = Math.max(0, group - 2); other <= Math.min(count() - 1, group + 2); other++) {
            if (other != group) {
                sum += sums[other] / (sizes[other] + 1);
                weight += sizes[other] / (sizes[other] + 1.0);
            }
        }
        return sum / weight;
    }

    /**
     * Predicts some rows by the mean of their group, once from all other rows and once from the older ones alone. Returns by how many standard
     * errors the second gains less than half of what the first does, or 0 if the first gains nothing.
     */
    double fading(double[] target, IntPredicate isNew) {
        ValueGroups ages = of(target.length, row -> true, row -> isNew.test(row) ? 1 : 0);
        double[] y = ages.residuals(new double[][] {target})[0];
        double[] all = sums(y, value -> value);
        double[] old = new double[count()];
        int[] oldSizes = new int[count()];
        IntStream.range(0, y.length)
                .filter(row -> ofRow[row] >= 0 && !isNew.test(row))
                .forEach(row -> {
                    old[ofRow[row]] += y[row];
                    oldSizes[ofRow[row]]++;
                });
        double gain = 0;
        double shortfall = 0;
        double variance = 0;
        for (int row = 0; row < y.length; row++) {
            int group = ofRow[row];
            if (group >= 0 && isNew.test(row)) {
                double ofOthers = square(y[row])
                        - square(y[row] - (all[group] - y[row]) / (sizes[group] - 1 + LabelTargets.PRIOR_ROWS));
                double ofOlder =
                        square(y[row]) - square(y[row] - old[group] / (oldSizes[group] + LabelTargets.PRIOR_ROWS));
                gain += ofOthers;
                shortfall += ofOthers / 2 - ofOlder;
                variance += square(ofOthers / 2 - ofOlder);
            }
        }
        return gain > 0 ? Math.min(shortfall, gain / 2) / Math.sqrt(variance) : 0;
    }

    /** Returns the targets less the shrunken means of their groups. */
    double[][] residuals(double[][] targets) {
        return Stream.of(targets)
                .map(target -> {
                    double[] sums = sums(target, y -> y);
                    double[] rest = new double[target.length];
                    Arrays.setAll(
                            rest,
                            row -> target[row]
                                    - (ofRow[row] < 0
                                            ? 0
                                            : sums[ofRow[row]] / (sizes[ofRow[row]] + LabelTargets.PRIOR_ROWS)));
                    return rest;
                })
                .toArray(double[][]::new);
    }

    private double[] sums(double[] target, DoubleUnaryOperator term) {
        double[] sums = new double[count()];
        for (int row = 0; row < ofRow.length; row++) {
            if (ofRow[row] >= 0) {
                sums[ofRow[row]] += term.applyAsDouble(target[row]);
            }
        }
        return sums;
    }

    private static double square(double x) {
        return x * x;
    }
}
