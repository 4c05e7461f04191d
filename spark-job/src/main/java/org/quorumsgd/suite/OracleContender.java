package org.quorumsgd.suite;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.asynchronous.LocalAsynchronousEnsemble;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.data.image.ChannelStatistics;
import org.quorumsgd.dl4j.Dl4jNetwork;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.experiment.ImageWorkload;
import org.quorumsgd.experiment.Topologies;
import org.quorumsgd.learning.LearningProblem;
import org.quorumsgd.learning.Network;
import org.quorumsgd.learning.NetworkComputation;
import org.quorumsgd.learning.NetworkLoss;
import org.quorumsgd.session.Ensembles;
import org.quorumsgd.session.Exchange;

/** Seconds of the start and the rounds of a run on images, all agents in one thread: no Spark, no evaluation, no file. The amount is runs. */
public record OracleContender(Experiment experiment, LearningProblem problem) implements Contender {
    public static OracleContender of(Configuration configuration) {
        var hadoop = new org.apache.hadoop.conf.Configuration();
        ImageWorkload workload = ImageWorkload.prepare(configuration, hadoop);
        ChannelStatistics statistics = IntStream.range(0, configuration.value(Keys.AGENTS))
                .mapToObj(workload.images()::scan)
                .reduce(ChannelStatistics::plus)
                .orElseThrow();
        return new OracleContender(
                new Experiment(configuration, workload, Topologies.of(configuration, hadoop)),
                (LearningProblem) workload.problem(statistics.normalisation()));
    }

    /** The same bits without prepared operators. */
    public OracleContender byLayers() {
        return new OracleContender(
                experiment,
                new LearningProblem(
                        new Layers((Dl4jNetwork) problem.network()),
                        problem.examples(),
                        problem.loss(),
                        problem.evaluationBatchSize(),
                        problem.probeBatchSize()));
    }

    @Override
    public String description() {
        return experiment.sentence() + "; one thread";
    }

    @Override
    public double run(int amount) {
        long begin = System.nanoTime();
        for (int i = 0; i < amount; i++) {
            train();
        }
        return (System.nanoTime() - begin) * 1e-9 / amount;
    }

    /** The reported model's parameters after the last round. */
    public float[] train() {
        Ensembles oneThread = new InOneThread(experiment.configuration().value(Keys.AGENTS));
        try (Exchange exchange = Exchange.begin(experiment, problem, oneThread, Optional.empty(), Optional.empty())) {
            TrainingLoop loop = exchange.loop();
            while (loop.rounds() < experiment.plannedRounds()) {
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

    private record Layers(Dl4jNetwork network) implements Network {
        @Override
        public NetworkComputation open(NetworkLoss loss) {
            return network.openLayers(loss);
        }

        @Override
        public int dimension() {
            return network.dimension();
        }

        @Override
        public List<ParameterBlock> blocks() {
            return network.blocks();
        }

        @Override
        public AgentState start(int agent) {
            return network.start(agent);
        }

        @Override
        public String device() {
            return network.device();
        }

        @Override
        public String enable() {
            return network.enable();
        }
    }
}
