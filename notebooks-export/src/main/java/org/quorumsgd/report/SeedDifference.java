package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.math3.stat.StatUtils;

/**
 * How far a setting is from another one, seed by seed.
 *
 * @param seeds that both have
 * @param value mean of this one less the other over these seeds; NaN of none
 * @param halfWidth of the interval around it; NaN of one seed. All intervals around one setting hold together in all but
 *     {@link #FALSE_ALARMS} of the batches.
 */
record SeedDifference(int seeds, double value, double halfWidth) {
    static final double FALSE_ALARMS = 0.05;

    /** Of each setting to the given one, in their order. */
    static List<SeedDifference> to(SeedGroup other, List<SeedGroup> settings, RankingMetric measure) {
        Map<Long, Double> base = other.bySeed(measure);
        List<double[]> pairs = settings.stream()
                .map(setting -> setting.bySeed(measure).entrySet().stream()
                        .filter(entry -> base.containsKey(entry.getKey()))
                        .mapToDouble(entry -> entry.getValue() - base.getOrDefault(entry.getKey(), Double.NaN))
                        .toArray())
                .toList();
        List<Integer> repeated = new ArrayList<>();
        for (int at = 0; at < settings.size(); at++) {
            if (!settings.get(at).name().equals(other.name()) && pairs.get(at).length > 1) {
                repeated.add(at);
            }
        }
        List<Variance> variances = Variance.moderated(repeated.stream()
                .map(at -> new Variance(StatUtils.variance(pairs.get(at)), pairs.get(at).length - 1))
                .toList());
        double confidence = 1 - FALSE_ALARMS / Math.max(1, repeated.size());
        Map<Double, Double> quantiles = new HashMap<>(); // most settings have the same degrees of freedom
        double[] halfWidths = new double[settings.size()];
        Arrays.fill(halfWidths, Double.NaN);
        for (int place = 0; place < repeated.size(); place++) {
            Variance variance = variances.get(place);
            double quantile = quantiles.computeIfAbsent(
                    variance.degrees(), degrees -> new MeanDifference(0, 1, degrees).halfWidth(confidence));
            halfWidths[repeated.get(place)] =
                    quantile * Math.sqrt(variance.value() / pairs.get(repeated.get(place)).length);
        }
        List<SeedDifference> differences = new ArrayList<>();
        for (int at = 0; at < settings.size(); at++) {
            int seeds = pairs.get(at).length;
            double value = seeds == 0 ? Double.NaN : StatUtils.mean(pairs.get(at));
            differences.add(new SeedDifference(seeds, value, halfWidths[at]));
        }
        return differences;
    }

    /** Beyond chance. */
    boolean isCertain() {
        return Math.abs(value) > halfWidth;
    }

    /** Returns whether this one is worse than the other beyond chance. */
    boolean isCertainlyWorse(RankingMetric metric) {
        return metric.cost(value) > halfWidth;
    }

    /** How many seeds would show a difference of this size. */
    double seedsNeeded() {
        double ratio = halfWidth / value;
        return Math.floor(seeds * ratio * ratio) + 1;
    }
}
