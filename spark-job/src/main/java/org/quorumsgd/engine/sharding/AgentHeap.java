package org.quorumsgd.engine.sharding;

/**
 * The heap that an agent of a sharded run is estimated to take beside its slices.
 *
 * @param atWorkBytes while it steps or answers
 * @param restingBytes while another agent has its core
 * @param usesFiles whether its vectors and all slices lie in files
 */
public record AgentHeap(double atWorkBytes, double restingBytes, boolean usesFiles) {
    /** Leaves slices no room. */
    public static final AgentHeap ALL = new AgentHeap(Double.POSITIVE_INFINITY, 0);

    public AgentHeap(double atWorkBytes, double restingBytes) {
        this(atWorkBytes, restingBytes, false);
    }

    AgentHeap withFiles() {
        return new AgentHeap(atWorkBytes, restingBytes, true);
    }
}
