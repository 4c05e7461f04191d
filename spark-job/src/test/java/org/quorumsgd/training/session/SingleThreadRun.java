package org.quorumsgd.training.session;

import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.asynchronous.LocalAsynchronousEnsemble;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.data.image.ChannelStatistics;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.model.learning.LearningProblem;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.experiment.Topologies;
import org.quorumsgd.training.workload.ImageWorkload;

/**
 * Trains on images with all agents in the calling thread: no Spark, no evaluation and no files. This is the reference
 * implementation that tests compare a run with.
 */
public record SingleThreadRun(Experiment experiment, LearningProblem problem) {
    public static SingleThreadRun of(Configuration configuration) {
        var hadoop = new org.apache.hadoop.conf.Configuration();
        ImageWorkload workload = ImageWorkload.prepare(configuration, hadoop);
        ChannelStatistics statistics = IntStream.range(0, configuration.value(Keys.AGENTS))
                .mapToObj(workload.images()::scan)
                .reduce(ChannelStatistics::plus)
                .orElseThrow();
        return new SingleThreadRun(
                new Experiment(configuration, workload, Topologies.of(configuration, hadoop)),
                (LearningProblem) workload.problem(statistics.normalisation()));
    }

    /** Returns the reported model's parameters after the last round. */
    public float[] train() {
        Ensembles oneThread = new InOneThread(experiment.configuration().value(Keys.AGENTS));
        try (Exchange exchange = Exchange.begin(experiment, problem, oneThread, Optional.empty(), Optional.empty())) {
            TrainingLoop loop = exchange.loop();
            while (loop.rounds() < loop.plannedRounds(experiment.plannedRounds())) {
                loop.advance();
            }
            return loop.reported().parameters().hostValues();
        }
    }

    private record InOneThread(int agents) implements Ensembles {
        @Override
        public Ensemble together(Problem problem, AgentRules rules, Coupled coupled) {
            return new LocalEnsemble(problem, agents, rules, coupled);
        }

        @Override
        public AsynchronousEnsemble apart(Problem problem, AgentRules rules) {
            return new LocalAsynchronousEnsemble(problem, agents, rules);
        }
    }
}
