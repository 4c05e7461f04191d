package org.quorumsgd.training.session;

import java.util.List;
import java.util.Optional;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.asynchronous.AsynchronousLoop;
import org.quorumsgd.asynchronous.AsynchronousRules;
import org.quorumsgd.asynchronous.AsynchronousState;
import org.quorumsgd.asynchronous.Committed;
import org.quorumsgd.asynchronous.RecordedOrder;
import org.quorumsgd.config.Keys;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.measure.ImplicitMomentum;
import org.quorumsgd.store.Checkpoint;
import org.quorumsgd.training.experiment.Experiment;

/** Each agent with a server, in its own time. */
final class ClockExchange implements Exchange {
    private final AsynchronousEnsemble ensemble;
    private final AsynchronousLoop loop;

    ClockExchange(
            Experiment experiment,
            Problem problem,
            Ensembles ensembles,
            Optional<Checkpoint> from,
            Optional<RecordedOrder> order) {
        AgentRules agents = experiment.agentRules();
        AsynchronousRules given = experiment.asynchronousRules();
        AsynchronousRules rules = order.map(given::with).orElse(given);
        int localSteps = experiment.configuration().value(Keys.COUPLING_PERIOD);
        this.ensemble = ensembles.apart(problem, agents);
        this.loop = Ensembles.driving(
                ensemble,
                () -> from.map(checkpoint -> AsynchronousLoop.resume(
                                ensemble, agents, rules, localSteps, (AsynchronousState) checkpoint.state()))
                        .orElseGet(() -> new AsynchronousLoop(ensemble, agents, rules, localSteps)));
    }

    @Override
    public AsynchronousLoop loop() {
        return loop;
    }

    @Override
    public Agents agents() {
        return ensemble;
    }

    @Override
    public List<Committed> commits() {
        return loop.commits();
    }

    @Override
    public Optional<ImplicitMomentum.Estimate> implicitMomentum() {
        return loop.implicitMomentum();
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
