package org.quorumsgd.data.table.scan;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.storage.StorageLevel;

/** The frequent values of the columns that a scan cannot count alone, with their rows. They stay on the executors until some are asked for. */
final class CountedValues implements AutoCloseable {
    private final List<Slot> slots;
    private final JavaRDD<TextCounts> blocks;

    /** @param blocks in which a column's number is its index among the slots */
    CountedValues(List<Slot> slots, JavaRDD<TextCounts> blocks) {
        this.slots = slots;
        this.blocks = blocks.persist(StorageLevel.MEMORY_AND_DISK());
    }

    Map<Slot, CountHistogram> histograms() {
        int columns = slots.size();
        CountHistogram[] found =
                Stream.generate(CountHistogram::new).limit(columns).toArray(CountHistogram[]::new);
        if (columns > 0) {
            found = blocks.treeAggregate(
                    found,
                    (sums, block) -> {
                        block.forEach((column, text, rows) -> sums[column].add(rows, text.numBytes()));
                        return sums;
                    },
                    (sums, others) -> {
                        Arrays.setAll(sums, column -> sums[column].plus(others[column]));
                        return sums;
                    });
        }
        return bySlot(List.of(found));
    }

    Map<Slot, SortedMap<String, Long>> collect(Function<Slot, CountHistogram.Cut> cutOf) {
        CountHistogram.Cut[] cuts = slots.stream().map(cutOf).toArray(CountHistogram.Cut[]::new);
        List<SortedMap<String, Long>> counts = Stream.<SortedMap<String, Long>>generate(TreeMap::new)
                .limit(cuts.length)
                .toList();
        if (cuts.length > 0) {
            blocks.map(block -> kept(block, cuts))
                    .collect()
                    .forEach(block -> block.forEach(
                            (column, text, rows) -> counts.get(column).put(text.toString(), rows)));
        }
        return bySlot(counts);
    }

    private static TextCounts kept(TextCounts block, CountHistogram.Cut[] cuts) {
        TextCounts kept = new TextCounts();
        block.forEach((column, text, rows) -> {
            if (cuts[column].keeps(text, rows)) {
                kept.add(column, text, rows);
            }
        });
        return kept;
    }

    private <T> Map<Slot, T> bySlot(List<T> values) {
        return IntStream.range(0, slots.size()).boxed().collect(Collectors.toMap(slots::get, values::get));
    }

    @Override
    public void close() {
        blocks.unpersist(blocks.context().isLocal());
    }
}
