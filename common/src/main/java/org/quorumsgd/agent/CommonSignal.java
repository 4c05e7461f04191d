package org.quorumsgd.agent;

import java.io.Serializable;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.JoinedVector;
import org.quorumsgd.vector.Vector;

/**
 * What all agents feel of each other in a round. With several {@link Groups}, each vector holds those of the groups one after another.
 *
 * @param position the quorum variable q, shape (n,)
 * @param velocity the mean velocity vbar, shape (n,); of length 0 when velocities are not coupled
 */
public record CommonSignal(Vector position, Vector velocity) implements Serializable {
    /** A signal that couples positions only. */
    public static CommonSignal of(Vector position) {
        return new CommonSignal(position, HeapVector.zeros(0));
    }

    /** Returns the signal of the agent's group, whose vectors have {@code dimension} coordinates. */
    public CommonSignal ofAgent(int agent, int dimension) {
        if (position.length() <= dimension) {
            return this;
        }
        int groups = position.length() / dimension;
        return new CommonSignal(
                JoinedVector.part(position, agent % groups, groups),
                JoinedVector.part(velocity, agent % groups, groups));
    }
}
