package org.quorumsgd.config;

/** Where the agents of a run live. */
public enum AgentPlacement implements Choice {
    /** Packed in local mode and for small runs of a batch, sharded where the driver of a cluster has no room, otherwise spread. */
    AUTO,
    /** Each in a task of a Spark job. */
    SPREAD,
    /** All in one JVM: the driver's, or that of a task. */
    PACKED,
    /** Each in a task, and their vectors stay on the executors, in slices. */
    SHARDED
}
