package org.quorumsgd.data.table.scan;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.data.table.column.ColumnScan;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.KeyedKind;
import org.quorumsgd.run.Part;

/**
 * The categories that are frequent enough to be learnt. They depend on neither the order of the rows nor their partitions.
 *
 * @param codes the numbers that are codes
 * @param histograms of the codes, and of the columns that have more texts than the scan holds
 * @param collected the values of these columns that a model can use
 * @param mostIds how many values of an id get an index, unless more have weights
 */
public record Vocabularies(
        TableScan scan,
        List<Slot> codes,
        Map<Slot, CountHistogram> histograms,
        Map<Slot, SortedMap<String, Long>> collected,
        int mostIds) {
    /** Only the most frequent so many categories of a column get an index. */
    static final int MOST_CATEGORIES = 1 << 22;

    /** The values of a column that has more may be ids. */
    public static final int FEW_CATEGORIES = 30;

    private static final int FEWEST_STORED_ROWS = 5;

    /**
     * Collects the values that will get weights or statistics.
     *
     * @throws InvalidInputException if the driver has no room for them
     */
    static Vocabularies of(CountedValues counted, List<Slot> codes, IdRule rule, LabelTargets targets) {
        if (!rule.selected().binned()) {
            return new Vocabularies(rule.scan(), codes, Map.of(), Map.of(), 0);
        }
        Vocabularies sizes = new Vocabularies(rule.scan(), codes, counted.histograms(), Map.of(), 0);
        List<Feature> features = rule.selected().features();
        List<Slot> ids = Stream.concat(
                        IntStream.range(0, features.size()).mapToObj(i -> new Slot(i, 0)), codes.stream())
                .distinct()
                .parallel()
                .filter(slot -> !(features.get(slot.feature()).kind() instanceof KeyedKind))
                .filter(slot -> rule.isId(slot, sizes.histogram(slot)))
                .toList();
        long days = features.stream().filter(Feature::isDate).count();
        // One place is that of missing values.
        int mostIds = targets.mostValues(Math.max(1, ids.size() + days)) - 1;
        ToLongFunction<Slot> wanted = slot -> {
            CountHistogram all = sizes.histogram(slot);
            long used = ids.contains(slot) ? Math.max(mostIds, all.valuesFrom(IdRule.MANY_ROWS)) : Long.MAX_VALUE;
            return Math.min(Math.min(MOST_CATEGORIES, used), all.valuesFrom(0));
        };
        VocabularyMemory.require(
                sizes.histograms.keySet().stream()
                        .map(slot -> new VocabularyMemory(
                                features.get(slot.feature()).name(),
                                wanted.applyAsLong(slot),
                                sizes.histogram(slot).meanTextBytes()))
                        .toList(),
                Runtime.getRuntime().maxMemory());
        return new Vocabularies(
                rule.scan(),
                codes,
                sizes.histograms,
                counted.collect(slot -> sizes.histogram(slot).cut(wanted.applyAsLong(slot))),
                mostIds);
    }

    /** Describes all frequent values of a column, collected or not. */
    public CountHistogram histogram(Slot slot) {
        CountHistogram counted = histograms.get(slot);
        return counted == null ? CountHistogram.of(counts(slot)) : counted;
    }

    /** Returns the number of training rows of each collected category that has at least {@link #fewestRowsOfAnId}; not to be written to. */
    public SortedMap<String, Long> counts(Slot slot) {
        SortedMap<String, Long> large = collected.get(slot);
        return large == null ? frequent(scan.column(slot.feature()).counts()) : large;
    }

    /** Does the same for the rows of a code's keys. */
    public SortedMap<String, Long> counts(LongSums keys) {
        SortedMap<String, Long> counts = new TreeMap<>();
        IntStream.range(0, keys.size())
                .forEach(entry -> counts.put(Long.toString(keys.key(entry)), keys.sum(entry, 0)));
        return frequent(counts);
    }

    private SortedMap<String, Long> frequent(SortedMap<String, Long> counts) {
        long fewest = fewestRowsOfAnId(scan);
        counts.values().removeIf(count -> count < fewest);
        return counts;
    }

    /** A model must not name a person with fewer rows, or tell their labels. */
    public static long fewestStoredRows(TableScan scan) {
        return Math.max(scan.keepsRareIds() ? 1 : FEWEST_STORED_ROWS, fewestRowsOfAnId(scan));
    }

    /** Ids with so many rows are counted. The tests for leaks need the rare ones, although they are not stored. */
    public static long fewestRowsOfAnId(TableScan scan) {
        return scan.count(Part.TRAINING) <= ColumnScan.MOST_COUNTED ? 1 : fewestRows(scan);
    }

    /** A category needs 2 training rows in a table of up to 100,000, and one more for each further factor of 10. */
    public static long fewestRows(TableScan scan) {
        return Math.max(2, Long.toString(scan.count(Part.TRAINING) - 1).length() - 3);
    }
}
