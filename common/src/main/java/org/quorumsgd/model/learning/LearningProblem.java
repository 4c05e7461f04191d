package org.quorumsgd.model.learning;

import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Task;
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
    public Task task() {
        return examples.task(loss);
    }

    /**
     * Cuts examples into the batches of an evaluation, with their weights if the task's evaluations use them.
     *
     * @param action takes each batch and the position of its first example
     */
    void forEachEvaluationBatch(Examples held, ObjIntConsumer<ExampleBatch> action) {
        List<Input> inputs = examples.inputs();
        boolean weighted = examples.weighted() && task().isWeighted();
        for (int begin = 0; begin < held.size(); begin += evaluationBatchSize) {
            int[] positions = IntStream.range(begin, Math.min(held.size(), begin + evaluationBatchSize))
                    .toArray();
            ExampleBatch batch = ExampleBatch.of(held, inputs, positions);
            action.accept(weighted ? batch.weighted(held, positions) : batch, begin);
        }
    }

    @Override
    public Objective open(int agent) {
        AgentExamples held = examples.read(agent, probeBatchSize);
        LOG.info("Agent {} opens here. {}", agent, network.enable());
        return new LearningObjective(
                this,
                agent,
                held,
                AveragingComputation.of(network.ofAgent(agent).open(loss), dimension(), loss));
    }
}
