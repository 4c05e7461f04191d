package org.quorumsgd.predict;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The Shapley values of one row for one output. With the base value they sum to the prediction of a regression, to the log odds of the positive
 * one of two classes, or to the log probability of one of more classes.
 */
public final class Contributions {
    private final String output;
    private final List<String> columns;
    private final double[] values;
    private final double baseValue;

    Contributions(String output, List<String> columns, double[] values, double baseValue) {
        this.output = output;
        this.columns = columns;
        this.values = values;
        this.baseValue = baseValue;
    }

    /** Returns the class, or the name of the column of predictions, that is explained. */
    public String output() {
        return output;
    }

    /** Returns the mean of the explained value over the training rows, or over the background rows that were given. */
    public double baseValue() {
        return baseValue;
    }

    /** Returns the explained value. */
    public double total() {
        return baseValue + DoubleStream.of(values).sum();
    }

    /** Returns each column's contribution, in the order of the model's columns. */
    public Map<String, Double> byColumn() {
        return named(IntStream.range(0, values.length).boxed());
    }

    /** Returns at most so many contributions, from the largest magnitude down. */
    public Map<String, Double> strongest(int count) {
        return named(IntStream.range(0, values.length)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -Math.abs(values[i])))
                .limit(count));
    }

    private Map<String, Double> named(Stream<Integer> indices) {
        Map<String, Double> named = new LinkedHashMap<>();
        indices.forEachOrdered(i -> named.put(columns.get(i), values[i]));
        return named;
    }

    @Override
    public String toString() {
        return output + ": " + baseValue + " + " + byColumn();
    }
}
