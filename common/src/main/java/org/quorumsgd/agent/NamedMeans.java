package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Weighted means of a model's own numbers, by name. They are immutable, and a monoid under {@link #plus} with {@link #NONE}. They are reported,
 * and may select a model, but never enter a step.
 */
@SuppressWarnings("ArrayRecordComponent") // bare arrays travel fast, and equals compares their values
public record NamedMeans(String[] names, double[] sums, double[] weights) implements Serializable {
    public static final NamedMeans NONE = new NamedMeans(new String[0], new double[0], new double[0]);

    /** Takes the weighted sum and the weight of each name. */
    public static NamedMeans of(Map<String, double[]> sumsAndWeights) {
        SortedMap<String, double[]> sorted = new TreeMap<>(sumsAndWeights);
        return new NamedMeans(
                sorted.keySet().toArray(String[]::new),
                sorted.values().stream().mapToDouble(each -> each[0]).toArray(),
                sorted.values().stream().mapToDouble(each -> each[1]).toArray());
    }

    public NamedMeans plus(NamedMeans other) {
        if (other.names.length == 0) {
            return this;
        }
        Map<String, double[]> all = new HashMap<>();
        for (NamedMeans each : List.of(this, other)) {
            for (int i = 0; i < each.names.length; i++) {
                double[] total = all.computeIfAbsent(each.names[i], name -> new double[2]);
                total[0] += each.sums[i];
                total[1] += each.weights[i];
            }
        }
        return of(all);
    }

    /** Returns the means in the order of their names. */
    public SortedMap<String, Double> means() {
        SortedMap<String, Double> means = new TreeMap<>();
        for (int i = 0; i < names.length; i++) {
            means.put(names[i], sums[i] / weights[i]);
        }
        return means;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NamedMeans that
                && Arrays.equals(names, that.names)
                && Arrays.equals(sums, that.sums)
                && Arrays.equals(weights, that.weights);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(names) ^ Arrays.hashCode(sums);
    }
}
