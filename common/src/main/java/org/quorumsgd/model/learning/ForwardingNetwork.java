package org.quorumsgd.model.learning;

import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.model.task.NetworkLoss;

/** A network that is another one except for what it overrides. */
public interface ForwardingNetwork extends Network {
    Network network();

    @Override
    default int dimension() {
        return network().dimension();
    }

    @Override
    default List<ParameterBlock> blocks() {
        return network().blocks();
    }

    @Override
    default AgentState start(int agent) {
        return network().start(agent);
    }

    @Override
    default String device() {
        return network().device();
    }

    @Override
    default String enable() {
        return network().enable();
    }

    @Override
    default NetworkComputation open(NetworkLoss loss) {
        return network().open(loss);
    }
}
