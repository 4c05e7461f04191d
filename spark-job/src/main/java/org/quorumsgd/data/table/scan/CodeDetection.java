package org.quorumsgd.data.table.scan;

import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleBiFunction;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.StatedKinds;
import org.quorumsgd.data.table.column.TextKind;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.features.BinFitter;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Code;
import org.quorumsgd.random.RandomStreams;

/**
 * Decides from the sample which whole numbers are codes, and which pairs of categorical values say more about the label than each alone.
 *
 * <p>A code has more than {@link #FEW_VALUES} values, of which equal ones have similar labels and neighbouring ones do
 * not. It must also pass the test of {@link DetailDetection}, alone or with another category. In a table that is much
 * larger than the sample, a name such as {@code user_id} or erratic frequencies suffice, unless the frequent values are
 * round, as prices are.
 *
 * @param targets the sampled {@link LabelTargets}
 * @param rows the number of training rows
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares detections
public record CodeDetection(SelectedColumns columns, SampleColumns sample, double[][] targets, long rows) {
    /** Bins tell so many values apart. */
    private static final int FEW_VALUES = BinFitter.BINS + 1;

    /** In standard deviations. */
    private static final double SIGNIFICANT = 4;

    private static final double OVERWHELMING = 40;

    private static final int MOST_PAIRED = 10;
    private static final int MOST_PAIRS = 24;

    /** Each pair costs time for every row, so weak pairs are added only up to this product of pairs and rows. */
    private static final long MOST_WEAK_CELLS = 4_000_000;

    private static final Pattern NAME_OF_A_CODE =
            Pattern.compile("(?i:(.*[_\\W])?(id|key|sku|zip)|.*code)|.*[a-z]I[dD]");

    /** Returns whether a column is named as ids and codes are. */
    public static boolean isNameOfACode(String name) {
        return NAME_OF_A_CODE.matcher(name).matches();
    }

    /** Returns whether an element of a column with so many is a code if its values look like one. */
    static boolean looksAt(Feature feature, int element, int length) {
        return feature.stated().of(element) == StatedKinds.Kind.DETECTED
                && !feature.isDate()
                && length <= BinFitter.LONGEST_BINNED;
    }

    /** Returns the numbers that are stated or found to be codes.  */
    List<Slot> codes(DetailDetection detail) {
        Map<Slot, Verdict> verdicts = new LinkedHashMap<>();
        for (int i = 0; i < columns.features().size(); i++) {
            Feature feature = columns.features().get(i);
            int length = feature.kind().hasNumbers() ? sample.values()[i].length : 0;
            for (int j = 0; j < length; j++) {
                Slot slot = new Slot(i, j);
                verdicts.put(
                        slot,
                        feature.stated().of(j).isCategorical()
                                ? Verdict.CODE
                                : looksAt(feature, j, length) ? verdict(slot, feature.name()) : Verdict.NUMBER);
            }
        }
        verdicts.values().removeIf(Verdict.NUMBER::equals);
        List<Slot> texts = IntStream.range(0, columns.features().size())
                .filter(i -> columns.features().get(i).kind() instanceof TextKind)
                .mapToObj(i -> new Slot(i, 0))
                .toList();
        return verdicts.keySet().stream()
                .filter(slot -> verdicts.get(slot) == Verdict.CODE
                        || detail.valuesPay(slot, Stream.concat(verdicts.keySet().stream(), texts.stream())))
                .toList();
    }

    private enum Verdict {
        NUMBER,
        CODE_IF_IT_PAYS,
        CODE
    }

    /** Rows with the same code have similar labels, and rows with neighbouring codes do not. */
    private Verdict verdict(Slot slot, String name) {
        double[] x = sample.of(slot);
        double largest =
                columns.features().get(slot.feature()).storage().isIntegral() ? Double.MAX_VALUE : Code.LARGEST;
        if (DoubleStream.of(x)
                .anyMatch(
                        value -> Double.isFinite(value) && (value != Math.rint(value) || Math.abs(value) > largest))) {
            return Verdict.NUMBER;
        }
        ValueGroups groups = sample.groups(slot);
        if (groups.count() <= FEW_VALUES) {
            return ValueGroups.of(x.length, row -> Double.isFinite(x[row]), row -> Float.floatToIntBits((float) x[row]))
                                    .count()
                            < groups.count()
                    ? Verdict.CODE
                    : Verdict.NUMBER;
        }
        ValueGroups.Evidence evidence = groups.evidence(targets);
        double ofIdentity = evidence.within() - Math.max(0, evidence.nearby());
        boolean isShown = ofIdentity > OVERWHELMING || ofIdentity > Math.max(SIGNIFICANT, evidence.nearby());
        // The sample of a large table has too few rows of each id to show a weak effect.
        boolean isLikely = isPartial()
                && repeats(groups)
                && (NAME_OF_A_CODE.matcher(name).matches()
                        || (spikes(groups).count() >= 10 && !isOftenRound(x, groups)));
        return isLikely ? Verdict.CODE : isShown ? Verdict.CODE_IF_IT_PAYS : Verdict.NUMBER;
    }

    /** Returns whether rows of one day have more similar labels than rows of neighbouring days, as after a storm or a campaign. */
    public boolean daysMatter(Slot date) {
        ValueGroups days = days(date);
        ValueGroups.Evidence evidence = days.evidence(targets);

        return days.count() > FEW_VALUES && evidence.within() - Math.max(0, evidence.nearby()) > SIGNIFICANT;
    }

    /** Returns whether most of what a categorical column says about the newest fifth of the rows cannot be learnt from the older ones. */
    public boolean fades(Slot slot, Slot date) {
        double[] days = sample.of(date);
        double[] sorted =
                DoubleStream.of(days).filter(Double::isFinite).sorted().toArray();
        ValueGroups groups = sample.groups(slot);
        if (sorted.length == 0 || groups.count() <= FEW_VALUES) {
            return false;
        }
        double start = Math.max(sorted[4 * sorted.length / 5], Math.nextUp(sorted[0]));
        return Stream.of(targets).anyMatch(target -> groups.fading(target, row -> days[row] >= start) > SIGNIFICANT);
    }

    /**
     * Returns whether the newest labels forecast later ones better than the mean of all earlier ones does. It tries five points in time, each with
     * the sixteenth of the rows before it and the fifth after it.
     */
    public boolean levelLasts(Slot date) {
        double[] days = sample.of(date);
        int[] order = IntStream.range(0, days.length)
                .filter(row -> Double.isFinite(days[row]))
                .boxed()
                .sorted(Comparator.comparingDouble(row -> days[row]))
                .mapToInt(Integer::intValue)
                .toArray();
        double gain = 0;
        for (double[] target : targets) {
            ToDoubleBiFunction<Integer, Integer> mean = (from, to) -> Arrays.stream(order, from, to)
                    .mapToDouble(row -> target[row])
                    .average()
                    .orElse(0);
            for (int tenths = 4; tenths <= 8; tenths++) {
                int cut = order.length * tenths / 10;
                double later = mean.applyAsDouble(cut, cut + order.length / 5);
                double byAll = later - mean.applyAsDouble(0, cut);
                double byNewest = later - mean.applyAsDouble(cut - order.length / 16, cut);
                gain += byAll * byAll - byNewest * byNewest;
            }
        }
        return gain >= 0;
    }

    /**
     * Sums the sampled rows as label statistics do, by the exact values of some numbers and then by fold. Equal rows have one fold.
     *
     * @param foldBits those of a key that hold the fold
     * @param fixedPoint by which weights and labels are multiplied
     */
    public LongSums sumsByValues(List<Slot> slots, int foldBits, double fixedPoint) {
        int[] ofRow = slots.stream()
                .map(sample::groups)
                .reduce(ValueGroups::and)
                .orElseThrow()
                .ofRow();
        LongSums sums = new LongSums(2 + targets.length);
        for (int row = 0; row < ofRow.length; row++) {
            long hash = 0;
            for (double[][] feature : sample.values()) {
                hash = feature.length == 0
                        ? hash
                        : RandomStreams.absorb(hash, Double.doubleToLongBits(feature[0][row]));
            }
            long[] terms = new long[2 + targets.length];
            terms[0] = 1;
            terms[1] = Math.round(fixedPoint * sample.weights()[row]);
            for (int target = 0; target < targets.length; target++) {
                terms[2 + target] = Math.round(fixedPoint * targets[target][row]);
            }
            sums.add((ofRow[row] + 1L) << foldBits | Math.floorMod(hash, 1 << foldBits), terms, 0);
        }
        return sums;
    }

    ValueGroups days(Slot date) {
        double[] x = sample.of(date);
        return ValueGroups.of(
                x.length, row -> Math.abs(x[row]) < CalendarPart.FURTHEST_DAYS, row -> (long) Math.floor(x[row]));
    }

    private boolean isPartial() {
        return rows > 3L * sample.rows();
    }

    private boolean repeats(ValueGroups groups) {
        return groups.companions() * rows / sample.rows() >= 0.2;
    }

    /** The frequent values of an amount of money mostly end in 0, 5 or 9. Of a code's, three in ten do. */
    private static boolean isOftenRound(double[] x, ValueGroups groups) {
        double[] values = DoubleStream.of(x)
                .filter(Double::isFinite)
                .map(value -> value + 0.0)
                .sorted()
                .distinct()
                .toArray();
        return values.length == groups.count()
                && spikes(groups)
                                .filter(i -> values[i] % 5 == 0 || Math.abs(values[i] % 10) == 9)
                                .count()
                        > 0.7 * spikes(groups).count();
    }

    /** Neighbouring values of a quantity are about equally frequent. */
    private static IntStream spikes(ValueGroups groups) {
        int[] sizes = groups.sizes();
        return IntStream.range(1, sizes.length - 1).filter(i -> sizes[i] > 10 * Math.max(sizes[i - 1], sizes[i + 1]));
    }

    /** Returns whether rows with the same value have similar labels. */
    boolean mayMatter(Slot slot) {
        return sample.groups(slot).evidence(targets).within() > 2;
    }

    /** Returns whether rows often have the same features and another label. Equal rows are then separate observations, and no duplicates. */
    public boolean rowsCoincide() {
        long[] hashes = new long[sample.rows()];
        for (int i = 0; i < sample.values().length; i++) {
            int[] lowBits = sample.lowBits()[i];
            for (double[] x : sample.values()[i]) {
                Arrays.setAll(
                        hashes,
                        row -> RandomStreams.absorb(
                                RandomStreams.absorb(hashes[row], lowBits[row]), Double.doubleToLongBits(x[row])));
            }
        }
        return ValueGroups.of(hashes.length, row -> true, row -> hashes[row]).companions() * rows / hashes.length
                >= 0.02;
    }

    /** Returns the pairs whose rows have similar labels beyond what each of the two values explains, the strongest first. Where one pair
     * clearly does, the weaker pairs of useful columns help too.
     */
    public List<List<Slot>> pairs(List<Slot> categorical) {
        Map<Slot, Double> single = new LinkedHashMap<>();
        for (Slot slot : categorical) {
            ValueGroups groups = sample.groups(slot);
            if (groups.count() > FEW_VALUES) {
                single.put(slot, groups.evidence(targets).within());
            }
        }
        List<Slot> slots = strongest(single, MOST_PAIRED);
        List<ValueGroups> groups = slots.parallelStream().map(sample::groups).toList();
        Map<List<Slot>, Double> pairs = new LinkedHashMap<>();
        IntStream.range(0, slots.size())
                .parallel()
                .mapToObj(a -> {
                    Map<List<Slot>, Double> own = new LinkedHashMap<>();
                    double[][] residuals = groups.get(a).residuals(targets);
                    for (int b = a + 1; b < slots.size(); b++) {
                        ValueGroups both = groups.get(a).and(groups.get(b));
                        double within = both.evidence(groups.get(b).residuals(residuals))
                                .within();
                        if ((within > SIGNIFICANT || single.getOrDefault(slots.get(b), 0.0) > SIGNIFICANT)
                                && both.count()
                                        > 1.1
                                                * (groups.get(a).count()
                                                        + groups.get(b).count())) {
                            own.put(List.of(slots.get(a), slots.get(b)), within);
                        }
                    }
                    return own;
                })
                .forEachOrdered(pairs::putAll);
        long clear =
                pairs.values().stream().filter(within -> within > SIGNIFICANT).count();
        long affordable = Math.min(MOST_PAIRS / targets.length, Math.max(clear, MOST_WEAK_CELLS / Math.max(1, rows)));
        return clear > 0 ? strongest(pairs, (int) affordable) : List.of();
    }

    private static <T> List<T> strongest(Map<T, Double> scores, int most) {
        return scores.entrySet().stream()
                .sorted(Map.Entry.<T, Double>comparingByValue().reversed())
                .limit(most)
                .map(Map.Entry::getKey)
                .toList();
    }
}
