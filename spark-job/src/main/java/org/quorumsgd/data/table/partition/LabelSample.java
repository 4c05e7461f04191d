package org.quorumsgd.data.table.partition;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.quorumsgd.data.table.scan.Moments;

/** The labels of evenly spaced training rows, which tell outliers from the rest. Rows come in the order of their hashes, so it is a random sample. */
final class LabelSample implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Outliers are recognised while the other rows have at least this share of the weight. */
    private static final double BULK = 0.9;

    /** An outlier is this many times further from the median than the bulk reaches: 49 standard deviations of a normal distribution. */
    private static final double FENCE = 30;

    private final int capacity;

    /** Each has its labels and then its weight. */
    private final List<double[]> rows = new ArrayList<>();

    private long seen;
    private long stride = 1;

    /** @param capacity the most rows that {@link #add(double[])} keeps; 0 keeps none */
    LabelSample(int capacity) {
        this.capacity = capacity;
    }

    /** Takes in a row's labels, followed by its weight. The sample then owns the array. */
    void add(double[] row) {
        if (capacity > 0 && seen++ % stride == 0) {
            rows.add(row);
        }
        if (rows.size() > capacity) {
            int kept = (rows.size() + 1) / 2;
            for (int i = 0; i < kept; i++) {
                rows.set(i, rows.get(2 * i));
            }
            rows.subList(kept, rows.size()).clear();
            stride *= 2;
        }
    }

    void add(LabelSample other) {
        rows.addAll(other.rows);
    }

    /** Returns the moments of one label without its outliers, or nothing if the sample does not vary. */
    Optional<Moments> withoutOutliers(int label) {
        double median = quantile(rows, row -> row[label], 0.5);
        // If most labels are 0, the others are not outliers for that.
        List<double[]> others =
                rows.stream().filter(row -> row[label] != median).toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        double reach = FENCE * quantile(others, row -> Math.abs(row[label] - median), BULK);
        Moments moments = new Moments(1);
        rows.stream()
                .filter(row -> Math.abs(row[label] - median) <= reach)
                .forEach(row -> moments.add(0, row[label], weight(row)));
        return Optional.of(moments);
    }

    private static double quantile(List<double[]> rows, ToDoubleFunction<double[]> value, double level) {
        double left = level * rows.stream().mapToDouble(LabelSample::weight).sum();
        for (double[] row :
                rows.stream().sorted(Comparator.comparingDouble(value)).toList()) {
            left -= weight(row);
            if (left <= 0) {
                return value.applyAsDouble(row);
            }
        }
        return Double.NaN;
    }

    private static double weight(double[] row) {
        return row[row.length - 1];
    }
}
