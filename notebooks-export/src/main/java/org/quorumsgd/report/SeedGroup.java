package org.quorumsgd.report;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A configuration: the runs on one data set that differ only in their seed.
 *
 * @param name no other group of its comparison has it
 */
public record SeedGroup(String name, List<ComparedRun> runs) {
    static final String DIVERGED = "diverged";
    private static final String FAILED = "failed";

    /** Returns the runs that have delivered a model. Only their figures count. */
    Stream<RunResult> done() {
        return runs.stream().filter(ComparedRun::isDone).map(ComparedRun::begun);
    }

    /** Returns the values of a metric in those runs. */
    public Sample results(String metric) {
        return new Sample(done().map(run -> run.value(metric)).toList());
    }

    /** Returns the finite ones by seed. */
    Map<Long, Double> bySeed(RankingMetric metric) {
        Map<Long, Double> values = new LinkedHashMap<>();
        done().filter(run -> Double.isFinite(run.value(metric.key())))
                .forEach(run -> values.put(run.seed(), run.value(metric.key())));
        return values;
    }

    /** Returns nothing if no run is done. */
    public Optional<ComparedRun> bestRun(RankingMetric metric) {
        return runs.stream()
                .filter(ComparedRun::isDone)
                .min(Comparator.comparingDouble(run -> metric.cost(run.begun().value(metric.key()))));
    }

    boolean has(String status) {
        return runs.stream().anyMatch(run -> run.status().equals(status));
    }

    /** Returns the number of runs that have a result. */
    public long results() {
        return done().count();
    }

    /** Counts the runs that have ended so without a result. */
    long count(String status) {
        return runs.stream()
                .filter(run -> run.status().equals(status) && !run.isDone())
                .count();
    }

    /** Returns the share of its runs that have diverged or failed. */
    double lostShare() {
        return (double) (count(DIVERGED) + count(FAILED)) / runs.size();
    }

    /** Returns a text such as {@code 3 of 4 seeds diverged}, for a group that has lost some. */
    String losses() {
        String how = count(FAILED) == 0 ? DIVERGED : count(DIVERGED) == 0 ? FAILED : DIVERGED + " or " + FAILED;
        return runs.size() == 1 ? how : count(DIVERGED) + count(FAILED) + " of " + runs.size() + " seeds " + how;
    }

    /** Returns whether both have lost as many runs and have the same mean, but for the rounding of their sums. */
    boolean isLevelWith(SeedGroup other, RankingMetric metric) {
        double mean = results(metric.key()).mean();
        return lostShare() == other.lostShare()
                && Math.abs(mean - other.results(metric.key()).mean()) <= 1e-12 * Math.abs(mean);
    }

    /** Returns the runs that curves show: those that are done or under way, or else any that have begun. */
    List<RunResult> drawn() {
        List<ComparedRun> begun =
                runs.stream().filter(run -> run.result() != null).toList();
        List<ComparedRun> good = begun.stream()
                .filter(run -> Set.of("done", "interrupted", ComparedRun.RUNNING, ComparedRun.WAITING)
                        .contains(run.status()))
                .toList();
        return (good.isEmpty() ? begun : good).stream().map(ComparedRun::begun).toList();
    }
}
