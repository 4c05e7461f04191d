package org.quorumsgd.model.evaluation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.quorumsgd.model.evaluation.SampledPredictions.Example;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ColumnValues;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.run.HeldOutProfile.Level;
import org.quorumsgd.run.HeldOutProfile.Values;
import org.quorumsgd.run.TimeColumn;

/** Computes a {@link HeldOutProfile} from sampled examples. */
final class ProfileOfSample {
    /** A period with fewer values of a column says nothing about it. */
    private static final int FEWEST_VALUES = 10;

    private static final int FEWEST_DAYS = 5;

    private final List<ColumnValues> columns;
    private final List<Example> examples;
    private final List<List<Example>> periods;

    /** A random split may hold out only a few rows of each day, although whole days will be scored. */
    private final Collection<List<Example>> days;

    /** @param examples at least one, with the values of these columns */
    ProfileOfSample(List<ColumnValues> columns, Optional<TimeColumn> time, List<Example> examples) {
        this.columns = columns;
        this.examples = examples;
        ToDoubleFunction<Example> day = day(columns, time);
        this.periods = periods(examples, day);
        this.days = examples.stream()
                .collect(Collectors.groupingBy(day::applyAsDouble, TreeMap::new, Collectors.toList()))
                .values();
    }

    /** Without a time column, the first date says which rows might be scored together. */
    private static ToDoubleFunction<Example> day(List<ColumnValues> columns, Optional<TimeColumn> time) {
        if (time.isPresent()) {
            return time.get().dates() ? example -> Math.floor(example.time()) : Example::time;
        }
        for (int at = 0; at < columns.size(); at++) {
            int date = at;
            if (columns.get(date).kind() == Column.Kind.DATE) {
                return example -> Math.floor(columns.get(date).origin() + example.values()[date]);
            }
        }
        return example -> 0;
    }

    private static List<List<Example>> periods(List<Example> examples, ToDoubleFunction<Example> day) {
        Comparator<Example> order = Comparator.comparingDouble(day);
        List<Example> sorted = examples.stream().sorted(order).toList();
        List<List<Example>> periods = new ArrayList<>();
        int begin = 0;
        for (int end = HeldOutProfile.FEWEST_ROWS; end <= sorted.size() - HeldOutProfile.FEWEST_ROWS; end++) {
            if (end - begin >= HeldOutProfile.FEWEST_ROWS && order.compare(sorted.get(end - 1), sorted.get(end)) != 0) {
                periods.add(sorted.subList(begin, end));
                begin = end;
            }
        }
        periods.add(sorted.subList(begin, sorted.size()));
        return periods;
    }

    /** @param outputs the names of the predictions */
    HeldOutProfile profile(List<String> outputs, Set<String> important) {
        Map<String, Values> values = new HashMap<>();
        for (int at = 0; at < columns.size(); at++) {
            String name = columns.get(at).name();
            values.put(name, values(at, important.contains(name)));
        }
        return HeldOutProfile.of(
                values,
                IntStream.range(0, examples.get(0).predictions().length)
                        .mapToObj(at -> level(outputs.get(at), example -> example.predictions()[at]))
                        .filter(level -> Double.isFinite(level.weightedMean() + level.drift()))
                        .toList());
    }

    private Values values(int column, boolean important) {
        List<Float> present = present(examples, column);
        long unseen = columns.get(column).isCategorical()
                ? present.stream().filter(value -> value == Column.UNSEEN).count()
                : 0;
        return new Values(
                1 - (double) present.size() / examples.size(),
                (double) unseen / Math.max(1, present.size()),
                isConstantWithinDays(column)
                        ? 1
                        : mostAlike(periods, column, FEWEST_VALUES).max().orElseGet(() -> mostAlike(present)),
                important);
    }

    private boolean isConstantWithinDays(int column) {
        DoubleSummaryStatistics constant =
                mostAlike(days, column, 2).map(Math::floor).summaryStatistics();
        return constant.getCount() >= FEWEST_DAYS && constant.getAverage() >= 0.9;
    }

    private static List<Float> present(List<Example> examples, int column) {
        return examples.stream()
                .map(example -> example.values()[column])
                .filter(Float::isFinite)
                .toList();
    }

    private static DoubleStream mostAlike(Collection<List<Example>> groups, int column, int fewestValues) {
        return groups.stream()
                .map(group -> present(group, column))
                .filter(values -> values.size() >= fewestValues)
                .mapToDouble(ProfileOfSample::mostAlike);
    }

    private static double mostAlike(List<Float> values) {
        return values.stream()
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                .values()
                .stream()
                .mapToDouble(count -> (double) count / values.size())
                .max()
                .orElse(1);
    }

    /** The drift includes the error of the mean itself. Single days give a noisy estimate, which counts only beyond chance. */
    private Level level(String name, ToDoubleFunction<Example> prediction) {
        double mean = mean(examples, prediction);
        double variance = mean(examples, example -> square(prediction.applyAsDouble(example) - mean));
        double between = Math.max(0, between(periods, prediction, variance));
        double betweenDays = between(days, prediction, variance);
        if (betweenDays > 3 * variance / Math.sqrt(examples.size() - days.size())) {
            between = Math.max(between, betweenDays);
        }
        return new Level(
                name,
                mean,
                mean(examples, example -> example.weight() * prediction.applyAsDouble(example))
                        / mean(examples, Example::weight),
                Math.sqrt(variance),
                Math.sqrt(between + variance / examples.size()));
    }

    /** Returns the variance of the groups' means less what their sampling explains. */
    private double between(Collection<List<Example>> groups, ToDoubleFunction<Example> value, double variance) {
        double mean = mean(examples, value);
        double between = groups.stream()
                        .mapToDouble(group -> group.size() * square(mean(group, value) - mean))
                        .sum()
                / examples.size();
        return between - (variance - between) * (groups.size() - 1) / Math.max(1, examples.size() - groups.size());
    }

    private static double mean(List<Example> examples, ToDoubleFunction<Example> value) {
        return examples.stream().mapToDouble(value).average().orElseThrow();
    }

    private static double square(double x) {
        return x * x;
    }
}
