package org.quorumsgd.score;

import java.util.Objects;
import java.util.TreeMap;
import org.apache.spark.util.AccumulatorV2;

/**
 * Adds the tallies of the partitions, each once and in the order of the partitions, so that neither a task that runs again nor the order in
 * which tasks end changes the result. The driver keeps only those tallies that are still waiting for an earlier one.
 */
final class PartitionTallies extends AccumulatorV2<PartitionTallies.Shard, Tally> {
    private static final long serialVersionUID = 1L;

    /** What one partition has found. */
    record Shard(int partition, Tally tally) {}

    private final TreeMap<Integer, Tally> waiting = new TreeMap<>();
    private Tally added = new Tally();
    private int next;

    @Override
    public synchronized boolean isZero() {
        return next == 0 && waiting.isEmpty();
    }

    @Override
    public synchronized AccumulatorV2<Shard, Tally> copy() {
        PartitionTallies copy = new PartitionTallies();
        copy.waiting.putAll(waiting);
        copy.added.add(added);
        copy.next = next;
        return copy;
    }

    @Override
    public synchronized void reset() {
        waiting.clear();
        added = new Tally();
        next = 0;
    }

    @Override
    public synchronized void add(Shard shard) {
        waiting.put(shard.partition, shard.tally);
    }

    /** Takes over what a task has added. */
    @Override
    public synchronized void merge(AccumulatorV2<Shard, Tally> other) {
        waiting.putAll(((PartitionTallies) other).waiting.tailMap(next));
        while (waiting.containsKey(next)) {
            added.add(Objects.requireNonNull(waiting.remove(next++)));
        }
    }

    @Override
    public synchronized Tally value() {
        Tally all = new Tally();
        all.add(added);
        waiting.values().forEach(all::add);
        return all;
    }
}
