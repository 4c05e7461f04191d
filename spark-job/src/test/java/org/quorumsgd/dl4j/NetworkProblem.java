package org.quorumsgd.dl4j;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.Augmentation;
import org.quorumsgd.data.image.DealtImages;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.model.learning.LearningProblem;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.Vector;

/** A Deeplearning4j network on images, put together as a run does it, with everything that it is made of at hand. */
public record NetworkProblem(
        int dimension,
        String network,
        AgentImages images,
        Normalisation normalisation,
        Augmentation augmentation,
        RandomStreams streams,
        StartPoint start,
        BatchNormEvaluation batchNormEvaluation,
        int evaluationBatchSize,
        int probeBatchSize)
        implements Problem {

    public Dl4jNetwork built() {
        return new Dl4jNetwork(
                dimension, network, images.dataSet().shape().input(), streams, start, batchNormEvaluation);
    }

    private Problem problem() {
        return new LearningProblem(
                built(),
                new DealtImages(images, normalisation, augmentation),
                new CrossEntropy(images.dataSet().classes()),
                evaluationBatchSize,
                probeBatchSize);
    }

    @Override
    public List<ParameterBlock> blocks() {
        return problem().blocks();
    }

    @Override
    public AgentState start(int agent) {
        return problem().start(agent);
    }

    @Override
    public String device() {
        return problem().device();
    }

    @Override
    public Objective open(int agent) {
        return problem().open(agent);
    }

    void writeModel(OutputStream out, Vector parameters, Vector statistics) throws IOException {
        built().writeModel(out, parameters, statistics);
    }
}
