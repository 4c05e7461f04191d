package org.quorumsgd.learning;

import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.data.AgentExamples;
import org.quorumsgd.data.DealtExamples;
import org.quorumsgd.data.Labels;
import org.quorumsgd.evaluation.PredictionTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A network trained on labelled examples.
 *
 * @param evaluationBatchSize examples in one batch of an evaluation
 * @param probeBatchSize examples of the probe batch over all agents
 */
public record LearningProblem(
        Network network, DealtExamples examples, NetworkLoss loss, int evaluationBatchSize, int probeBatchSize)
        implements Problem {
    private static final Logger LOG = LoggerFactory.getLogger(LearningProblem.class);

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

    /** Describes what the network predicts. */
    public PredictionTask task() {
        Labels labels = examples.labels();
        return loss instanceof CrossEntropy crossEntropy
                ? PredictionTask.classification(labels.classes(), crossEntropy.weighted())
                : PredictionTask.regression(
                        labels.mean(), labels.scale(), loss instanceof Absolute || loss instanceof Huber);
    }

    @Override
    public Objective open(int agent) {
        AgentExamples held = examples.read(agent, probeBatchSize);
        LOG.info("Agent {} opens here. {}", agent, network.enable());
        return new LearningObjective(this, agent, held, AveragingComputation.of(network.open(loss), dimension(), loss));
    }
}
