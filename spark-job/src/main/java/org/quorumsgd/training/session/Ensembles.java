package org.quorumsgd.training.session;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.sharding.Residents;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.preflight.ChosenPlacement;

/** Makes the agents of a run, wherever they live. */
public interface Ensembles {
    /** @param lineage where the agents' lineage is cut if the context has no checkpoint directory */
    static Ensembles of(
            JavaSparkContext context,
            JobLabels labels,
            Experiment experiment,
            ChosenPlacement placement,
            Optional<String> lineage) {
        return of(context, labels, experiment, placement, lineage, new Residents(false));
    }

    /** Does the same for a run that may restart. */
    static Ensembles of(
            JavaSparkContext context,
            JobLabels labels,
            Experiment experiment,
            ChosenPlacement placement,
            Optional<String> lineage,
            Residents residents) {
        Optional<String> cutDirectory =
                Optional.ofNullable(context.getCheckpointDir().orNull()).or(() -> lineage);
        return switch (placement.place()) {
            case DRIVER -> new PackedEnsembles(context.sc().listenerBus()::post, labels, experiment);
            case SHARDS -> new ShardedEnsembles(context, labels, experiment, residents);
            case TASKS, ONE_TASK -> new SparkEnsembles(context, labels, experiment, cutDirectory);
        };
    }

    /** Agents that go round together. */
    Ensemble together(Problem problem, AgentRules rules, Coupled coupled);

    /** Agents that each go in their own time. */
    AsynchronousEnsemble apart(Problem problem, AgentRules rules);

    /** The loop over agents, who are closed where it cannot begin. */
    static <L extends TrainingLoop> L driving(Agents agents, Supplier<L> loop) {
        try {
            return loop.get();
        } catch (RuntimeException | Error e) {
            agents.close();
            throw e;
        }
    }
}
