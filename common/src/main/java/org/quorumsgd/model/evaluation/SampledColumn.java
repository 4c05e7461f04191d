package org.quorumsgd.model.evaluation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ColumnValues;
import org.quorumsgd.run.ColumnEffects.Point;
import org.quorumsgd.run.ColumnEffects.Segment;

/**
 * The distinct values that a column has in a sample. They give its segments, and the points of its partial dependence.
 *
 * @param values in increasing order, with the missing one last
 */
record SampledColumn(ColumnValues column, List<Value> values) {
    private static final int MOST_POINTS = 12;
    private static final int RANGES = 8;

    /** A rarer category is not named. */
    private static final int FEWEST_EXAMPLES = 5;

    /** The share of the examples that a curve leaves out at each end, so that outliers do not squeeze it. */
    private static final double TAIL = 0.01;

    /** A value and the losses of the examples that have it. */
    @SuppressWarnings("ArrayRecordComponent") // only ever compared with itself
    record Value(float[] cell, LossSums losses) {
        boolean isMissing() {
            return !Float.isFinite(cell[0]);
        }

        long count() {
            return losses.count();
        }
    }

    /** Collects the column that has this place in the answers. */
    static SampledColumn of(ColumnValues column, int place, List<SampledLosses.Answer> answers) {
        Map<Float, Value> values = new TreeMap<>();
        for (SampledLosses.Answer answer : answers) {
            for (int at = 0; at < answer.losses().length; at++) {
                float[] cell = answer.cell(place, at);
                float key = Float.isFinite(cell[0]) ? cell[0] + 0f : Float.NaN; // adding 0 turns -0 into 0
                values.merge(
                        key,
                        new Value(cell, LossSums.of(key, answer.weights()[at], answer.losses()[at])),
                        (a, b) -> new Value(a.cell, a.losses.plus(b.losses)));
            }
        }
        return new SampledColumn(column, List.copyOf(values.values()));
    }

    LossSums total() {
        return values.stream().map(Value::losses).reduce(LossSums.ZERO, LossSums::plus);
    }

    /** Returns each category, or ranges of about equally many examples. Missing values and frequent numbers stand alone. */
    Stream<Segment> segments(ReportSums kind) {
        long full = column.isCategorical() ? 0 : total().count() / RANGES;
        List<LossSums> ranges = new ArrayList<>();
        for (Value value : values) {
            int last = ranges.size() - 1;
            if (last < 0
                    || value.isMissing()
                    || value.count() >= full
                    || ranges.get(last).count() >= full) {
                ranges.add(value.losses);
            } else {
                ranges.set(last, ranges.get(last).plus(value.losses));
            }
        }
        return ranges.stream()
                .map(range -> new Segment(
                        column.name(), label(range), range.count(), range.value(kind), range.standardError(kind)));
    }

    private String label(LossSums range) {
        return column.label((float) range.from())
                + (range.from() < range.to() ? " to " + column.label((float) range.to()) : "");
    }

    /** Returns the most frequent categories, or quantiles of the numbers and the missing value. No one cell stands for all rare codes. */
    List<Value> grid() {
        Stream<Value> frequent = values.stream().filter(value -> value.count() >= FEWEST_EXAMPLES);
        return column.isCategorical()
                ? frequent.filter(value -> value.cell[0] != Column.UNSEEN)
                        .sorted(Comparator.comparingLong(Value::count).reversed())
                        .limit(MOST_POINTS)
                        .toList()
                : Stream.concat(quantiles(), frequent.filter(Value::isMissing)).toList();
    }

    /** A value counts only up to a limit, so that a column that is mostly 0 still gets a curve. */
    private Stream<Value> quantiles() {
        List<Value> known = values.stream().filter(value -> !value.isMissing()).toList();
        if (known.size() <= MOST_POINTS) {
            return known.stream();
        }
        long all = known.stream().mapToLong(Value::count).sum();
        List<Value> repeated = known.stream()
                .flatMap(value ->
                        Stream.generate(() -> value).limit(Math.min(value.count(), (all - value.count()) / RANGES)))
                .toList();
        return IntStream.range(0, MOST_POINTS)
                .mapToDouble(at -> TAIL + (1 - 2 * TAIL) * at / (MOST_POINTS - 1))
                .mapToObj(level -> repeated.get((int) (level * repeated.size())))
                .distinct();
    }

    Point point(Value value, long examples, double prediction) {
        Double position = column.isCategorical() || value.isMissing() ? null : column.origin() + value.cell[0];
        return new Point(column.label(value.cell[0]), position, (double) value.count() / examples, prediction);
    }
}
