package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.data.table.column.TextKind;
import org.quorumsgd.data.table.select.Roles;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.task.Link;

/**
 * The numbers that target encoding averages: indicators of classes, or labels without their offset and outliers. They are fitted to the sample
 * of training rows.
 *
 * @param link {@code SOFTMAX} for classes
 */
public record LabelTargets(Link link, Roles roles, double meanWeight, List<Target> targets) implements Serializable {
    /** A mean is shrunk towards that of all rows, as if it had so many average rows more. */
    public static final double PRIOR_ROWS = 5;

    /** Further classes or labels get no statistics. */
    static final int MOST = 16;

    /** All statistics together keep at most so many numbers, those of the most frequent values, and grids as many again. */
    private static final int MOST_NUMBERS = 1 << 21;

    /** This keeps sums in fixed point from overflowing. */
    private static final double HEAVIEST = 1000;

    /** @param index of the class or the label */
    public record Target(int index, double least, double most, double mean, double deviation) implements Serializable {}

    /** Fits the targets. It must bear invalid labels and weights, which are reported later. */
    static LabelTargets of(Link link, SelectedColumns columns, TableScan scan, SampleColumns sample) {
        LabelTargets raw = new LabelTargets(link, columns.roles(), 1, List.of());
        double[][] labels = raw.labels(columns, scan, sample);
        double[] offsets = raw.offsets(sample);
        double[] weights = IntStream.range(0, sample.rows())
                .mapToDouble(row -> sample.weights()[row] * raw.exposure(offsets[row]))
                .toArray();
        int count =
                link == Link.SOFTMAX ? scan.labels().size() : columns.labels().size();
        List<Target> targets = new ArrayList<>();
        for (int index = link == Link.SOFTMAX && count == 2 ? 1 : 0; index < Math.min(MOST, count); index++) {
            double[] values = new double[sample.rows()];
            for (int row = 0; row < values.length; row++) {
                values[row] = raw.raw(index, labels[row], offsets[row]);
            }
            targets.add(raw.fit(index, values, weights));
        }
        return new LabelTargets(
                link, columns.roles(), DoubleStream.of(weights).average().orElse(1), targets);
    }

    /** Returns the sampled labels as a record has them, with a class as its index. */
    private double[][] labels(SelectedColumns columns, TableScan scan, SampleColumns sample) {
        if (link != Link.SOFTMAX) {
            return sample.labels();
        }
        Map<Double, Integer> indices = new HashMap<>();
        scan.labels()
                .forEach(name -> indices.put(
                        columns.labelIsText() ? TextKind.sample(UTF8String.fromString(name)) : Double.parseDouble(name),
                        indices.size()));
        return Stream.of(sample.labels())
                .map(label -> new double[] {indices.getOrDefault(label[0] + 0.0, -1)})
                .toArray(double[][]::new);
    }

    private double[] offsets(SampleColumns sample) {
        return roles.offset().isEmpty() ? new double[sample.rows()] : sample.values()[sample.values().length - 1][0];
    }

    private Target fit(int index, double[] values, double[] weights) {
        double[] sorted = DoubleStream.of(values).sorted().toArray();
        int last = sorted.length - 1;
        int outliers = last > 0 && sorted[last / 200] < sorted[last - last / 200] ? last / 200 : 0;
        boolean isIndicator = link == Link.SOFTMAX || last < 0;
        double least = isIndicator ? 0 : sorted[outliers];
        double most = isIndicator ? 1 : sorted[last - outliers];
        Moments moments = new Moments(1);
        for (int row = 0; row < values.length; row++) {
            moments.add(0, Math.max(least, Math.min(most, values[row])), weights[row]);
        }
        // The sample may have missed a rare class.
        double mean =
                isIndicator ? (moments.exactMean(0) * values.length + 0.5) / (values.length + 1) : moments.exactMean(0);
        return new Target(index, least, most, mean, isIndicator ? 1 : moments.deviation(0));
    }

    private double exposure(double offset) {
        return link != Link.LOG ? 1 : roles.isExposure() ? offset : StrictMath.exp(offset);
    }

    private double raw(int index, double[] labels, double offset) {
        return switch (link) {
            case SOFTMAX -> labels[0] == index ? 1 : 0;
            case IDENTITY -> labels[index] - offset;
            case LOG, LOGIT -> labels[index] / exposure(offset);
        };
    }

    public int count() {
        return targets.size();
    }

    /** Returns how many values each of so many statistics keeps. Single columns share one half of the room, and pairs the other. */
    public int mostValues(long sharing) {
        return MOST_NUMBERS / 2 / (1 + count()) / (int) sharing;
    }

    /** Returns the variance of a target's {@link #value}. */
    public double variance(int target) {
        double mean = targets.get(target).mean;
        return link == Link.SOFTMAX ? mean * (1 - mean) : 1;
    }

    /** Returns how much a row counts, which is about 1 on average. */
    public double weight(double weight, double offset) {
        return Math.min(HEAVIEST, weight * exposure(offset) / meanWeight);
    }

    /** Returns a row's target, which is about 0 on average. */
    public double value(int target, double[] labels, double offset) {
        Target of = targets.get(target);
        return (Math.max(of.least, Math.min(of.most, raw(of.index, labels, offset))) - of.mean) / of.deviation;
    }

    /** Returns the weighted values of the sample, by target and row. */
    double[][] sampled(SelectedColumns columns, TableScan scan, SampleColumns sample) {
        double[][] labels = labels(columns, scan, sample);
        double[] offsets = offsets(sample);
        return IntStream.range(0, count())
                .mapToObj(target -> IntStream.range(0, sample.rows())
                        .mapToDouble(row ->
                                weight(sample.weights()[row], offsets[row]) * value(target, labels[row], offsets[row]))
                        .toArray())
                .toArray(double[][]::new);
    }

    /** Returns the shrunken mean of some rows' values; of a class, as the change in its log odds. */
    public double statistic(int target, double weightedSum, double weight, double priorRows) {
        double shift = weightedSum / (weight + priorRows);
        double prior = targets.get(target).mean;
        return link == Link.SOFTMAX ? logit(prior + shift) - logit(prior) : shift;
    }

    private static double logit(double p) {
        return StrictMath.log(Math.max(1e-6, p) / Math.max(1e-6, 1 - p));
    }
}
