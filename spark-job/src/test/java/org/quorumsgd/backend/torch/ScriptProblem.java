package org.quorumsgd.backend.torch;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.Augmentation;
import org.quorumsgd.data.image.DealtImages;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.model.learning.LearningProblem;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.vector.Vector;

/** A TorchScript on images, put together as a run does it. */
record ScriptProblem(
        ScriptNetwork network,
        AgentImages images,
        Normalisation normalisation,
        Augmentation augmentation,
        int evaluationBatchSize,
        int probeBatchSize)
        implements Problem {
    private Problem problem() {
        return new LearningProblem(
                network,
                new DealtImages(images, normalisation, augmentation),
                new CrossEntropy(images.dataSet().classes()),
                evaluationBatchSize,
                probeBatchSize);
    }

    @Override
    public int dimension() {
        return problem().dimension();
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
    public Objective open(int agent) {
        return problem().open(agent);
    }

    void writeModel(OutputStream out, Vector parameters, Vector statistics) throws IOException {
        network.writeModel(out, parameters, statistics);
    }
}
