package org.quorumsgd.engine.sharding;

import java.nio.FloatBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/**
 * Makes the agents' estimates of their compressed messages, each slice where it will be summed and where its base lies since the
 * last round: only the messages travel.
 *
 * @param senders where each agent has left its message
 * @param bases of each agent's message, sharded
 * @param sent the group of the messages
 * @param estimates the group of what is made of them
 * @param tasks how many share the slices
 */
record ShardedMessages(
        Compression compression,
        List<SliceBlocks.Holder> senders,
        List<Vector> bases,
        int sent,
        int estimates,
        int tasks)
        implements Order.Work<Integer, Integer> {
    /** In this JVM. */
    static void leave(int group, int agent, int coordinates, byte[][] message) {
        for (int slice = 0; slice < message.length; slice++) {
            SliceBlocks.write(ShardedVector.block(group, agent, coordinates, slice), message[slice]);
        }
    }

    /** The estimates, in agent order. */
    List<Vector> receive(ShardTasks workers) {
        List<SliceBlocks.Holder> holders = workers.run("messages", tasks, this).stream()
                .map(ShardTasks.Done::holder)
                .toList();
        return IntStream.range(0, bases.size())
                .<Vector>mapToObj(agent -> new ShardedVector(estimates, agent, coordinates(), holders))
                .toList();
    }

    @Override
    public Integer apply(Integer task) {
        for (int slice = task; slice < Slices.count(coordinates()); slice += tasks) {
            byte[][] parts = fetch(slice);
            for (int agent = 0; agent < parts.length; agent++) {
                float[] estimate = compression.received(Slices.of(bases.get(agent), slice), parts[agent]);
                SliceBlocks.write(
                        ShardedVector.block(estimates, agent, coordinates(), slice), FloatBuffer.wrap(estimate));
            }
        }
        return task;
    }

    private byte[][] fetch(int slice) {
        byte[][] parts = new byte[senders.size()][(int) compression.bytes(Slices.length(coordinates(), slice))];
        SliceFetching.read(IntStream.range(0, parts.length)
                .mapToObj(agent -> new SliceFetching.Wanted(
                        senders.get(agent),
                        ShardedVector.block(sent, agent, coordinates(), slice),
                        SliceReaders.bytes(parts[agent])))
                .toList());
        return parts;
    }

    private int coordinates() {
        return bases.get(0).length();
    }
}
