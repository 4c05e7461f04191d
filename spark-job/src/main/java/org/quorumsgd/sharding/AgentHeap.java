package org.quorumsgd.sharding;

/**
 * The heap that an agent of a sharded run is estimated to take beside its slices.
 *
 * @param atWorkBytes while it steps or answers
 * @param restingBytes while another agent has its core
 */
public record AgentHeap(double atWorkBytes, double restingBytes) {
    /** Leaves slices no room. */
    public static final AgentHeap ALL = new AgentHeap(Double.POSITIVE_INFINITY, 0);
}
