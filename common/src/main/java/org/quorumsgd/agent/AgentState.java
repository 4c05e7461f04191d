package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.function.UnaryOperator;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * All that an agent carries from round to round. Immutable: no one writes to its vectors.
 *
 * @param agent index i in 0 .. p-1
 * @param step local steps done so far
 * @param position x^i, shape (n,)
 * @param velocity v^i, shape (n,); zeros without momentum
 * @param squares mean of squared gradients, shape (n,); of length 0 before the first step of an optimiser that keeps one, and for others
 * @param statistics running statistics of the model, shape (m,): state of the model, which no coupling pulls
 * @param estimate xhat^i, what its compressed or delayed messages have told of x^i, shape (n,), in host memory; of length 0 if that is x^i itself
 * @param optimiserState what an optimiser outside the JVM remembers, in its own encoding and in host memory; otherwise of length 0
 */
public record AgentState(
        int agent,
        long step,
        Vector position,
        Vector velocity,
        Vector squares,
        Vector statistics,
        Vector estimate,
        Vector optimiserState)
        implements Serializable {
    /** Of an agent whose position the others know as it is. */
    public AgentState(int agent, long step, Vector position, Vector velocity, Vector squares, Vector statistics) {
        this(agent, step, position, velocity, squares, statistics, HeapVector.zeros(0), HeapVector.zeros(0));
    }

    /** Of an agent without squares. */
    public AgentState(int agent, long step, Vector position, Vector velocity, Vector statistics) {
        this(agent, step, position, velocity, HeapVector.zeros(0), statistics);
    }

    /** Returns this state with its stored vectors read onto the heap. */
    public AgentState onHeap() {
        return map(VectorStore.HEAP::hold);
    }

    /** Returns this state with each vector replaced. */
    public AgentState map(UnaryOperator<Vector> copy) {
        return new AgentState(
                agent,
                step,
                copy.apply(position),
                copy.apply(velocity),
                copy.apply(squares),
                copy.apply(statistics),
                copy.apply(estimate),
                copy.apply(optimiserState));
    }

    /** Where the others take it to be. */
    public Vector knownPosition() {
        return estimate.length() == 0 ? position : estimate;
    }

    /** Returns this state as that of an agent whose last message was of an earlier one. */
    AgentState knownAs(AgentState sent) {
        return new AgentState(
                agent, step, position, velocity, squares, sent.statistics, sent.knownPosition(), optimiserState);
    }

    AgentState estimatedAt(Vector told) {
        return new AgentState(agent, step, position, velocity, squares, statistics, told, optimiserState);
    }
}
