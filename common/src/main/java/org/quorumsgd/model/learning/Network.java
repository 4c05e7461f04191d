package org.quorumsgd.model.learning;

import java.io.Serializable;
import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.model.task.NetworkLoss;

/** A network as it travels to where agents live; a backend computes it there. */
public interface Network extends Serializable {
    /** The number of parameters n. */
    int dimension();

    /** What the parameter vector consists of, in its order. */
    List<ParameterBlock> blocks();

    /** An agent's state before its first step; a pure function of the agent's index. */
    AgentState start(int agent);

    /** What agents that live in this process compute on, for people. */
    String device();

    /** Makes the backend ready in this process and tells in a line what computes there. */
    String enable();

    /** The network in the memory of this process. */
    NetworkComputation open(NetworkLoss loss);

    /** Returns the network that an agent trains. Those of all agents predict alike from the same parameters. */
    default Network ofAgent(int agent) {
        return this;
    }
}
