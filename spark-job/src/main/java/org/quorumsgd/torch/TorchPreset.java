package org.quorumsgd.torch;

import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.GpuAlgorithms;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.learning.Network;
import org.quorumsgd.learning.NetworkComputation;
import org.quorumsgd.learning.NetworkLoss;

/**
 * A preset in libtorch.
 *
 * @param counterpart the same network in Deeplearning4j, which draws what agents start from
 * @param algorithms of a GPU
 * @param processor how agents use the processor where there is no GPU
 */
public record TorchPreset(
        Network counterpart,
        TorchNetwork network,
        BatchNormEvaluation batchNormEvaluation,
        Arithmetic arithmetic,
        GpuAlgorithms algorithms,
        TorchDevice processor)
        implements Network {

    /** The network that a configuration names, for examples of this shape. */
    public static TorchPreset of(Configuration configuration, Network counterpart, ImageShape input, int outputs) {
        TorchNetwork network = TorchNetworks.of(configuration, input, outputs);
        List<ParameterBlock> expected = counterpart.blocks();
        if (!network.parameters().equals(expected)) {
            throw new IllegalStateException(
                    "Blocks of libtorch's network: " + network.parameters() + " (expected " + expected + ")");
        }
        return new TorchPreset(
                counterpart,
                network,
                configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION),
                Arithmetic.of(configuration.value(Keys.MODEL_PRECISION)),
                configuration.value(Keys.MODEL_GPU_ALGORITHMS),
                TorchDevice.CPU);
    }

    @Override
    public int dimension() {
        return counterpart.dimension();
    }

    @Override
    public List<ParameterBlock> blocks() {
        return network.parameters();
    }

    @Override
    public AgentState start(int agent) {
        return counterpart.start(agent);
    }

    @Override
    public String device() {
        return TorchLibrary.enable().device();
    }

    @Override
    public String enable() {
        return TorchLibrary.enable().line();
    }

    @Override
    public NetworkComputation open(NetworkLoss loss) {
        TorchLibrary.enable();
        TorchDevice place = TorchDevice.gpuOr(processor);
        if (!place.isCpu()) {
            TorchLibrary.choose(algorithms);
        }
        DeviceMemory memory = new DeviceMemory(place);
        return new TorchComputation(
                memory,
                new TorchGradient(network, loss, arithmetic, memory),
                new TorchEvaluator(network, loss, batchNormEvaluation, arithmetic, place));
    }
}
