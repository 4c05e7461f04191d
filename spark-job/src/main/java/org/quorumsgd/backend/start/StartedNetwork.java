package org.quorumsgd.backend.start;

import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.model.learning.ForwardingNetwork;
import org.quorumsgd.model.learning.Network;

/** A network whose agent i starts from member (i mod groups) mod k of k given models. */
record StartedNetwork(Network network, List<Model> members, int groups) implements ForwardingNetwork {

    @Override
    public AgentState start(int agent) {
        Model start = members.get(agent % groups % members.size());
        return new AgentState(agent, 0, start.parameters(), start.parameters().zeros(), start.statistics());
    }
}
