package org.quorumsgd.score;

import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.util.AccumulatorV2;
import org.quorumsgd.agent.EvaluationSums;

/** The sums of each partition, added in the order of partitions: a task that runs again changes nothing. */
final class PartitionSums extends AccumulatorV2<PartitionSums.Shard, EvaluationSums> {
    private static final long serialVersionUID = 1L;

    /** What one partition has found. */
    record Shard(int partition, EvaluationSums sums) {}

    private final TreeMap<Integer, EvaluationSums> shards = new TreeMap<>();

    @Override
    public synchronized boolean isZero() {
        return shards.isEmpty();
    }

    @Override
    public synchronized AccumulatorV2<Shard, EvaluationSums> copy() {
        PartitionSums copy = new PartitionSums();
        copy.shards.putAll(shards);
        return copy;
    }

    @Override
    public synchronized void reset() {
        shards.clear();
    }

    @Override
    public synchronized void add(Shard shard) {
        shards.put(shard.partition, shard.sums);
    }

    @Override
    public synchronized void merge(AccumulatorV2<Shard, EvaluationSums> other) {
        shards.putAll(((PartitionSums) other).shards);
    }

    @Override
    public synchronized EvaluationSums value() {
        EvaluationSums sums = EvaluationSums.ZERO;
        for (Map.Entry<Integer, EvaluationSums> shard : shards.entrySet()) {
            sums = sums.plus(shard.getValue());
        }
        return sums;
    }
}
