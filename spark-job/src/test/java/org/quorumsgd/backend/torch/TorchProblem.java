package org.quorumsgd.backend.torch;

import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.CpuConvolution;
import org.quorumsgd.config.GpuAlgorithms;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.Augmentation;
import org.quorumsgd.data.image.DealtImages;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.dl4j.NetworkProblem;
import org.quorumsgd.model.learning.LearningProblem;
import org.quorumsgd.model.learning.PortedNetwork;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.CrossEntropy;

/** A preset in libtorch on images, put together as a run does it, with everything that it is made of at hand. */
record TorchProblem(
        NetworkProblem counterpart,
        Architecture network,
        double l2,
        AgentImages images,
        Normalisation normalisation,
        Augmentation augmentation,
        BatchNormEvaluation batchNormEvaluation,
        int evaluationBatchSize,
        int probeBatchSize,
        Arithmetic arithmetic,
        GpuAlgorithms algorithms,
        TorchDevice processor)
        implements Problem {
    static TorchProblem of(
            Configuration configuration, NetworkProblem counterpart, AgentImages images, Normalisation normalisation) {
        TorchBackend preset = TorchBackend.of(configuration);
        return new TorchProblem(
                counterpart,
                Presets.of(
                        configuration,
                        List.of(images.dataSet().shape().input()),
                        images.dataSet().classes()),
                preset.l2(),
                images,
                normalisation,
                Augmentation.of(configuration, images.dataSet().shape()),
                preset.batchNormEvaluation(),
                configuration.value(Keys.EVALUATION_BATCH_SIZE),
                configuration.value(Keys.PROBE_BATCH_SIZE),
                preset.arithmetic(),
                preset.algorithms(),
                preset.processor());
    }

    /** Returns the inputs of the last layer. */
    int lastInputs() {
        return network.layers()
                .get(network.nodes().size() - 1)
                .inputShapes()
                .get(0)
                .get(0);
    }

    private Problem problem() {
        return new LearningProblem(
                new PortedNetwork(
                        counterpart.built(),
                        network,
                        new TorchBackend(
                                l2, batchNormEvaluation, arithmetic, algorithms, processor, CpuConvolution.AUTO)),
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
    public String device() {
        return problem().device();
    }

    @Override
    public Objective open(int agent) {
        return problem().open(agent);
    }
}
