package org.quorumsgd.report.nights;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.math3.stat.StatUtils;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.MeanDifference;
import org.quorumsgd.report.Variance;

/**
 * A night against those before it. The result and the spread of each group of seeds are compared by t-tests whose variances draw on
 * all groups ({@link Variance#moderated}), the speed of all runs together by Welch's. Runs with the bits of last night have not
 * changed and are not compared. Holm's method (Scand. J. Stat. 6, 1979) keeps the chance of any false alarm in a night below
 * {@link #FALSE_ALARMS}, and of a doubtful one below {@link #DOUBTS}. Changes below {@link NightMeasure#smallestEffect} are not
 * named: the speed of a shared machine wanders from night to night by more than it does within one.
 *
 * @param result the measure that says how good a run is
 * @param changes certain ones first, of these the regressions
 * @param visible of each group that was compared the smallest relative change that would have been named
 * @param broken runs that lack a finite result tonight and had one last night, or all of their setting where the seed is another
 * @param otherBits runs whose quorum differs from last night's of the same configuration, seed included
 * @param sameBits whether every run that is done has the bits of last night
 */
record NightComparison(
        NightMeasure result,
        List<Change> changes,
        List<Double> visible,
        List<BatchRun> broken,
        List<BatchRun> otherBits,
        boolean sameBits) {
    /** Chance that a night like those before it has any change named as certain; one for results, one for spread and speed. */
    static final double FALSE_ALARMS = 0.01;
    /** The same of changes of a result that are named as doubtful. */
    static final double DOUBTS = 0.05;
    /** A result that changes by so much is named though there is one seed only. */
    private static final double LARGE = 0.5;

    private static final String ALL = "";

    /** What a group had before and has tonight, relative to the mean before. */
    private record Samples(String group, double mean, double[] before, double[] tonight) {
        int degrees() {
            return before.length + tonight.length - 2;
        }

        double difference() {
            return StatUtils.mean(tonight) - 1;
        }

        Variance variance() {
            double squares = Stream.of(before, tonight)
                    .mapToDouble(values -> StatUtils.populationVariance(values) * values.length)
                    .sum();
            return new Variance(squares / degrees(), degrees());
        }
    }

    /** @param earlier oldest first, at least one */
    static NightComparison of(List<Night> earlier, Night tonight) throws IOException {
        Night last = earlier.get(earlier.size() - 1);
        Map<String, String> bits = new HashMap<>();
        last.runs().stream()
                .filter(run -> run.isDone() && run.quorumSha256() != null)
                .forEach(run -> bits.put(run.run(), Objects.requireNonNull(run.quorumSha256())));
        Predicate<BatchRun> same =
                run -> run.quorumSha256() != null && run.quorumSha256().equals(bits.get(run.run()));
        NightMeasure result = NightMeasure.result(tonight);
        List<Double> visible = new ArrayList<>();
        List<Change> changes = new ArrayList<>(named(eachGroup(result, earlier, tonight, same, visible), DOUBTS));
        List<Change> others = eachGroup(NightMeasure.SPREAD, earlier, tonight, same, new ArrayList<>());
        addSpeed(others, earlier, tonight);
        changes.addAll(named(others, FALSE_ALARMS));
        changes.sort(Comparator.comparing((Change change) -> !change.isCertain())
                .thenComparing(change -> !change.isForTheWorse()));
        return new NightComparison(
                result,
                changes,
                visible,
                broken(last, tonight),
                otherBits(last, tonight),
                tonight.runs().stream().filter(BatchRun::isDone).allMatch(same));
    }

    boolean hasRegressions() {
        return !broken.isEmpty() || changes.stream().anyMatch(change -> change.isForTheWorse() && change.isCertain());
    }

    private static List<Change> eachGroup(
            NightMeasure measure, List<Night> earlier, Night tonight, Predicate<BatchRun> same, List<Double> visible) {
        List<Samples> all = tonight.groups().keySet().stream()
                .filter(group -> !tonight.measured(group, measure).allMatch(same))
                .map(group -> samples(group, measure, earlier, tonight))
                .filter(samples -> samples.before.length > 0 && samples.mean != 0)
                .toList();
        List<Samples> repeated =
                all.stream().filter(samples -> samples.degrees() > 0).toList();
        List<Variance> variances =
                Variance.moderated(repeated.stream().map(Samples::variance).toList());
        List<Change> changes = new ArrayList<>();
        for (Samples samples : all) {
            int place = repeated.indexOf(samples);
            double error = Double.NaN;
            double degrees = 0;
            if (place >= 0) {
                Variance variance = variances.get(place);
                error = Math.sqrt(variance.value() * (1.0 / samples.before.length + 1.0 / samples.tonight.length));
                degrees = variance.degrees();
                visible.add(Math.max(
                        measure.smallestEffect,
                        new MeanDifference(0, error, degrees).halfWidth(1 - DOUBTS / repeated.size())));
            }
            double scale = Math.abs(samples.mean);
            changes.add(new Change(
                    samples.group,
                    measure,
                    samples.mean,
                    new MeanDifference(samples.difference() * samples.mean, error * scale, degrees),
                    Double.NaN,
                    samples.before.length,
                    samples.tonight.length));
        }
        return changes;
    }

    /** Equal bits in several nights are one value. */
    private static Samples samples(String group, NightMeasure measure, List<Night> earlier, Night tonight) {
        Set<String> seen = new HashSet<>();
        double[] before = earlier.stream()
                .flatMap(night -> night.measured(group, measure))
                .filter(run -> run.quorumSha256() == null || seen.add(run.run() + run.quorumSha256()))
                .mapToDouble(run -> Night.value(run, measure))
                .toArray();
        double mean = StatUtils.mean(before);
        return new Samples(
                group,
                mean,
                relative(before, mean),
                relative(
                        tonight.measured(group, measure)
                                .mapToDouble(run -> Night.value(run, measure))
                                .toArray(),
                        mean));
    }

    private static double[] relative(double[] values, double mean) {
        return Arrays.stream(values).map(value -> value / mean).toArray();
    }

    /** Speeds relative to the earlier mean of their group, of all groups in one sample. */
    private static void addSpeed(List<Change> candidates, List<Night> earlier, Night tonight) {
        List<Double> before = new ArrayList<>();
        List<Double> now = new ArrayList<>();
        for (String group : tonight.groups().keySet()) {
            double[] speeds = earlier.stream()
                    .flatMap(night -> night.measured(group, NightMeasure.SPEED))
                    .mapToDouble(run -> Night.value(run, NightMeasure.SPEED))
                    .toArray();
            double mean = StatUtils.mean(speeds);
            if (mean > 0) {
                Arrays.stream(speeds).forEach(speed -> before.add(speed / mean));
                tonight.measured(group, NightMeasure.SPEED)
                        .forEach(run -> now.add(Night.value(run, NightMeasure.SPEED) / mean));
            }
        }
        if (before.size() > 1 && now.size() > 1) {
            MeanDifference difference = MeanDifference.welch(array(before), array(now));
            candidates.add(new Change(ALL, NightMeasure.SPEED, 1, difference, Double.NaN, before.size(), now.size()));
        }
    }

    /** Holm: the k-th smallest of m p-values counts m - k + 1 times, and never less than the one before it. */
    private static List<Change> named(List<Change> candidates, double falseAlarms) {
        List<Change> byCertainty = candidates.stream()
                .filter(change -> change.difference().standardError() >= 0)
                .sorted(Comparator.comparingDouble(change -> change.difference().pValue()))
                .toList();
        List<Change> named = new ArrayList<>();
        double chance = 0;
        for (int at = 0; at < byCertainty.size(); at++) {
            Change change = byCertainty.get(at);
            chance = Math.max(chance, Math.min(1, change.difference().pValue() * (byCertainty.size() - at)));
            if (chance <= falseAlarms && Math.abs(change.relative()) >= change.measure().smallestEffect) {
                named.add(change.with(chance));
            }
        }
        candidates.stream()
                .filter(change -> Double.isNaN(change.difference().standardError())
                        && change.measure() != NightMeasure.SPREAD
                        && Math.abs(change.relative()) >= LARGE)
                .forEach(named::add);
        return named;
    }

    private static List<BatchRun> broken(Night last, Night tonight) {

        Map<String, Boolean> done = new HashMap<>();
        Map<String, Boolean> doneWithAllSeeds = new HashMap<>();
        for (BatchRun run : last.runs()) {
            done.put(run.run(), run.isDone());
            doneWithAllSeeds.merge(run.group(), run.isDone(), Boolean::logicalAnd);
        }
        return tonight.runs().stream()
                .filter(run -> (!run.isDone() || hasLostResult(run, last)) && !run.isStopped() && !run.isWithdrawn())
                .filter(run -> done.getOrDefault(run.run(), doneWithAllSeeds.getOrDefault(run.group(), false)))
                .toList();
    }

    /** An error that is undefined, as that of a constant label is, may also be missing beside its loss. */
    private static boolean hasLostResult(BatchRun run, Night last) {

        return NightMeasure.RESULTS.stream()
                .filter(measure -> run.values().containsKey(measure.column)
                        || (measure == NightMeasure.TEST_ERROR
                                && run.values().containsKey(NightMeasure.TEST_LOSS.column)))
                .anyMatch(measure -> !Double.isFinite(Night.value(run, measure))
                        && Double.isFinite(last.mean(run.group(), measure)));
    }

    /** A version with new keys has other cells: then runs are told by their names and manifests. */
    private static List<BatchRun> otherBits(Night last, Night tonight) throws IOException {
        Map<String, String> byCell = new HashMap<>();
        Map<String, String> byName = new HashMap<>();
        for (BatchRun run : last.runs()) {
            if (run.isDone() && run.cell() != null && run.quorumSha256() != null) {
                byCell.put(run.cell(), run.quorumSha256());
                byName.put(run.run(), run.quorumSha256());
            }
        }
        List<BatchRun> other = new ArrayList<>();
        List<BatchRun> namesakes = new ArrayList<>();
        for (BatchRun run : tonight.runs()) {
            String before = byCell.getOrDefault(run.cell(), byName.get(run.run()));
            if (run.isDone() && before != null && !before.equals(run.quorumSha256())) {
                (byCell.containsKey(run.cell()) ? other : namesakes).add(run);
            }
        }
        if (!namesakes.isEmpty()) {
            other.addAll(ChangedSettings.configuredAlike(last, tonight, namesakes));
        }
        return other;
    }

    private static double[] array(List<Double> values) {
        return values.stream().mapToDouble(value -> value).toArray();
    }
}
