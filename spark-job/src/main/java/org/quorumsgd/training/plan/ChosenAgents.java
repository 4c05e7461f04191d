package org.quorumsgd.training.plan;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;
import org.quorumsgd.config.TableSize;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.platform.resources.Processor;
import org.quorumsgd.training.preflight.MemoryNeeds;
import org.quorumsgd.training.workload.MemoryEstimate;

/**
 * The number of agents that {@code init} and {@code fit} choose. docs/tables.md summarises the rules for tables.
 *
 * @param reason what decided it, in words
 */
public record ChosenAgents(int count, String reason) {
    /** Training takes time in proportion to rows / p, and the driver's part of the rounds to p. They are about equal at p^2 = rows / this. */
    private static final double ROWS_PER_SQUARE = 2500;

    private static final int MOST = 256;

    /** The memory check counts the vectors that a run cannot do without. This factor leaves room for moments, copies in transit and Spark. */
    private static final double HEADROOM = 4;

    /** A cluster grows by one executor for so many training images. */
    private static final int IMAGES_PER_AGENT = 5_000;
    /** Beyond this number, the learning rate for images no longer grows with the joint minibatch. */
    private static final int MOST_REQUESTED = 16;

    /** What the agents depend on in a table. */
    record Table(long trainingRows, long parameters, double vocabularyBytes) {}

    /** @param groups those that the user has stated */
    static ChosenAgents forTable(ClusterFacts facts, Processor processor, Table table, Optional<Integer> groups) {
        ClusterSize cluster = facts.planned().usedBy(processor).besideVocabularies(table.vocabularyBytes);
        return groups.map(count -> of(cluster, table.trainingRows, table.parameters, count))
                .orElseGet(() -> of(cluster, table.trainingRows, table.parameters));
    }

    /** Chooses one agent for each core of a machine, or for each executor of a cluster, unless the data set is small. */
    static ChosenAgents forImages(ClusterFacts cluster, int images) {
        int grown = cluster.isDynamic()
                ? Math.min(
                        Math.min(MOST_REQUESTED, images / IMAGES_PER_AGENT),
                        cluster.planned().executors())
                : 0;
        return images < ImageRecipe.LARGE_DATA_SET
                ? new ChosenAgents(2, "because the data set is small")
                : new ChosenAgents(
                        Math.max(2, Math.max(cluster.machines(), grown)), "one for each executor or local core");
    }

    static ChosenAgents forSlots(ClusterSize cluster) {
        return new ChosenAgents(
                Math.max(2, cluster.slots()),
                "for " + cluster.slots() + (cluster.slots() == 1 ? " task slot" : " task slots"));
    }

    Setting setting() {
        return Setting.of(Keys.AGENTS, count, text());
    }

    /** Chooses for an ensemble whose size follows from the rows. It is a power of two, which usual numbers of slots share evenly. */
    public static ChosenAgents of(ClusterSize cluster, long trainingRows, long parameters) {
        // A single group is sharded if the driver is too small.
        int vectors = MemoryNeeds.VECTORS_OF_A_GROUP + (int) MemoryNeeds.VECTORS_OF_A_REPORT;
        double inDriver = cluster.driverHeapBytes() / (HEADROOM * vectors * Float.BYTES * parameters);
        int fitting = (int) Math.max(1, Math.min(inDriver, fitting(cluster, parameters)));
        int groups = Integer.highestOneBit(Math.min(fitting, TableSize.mostGroups(trainingRows)));
        return of(cluster, trainingRows, parameters, groups, cluster.hasGpus() ? 1 : groups);
    }

    /** Chooses a multiple of a given number of groups. */
    public static ChosenAgents of(ClusterSize cluster, long trainingRows, long parameters, int groups) {
        return of(cluster, trainingRows, parameters, groups, groups);
    }

    private static ChosenAgents of(ClusterSize cluster, long rows, long parameters, int groups, int multiple) {
        int useful = (int) Math.max(Math.max(2, groups), Math.min(MOST, Math.sqrt(rows / ROWS_PER_SQUARE)));
        ChosenAgents byRows = new ChosenAgents(useful, "because more would not be faster on a table of this size");
        ChosenAgents byMemory = new ChosenAgents(fitting(cluster, parameters), "because no more fit into memory");
        ChosenAgents byPlaces =
                cluster.hasGpus() ? new ChosenAgents(cluster.executors(), "one for each GPU") : forSlots(cluster);
        ChosenAgents least = Stream.of(byPlaces, byRows, byMemory)
                .min(Comparator.comparingInt(ChosenAgents::count))
                .orElseThrow();
        int perGroup = Math.max(1, least.count / multiple);
        return multiple > 1 && perGroup == 1
                ? new ChosenAgents(multiple, "one for each member of the ensemble")
                : new ChosenAgents(perGroup * multiple, least.reason);
    }

    private static int fitting(ClusterSize cluster, long parameters) {
        double each = Math.floor(cluster.heapBytes() / (HEADROOM * MemoryEstimate.VECTORS * Float.BYTES * parameters));
        return (int) (Math.max(1, each) * cluster.executors());
    }

    /** Returns the line that reports the choice. */
    public String text() {
        return "Agents: " + count + ", " + reason + ". With agents = " + count
                + ", the cluster's size does not change the result.";
    }
}
