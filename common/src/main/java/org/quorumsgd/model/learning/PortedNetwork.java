package org.quorumsgd.model.learning;

import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * A network that another backend computes. It keeps the initial parameters and the names of its arrays.
 *
 * @param architecture the description of the original, with the same flat vectors
 */
public record PortedNetwork(Network original, Architecture architecture, NetworkBackend backend) implements Network {
    @Override
    public int dimension() {
        return original.dimension();
    }

    @Override
    public List<ParameterBlock> blocks() {
        return original.blocks();
    }

    @Override
    public AgentState start(int agent) {
        return original.start(agent);
    }

    @Override
    public String device() {
        return backend.device();
    }

    @Override
    public String enable() {
        return backend.enable();
    }

    @Override
    public NetworkComputation open(NetworkLoss loss) {
        return backend.open(architecture, loss);
    }
}
