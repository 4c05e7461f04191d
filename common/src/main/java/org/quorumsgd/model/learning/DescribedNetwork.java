package org.quorumsgd.model.learning;

import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/**
 * A network that is nothing but its description, computed by a backend.
 *
 * @param streams the source of the initial parameters
 */
public record DescribedNetwork(
        Architecture architecture, NetworkBackend backend, RandomStreams streams, StartPoint start) implements Network {
    @Override
    public int dimension() {
        return architecture.parameterCount();
    }

    @Override
    public List<ParameterBlock> blocks() {
        return architecture.blocks();
    }

    @Override
    public AgentState start(int agent) {
        Model model = architecture.initialModel(streams.key(Purpose.START, start == StartPoint.COMMON ? 0 : agent, 0));
        return new AgentState(agent, 0, model.parameters(), model.parameters().zeros(), model.statistics());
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
