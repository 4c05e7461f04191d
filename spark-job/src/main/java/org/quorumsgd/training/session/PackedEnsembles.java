package org.quorumsgd.training.session;

import java.util.function.Consumer;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.PackedAsynchronousEnsemble;
import org.quorumsgd.engine.PackedEnsemble;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.event.AgentsLate;
import org.quorumsgd.training.experiment.Experiment;

/**
 * Agents that live in this JVM, as an experiment wants them.
 *
 * @param told of those that are late
 */
record PackedEnsembles(Consumer<AgentsLate> told, JobLabels labels, Experiment experiment) implements Ensembles {
    @Override
    public Ensemble together(Problem problem, AgentRules rules, Coupled coupled) {
        return new PackedEnsemble(
                told,
                labels,
                problem,
                experiment.agents(),
                rules,
                coupled,
                experiment.nextGradient(),
                experiment.deadline());
    }

    @Override
    public AsynchronousEnsemble apart(Problem problem, AgentRules rules) {
        return new PackedAsynchronousEnsemble(told, labels, problem, experiment.agents(), rules, experiment.deadline());
    }
}
