package org.quorumsgd.training.session;

import java.util.Optional;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.config.Keys;
import org.quorumsgd.decentralized.DecentralizedLoop;
import org.quorumsgd.decentralized.DecentralizedRules;
import org.quorumsgd.decentralized.DecentralizedState;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.store.Checkpoint;
import org.quorumsgd.training.experiment.Experiment;

/** Each agent with its neighbours, without a server. */
final class PeerExchange implements Exchange {
    private final AsynchronousEnsemble ensemble;
    private final DecentralizedLoop loop;

    PeerExchange(Experiment experiment, Problem problem, Ensembles ensembles, Optional<Checkpoint> from) {
        AgentRules agents = experiment.agentRules();
        DecentralizedRules rules = experiment.decentralizedRules();
        int period = experiment.configuration().value(Keys.COUPLING_PERIOD);
        this.ensemble = ensembles.apart(problem, DecentralizedLoop.works(agents));
        this.loop = Ensembles.driving(
                ensemble,
                () -> from.map(checkpoint -> DecentralizedLoop.resume(
                                ensemble, agents, rules, period, (DecentralizedState) checkpoint.state()))
                        .orElseGet(() -> new DecentralizedLoop(ensemble, agents, rules, period)));
    }

    @Override
    public DecentralizedLoop loop() {
        return loop;
    }

    @Override
    public Agents agents() {
        return ensemble;
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
