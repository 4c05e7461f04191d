package org.quorumsgd.data.table.partition;

import java.util.function.ToDoubleBiFunction;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.regression.SimpleRegression;
import org.quorumsgd.data.table.scan.LabelTargets;
import org.quorumsgd.data.table.scan.LongSums;

/**
 * Tests on all training rows for the ways in which the other rows of an id reveal a row's label. Only rows of different folds are compared, so
 * duplicates count for nothing.
 */
final class IdEvidence {
    /** In standard deviations. */
    private static final double SIGNIFICANT = 5;

    private final LongSums folds;
    private final LongSums values;
    private final LabelTargets targets;

    /** @param folds what {@link TargetEncoding#count} has found for one column */
    IdEvidence(LongSums folds, LabelTargets targets) {
        this.folds = new LongSums(folds.width());
        // Sums of doubles need a fixed order. The rows without a value have the key 0, and belong to no id.
        IntStream.range(0, folds.size())
                .mapToLong(folds::key)
                .filter(key -> key >> Folds.BITS > 0)
                .sorted()
                .forEach(key -> this.folds.add(key, folds, folds.find(key)));
        this.values = this.folds.merged(Folds.BITS);
        this.targets = targets;
    }

    record Findings(boolean labelsExcludeEachOther, boolean labelIsConstant, boolean countPredictsLabel) {}

    Findings findings() {
        return new Findings(labelsExcludeEachOther(), labelIsConstant(), countPredictsLabel());
    }

    /** Returns whether an id has some label at most about once, as when a customer leaves or a horse wins a race. */
    private boolean labelsExcludeEachOther() {
        return IntStream.range(0, targets.count()).anyMatch(target -> {
            LabelTargets.Target of = targets.targets().get(target);
            double least = (of.least() - of.mean()) / of.deviation();
            double most = (of.most() - of.mean()) / of.deviation();
            return eventsRarelyRepeat(target, least, most) || eventsRarelyRepeat(target, most, least);
        });
    }

    /** Counts the pairs of events within ids, and expects the rate of the other ids with about as many rows. */
    private boolean eventsRarelyRepeat(int target, double none, double event) {
        ToDoubleBiFunction<LongSums, Integer> events =
                (sums, entry) -> (sum(sums, entry, target) - none * weight(sums, entry)) / (event - none);
        double[] eventsBySize = new double[2 * Long.SIZE];
        double[] weightBySize = new double[eventsBySize.length];
        for (int value = 0; value < values.size(); value++) {
            eventsBySize[sizeClass(value)] += events.applyAsDouble(values, value);
            weightBySize[sizeClass(value)] += weight(values, value);
        }
        double found = 0;
        double expected = 0;
        for (int fold = 0; fold < folds.size(); fold++) {
            int value = valueOf(fold);
            double ofValue = events.applyAsDouble(values, value);
            double ofFold = events.applyAsDouble(folds, fold);
            double rate = (eventsBySize[sizeClass(value)] - ofValue)
                    / (weightBySize[sizeClass(value)] - weight(values, value) + 1);
            found += ofFold * (ofValue - ofFold) / 2;
            expected += ofFold * rate * (weight(values, value) - weight(folds, fold)) / 2;
        }
        return found < expected / 2 && expected - found > SIGNIFICANT * Math.sqrt(expected);
    }

    /** Returns whether an id's number of rows explains a twentieth of a label's variance, as when its rows end with the event to predict. */
    private boolean countPredictsLabel() {
        return IntStream.range(0, targets.count()).anyMatch(target -> {
            SimpleRegression line = new SimpleRegression();
            for (int value = 0; value < values.size(); value++) {
                line.addData(
                        StrictMath.log((double) values.sum(value, 0)),
                        sum(values, value, target) / Math.max(1e-6, weight(values, value)));
            }
            return Math.abs(line.getR()) * Math.sqrt(values.size()) > SIGNIFICANT
                    && line.getRegressionSumSquares() / values.size() > targets.variance(target) / 20;
        });
    }

    /** Returns whether the rows of an id have one label: their differences have less than a fiftieth of the variance of any two rows. */
    private boolean labelIsConstant() {
        int degrees = folds.size() - values.size();
        return degrees > Math.max(100, folds.size() / 10)
                && IntStream.range(0, targets.count()).allMatch(target -> {
                    double squares = 0;
                    for (int fold = 0; fold < folds.size(); fold++) {
                        double mean =
                                sum(values, valueOf(fold), target) / Math.max(1e-6, weight(values, valueOf(fold)));
                        double excess = sum(folds, fold, target) - mean * weight(folds, fold);
                        squares += excess * excess / Math.max(1e-6, weight(folds, fold));
                    }
                    return squares / degrees < targets.variance(target) / 50;
                });
    }

    private int valueOf(int fold) {
        return values.find(folds.key(fold) >> Folds.BITS);
    }

    private int sizeClass(int value) {
        return (int) (2.5 * StrictMath.log((double) values.sum(value, 0)));
    }

    private static double weight(LongSums sums, int entry) {
        return sums.sum(entry, 1) / TargetEncoding.FIXED_POINT;
    }

    private static double sum(LongSums sums, int entry, int target) {
        return sums.sum(entry, 2 + target) / TargetEncoding.FIXED_POINT;
    }
}
