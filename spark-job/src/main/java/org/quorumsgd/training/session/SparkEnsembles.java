package org.quorumsgd.training.session;

import java.util.Optional;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.config.Keys;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.SparkAsynchronousEnsemble;
import org.quorumsgd.engine.SparkEnsemble;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.training.experiment.Experiment;

/** Agents that live in the tasks of Spark jobs, as an experiment wants them. */
record SparkEnsembles(JavaSparkContext context, JobLabels labels, Experiment experiment, Optional<String> cutDirectory)
        implements Ensembles {
    @Override
    public Ensemble together(Problem problem, AgentRules rules, Coupled coupled) {
        return new SparkEnsemble(
                context,
                labels,
                problem,
                experiment.agents(),
                rules,
                coupled,
                experiment.configuration().value(Keys.LINEAGE_CUT_EVERY_ROUNDS),
                experiment.configuration().value(Keys.CHECKPOINT_EVERY_SECONDS),
                cutDirectory,
                experiment.nextGradient(),
                experiment.deadline());
    }

    @Override
    public AsynchronousEnsemble apart(Problem problem, AgentRules rules) {
        return new SparkAsynchronousEnsemble(
                context, labels, problem, experiment.agents(), rules, experiment.deadline());
    }
}
