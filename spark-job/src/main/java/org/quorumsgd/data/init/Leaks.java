package org.quorumsgd.data.init;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.values.ColumnType;

/** Finds columns that give the label away. A model that uses them looks perfect, and fails if they are not known in advance. */
public final class Leaks {
    /** With fewer rows than this that differ from the most frequent label, a column can match the label by chance. */
    private static final int FEWEST_ROWS = 15;

    /** The share of rows that may contradict a leak. */
    private static final double EXCEPTIONS = 0.01;

    private static final int VALUES_OF_A_CLASS = 3;

    /** A text with more values is an id, which the split holds out whole. */
    private static final int MOST_STATES = 20;

    private static final int MOST_PAIRED_COLUMNS = 300;
    private static final double TOLERANCE = 1e-6;

    private Leaks() {}

    /** The columns that give the label away, and a sentence that says how. */
    public record Leak(List<String> columns, String text) {}

    /** How a label may follow from two columns. */
    private enum Formula {
        SUM,
        DIFFERENCE,
        PRODUCT,
        QUOTIENT;

        double of(double a, double b) {
            return switch (this) {
                case SUM -> a + b;
                case DIFFERENCE -> a - b;
                case PRODUCT -> a * b;
                case QUOTIENT -> a / b;
            };
        }

        /** Returns the size of the terms, to which rounding errors are proportional. */
        double scale(double a, double b) {
            return this == QUOTIENT || this == PRODUCT ? 0 : Math.abs(a) + Math.abs(b);
        }
    }

    /** Searches a sample for them. */
    public static List<Leak> of(SampledColumn label, List<SampledColumn> features) {
        List<Leak> leaks = new ArrayList<>();
        List<SampledColumn> numbers = new ArrayList<>();
        Set<String> determining = features.parallelStream()
                .filter(feature -> feature.type() != ColumnType.OTHER && determines(feature, label))
                .map(SampledColumn::name)
                .collect(Collectors.toSet());
        for (SampledColumn feature : features) {
            if (determining.contains(feature.name())) {
                boolean isCopy = feature.values().equals(label.values());
                leaks.add(new Leak(
                        List.of(feature.name()),
                        "Column " + feature.name() + (isCopy ? " equals" : " determines") + " the label "
                                + label.name()));
            } else if (feature.type() == ColumnType.NUMBER && numbers.size() < MOST_PAIRED_COLUMNS) {
                numbers.add(feature);
            }
        }
        if (label.type() == ColumnType.NUMBER && label.distinct() > 2) {
            leaks.addAll(pairs(label, numbers));
        }
        return leaks;
    }

    /**
     * Returns whether a column is the label in other words: a status, an amount or a date that only one class has, or the same number in another unit. A
     * column with many more values may be the label's cause, as a temperature is that of an alarm.
     */
    static boolean restates(SampledColumn feature, SampledColumn label) {
        boolean areNumbers = feature.type() == ColumnType.NUMBER && label.type() == ColumnType.NUMBER;
        long most = Math.max(VALUES_OF_A_CLASS * label.distinct(), feature.type() == ColumnType.TEXT ? MOST_STATES : 0);
        return marks(null, feature, label)
                || marks(0.0, feature, label)
                || (feature.distinct() <= most
                        && (predicts(feature.values(), label) || (areNumbers && sorts(feature, label))));
    }

    private static boolean determines(SampledColumn feature, SampledColumn label) {
        return predicts(feature.values(), label)
                || marks(null, feature, label)
                || (feature.type() != ColumnType.TEXT && sorts(feature, label));
    }

    /** Whether the label follows from whether a row has this value. */
    private static boolean marks(@Nullable Object mark, SampledColumn feature, SampledColumn label) {
        List<@Nullable Object> isMarked = new ArrayList<>();
        feature.values().forEach(value -> isMarked.add(Objects.equals(value, mark)));
        return isMarked.contains(true) && predicts(isMarked, label);
    }

    /** Whether most rows share their value with others, and rows with the same value have the same label. */
    private static boolean predicts(List<@Nullable Object> values, SampledColumn label) {
        Map<@Nullable Object, List<@Nullable Object>> groups = new HashMap<>();
        for (int row = 0; row < values.size(); row++) {
            groups.computeIfAbsent(values.get(row), value -> new ArrayList<>())
                    .add(label.values().get(row));
            if (3 * groups.size() > values.size()) {
                return false;
            }
        }
        long errors = groups.values().stream().mapToLong(Leaks::minority).sum();
        List<@Nullable Object> shared = new ArrayList<>();
        groups.values().stream().filter(group -> group.size() > 1).forEach(shared::addAll);
        return isRare(errors, minority(shared));
    }

    /** Whether the rows, sorted by a number, are sorted by the label or fall into one run for each class. */
    private static boolean sorts(SampledColumn feature, SampledColumn label) {
        double[] x = feature.numbers();
        List<Integer> order = IntStream.range(0, x.length)
                .filter(row -> !Double.isNaN(x[row]))
                .boxed()
                .sorted(Comparator.comparingDouble(row -> x[row]))
                .toList();
        List<@Nullable Object> labels = new ArrayList<>();
        order.forEach(row -> labels.add(label.values().get(row)));
        long classes = new HashSet<>(labels).size();
        boolean isFine = 3 * classes > labels.size();
        long rises = 0;
        long falls = 0;
        for (int i = 1; i < labels.size(); i++) {
            if (isFine && x[order.get(i)] == x[order.get(i - 1)]) {
                continue; // Rounding has merged two neighbours.
            }
            int change = labels.get(i) instanceof Double now && labels.get(i - 1) instanceof Double before
                    ? Double.compare(now, before)
                    : String.valueOf(labels.get(i)).compareTo(String.valueOf(labels.get(i - 1)));
            rises += change > 0 ? 1 : 0;
            falls += change < 0 ? 1 : 0;
        }
        long surplus = label.type() == ColumnType.TEXT ? rises + falls - (classes - 1) : Math.min(rises, falls);
        return 2 * order.size() > x.length
                && isRare(surplus, minority(labels) - (label.type() == ColumnType.TEXT ? classes : 0))
                && (isFine ? 0.8 : 1) * classes <= feature.distinct();
    }

    private static List<Leak> pairs(SampledColumn label, List<SampledColumn> columns) {
        List<Leak> leaks = new ArrayList<>();
        double[] y = label.numbers();
        long varying = minority(label.values());
        // Large terms, such as times in milliseconds, must not make a tolerance that hides the whole label.
        double[] sorted =
                DoubleStream.of(y).filter(Double::isFinite).sorted().distinct().toArray();
        double widest =
                sorted.length == 0 ? 0 : EXCEPTIONS * (sorted[3 * sorted.length / 4] - sorted[sorted.length / 4]);
        List<double[]> x = columns.stream().map(SampledColumn::numbers).toList();
        for (int i = 0; i < x.size(); i++) {
            for (int j = 0; j < x.size(); j++) {
                for (Formula formula : Formula.values()) {
                    boolean isSymmetric = formula == Formula.SUM || formula == Formula.PRODUCT;
                    if ((isSymmetric ? i < j : i != j) && gives(y, x.get(i), x.get(j), formula, varying, widest)) {
                        List<String> names =
                                List.of(columns.get(i).name(), columns.get(j).name());
                        leaks.add(new Leak(
                                names,
                                "The label " + label.name() + " is the "
                                        + formula.name().toLowerCase(Locale.ROOT) + " of the columns "
                                        + String.join(" and ", names)));
                        break;
                    }
                }
            }
        }
        return leaks;
    }

    private static boolean gives(double[] y, double[] a, double[] b, Formula formula, long varying, double widest) {
        long errors = 0;
        long unknown = 0;
        for (int row = 0; row < y.length && isRare(errors, varying); row++) {
            double miss = Math.abs(formula.of(a[row], b[row]) - y[row]);
            unknown += Double.isNaN(miss) ? 1 : 0;
            double rounding = Math.min(widest, TOLERANCE * formula.scale(a[row], b[row]));
            errors += miss > rounding + TOLERANCE * Math.abs(y[row]) ? 1 : 0;
        }
        return isRare(errors, varying - unknown);
    }

    /** Returns the number of values that differ from the most frequent one. */
    private static long minority(List<@Nullable Object> values) {
        Map<@Nullable Object, Integer> counts = new HashMap<>();
        values.forEach(value -> counts.merge(value, 1, Integer::sum));
        return values.size()
                - counts.values().stream().mapToLong(count -> count).max().orElse(0);
    }

    private static boolean isRare(long errors, long errorsOfConstant) {
        return errorsOfConstant >= FEWEST_ROWS && errors <= EXCEPTIONS * errorsOfConstant;
    }
}
