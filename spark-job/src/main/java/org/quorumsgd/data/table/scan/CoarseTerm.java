package org.quorumsgd.data.table.scan;

import java.util.Arrays;
import java.util.Collection;
import java.util.stream.IntStream;
import org.quorumsgd.model.features.BinFitter;

/**
 * What a network easily learns from one column: a piecewise-linear function of a number, or a level for each frequent category.
 *
 * @param groups the bins or categories
 * @param fractions how far each row's number lies on the way through its bin
 * @param width the median width of the bins, or 0 if there are none
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares terms
record CoarseTerm(ValueGroups groups, double[] fractions, double width, double median) {
    private static final int SWEEPS = 4;
    private static final double RIDGE = 0.1;

    static CoarseTerm ofCategories(ValueGroups values) {
        return new CoarseTerm(values, new double[values.ofRow().length], 0, 0);
    }

    /** @param values the rows by the rank of their number */
    static CoarseTerm ofNumber(double[] x, ValueGroups values) {
        int bins = BinFitter.BINS;
        if (values.count() <= bins + 1) {
            return ofCategories(values);
        }
        double[] distinct = new double[values.count()];
        for (int row = 0; row < x.length; row++) {
            if (values.ofRow()[row] >= 0) {
                distinct[values.ofRow()[row]] = x[row];
            }
        }
        int last = distinct.length - 1;
        double[] edges = new double[bins + 1];
        Arrays.setAll(edges, bin -> distinct[bin * last / bins]);
        ValueGroups groups = new ValueGroups(values.ofRow().clone(), new int[bins]);
        double[] fractions = new double[x.length];
        for (int row = 0; row < x.length; row++) {
            if (values.ofRow()[row] >= 0) {
                int bin = Math.min(bins - 1, values.ofRow()[row] * bins / last);
                double fraction = (x[row] - edges[bin]) / (edges[bin + 1] - edges[bin]);
                fractions[row] = Double.isFinite(fraction) ? fraction : 0;
                groups.ofRow()[row] = bin;
                groups.sizes()[bin]++;
            }
        }
        double[] widths = IntStream.range(0, bins)
                .mapToDouble(bin -> edges[bin + 1] - edges[bin])
                .sorted()
                .toArray();
        return new CoarseTerm(groups, fractions, widths[bins / 2], edges[bins / 2]);
    }

    /** Returns a target less the sum of the terms that fits it, by backfitting (Hastie and Tibshirani 1986). */
    static double[] residuals(Collection<CoarseTerm> terms, double[] target) {
        double[] rest = target.clone();
        for (int sweep = 0; sweep < SWEEPS; sweep++) {
            terms.forEach(term -> term.subtractFrom(rest));
        }
        return rest;
    }

    /** Fits the level at each edge by least squares, whose equations are tridiagonal. The first level is that of missing values. */
    private void subtractFrom(double[] rest) {
        int count = groups.count() + 2;
        double[] diagonal = new double[count];
        double[] beside = new double[count];
        double[] levels = new double[count + 1];
        Arrays.fill(diagonal, RIDGE);
        for (int row = 0; row < rest.length; row++) {
            int at = groups.ofRow()[row] + 1;
            double t = fractions[row];
            diagonal[at] += (1 - t) * (1 - t);
            diagonal[at + 1] += t * t;
            beside[at] += t * (1 - t);
            levels[at] += (1 - t) * rest[row];
            levels[at + 1] += t * rest[row];
        }
        for (int at = 1; at < count; at++) {
            double factor = beside[at - 1] / diagonal[at - 1];
            diagonal[at] -= factor * beside[at - 1];
            levels[at] -= factor * levels[at - 1];
        }
        for (int at = count - 1; at >= 0; at--) {
            levels[at] = (levels[at] - beside[at] * levels[at + 1]) / diagonal[at];
        }
        for (int row = 0; row < rest.length; row++) {
            int at = groups.ofRow()[row] + 1;
            rest[row] -= levels[at] + fractions[row] * (levels[at + 1] - levels[at]);
        }
    }
}
