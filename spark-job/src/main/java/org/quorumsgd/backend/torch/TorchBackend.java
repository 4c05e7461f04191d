package org.quorumsgd.backend.torch;

import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.CpuConvolution;
import org.quorumsgd.config.GpuAlgorithms;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.learning.NetworkBackend;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * Computes described networks with libtorch.
 *
 * @param l2 the coefficient c of the penalty c/2 |w|^2 on weights
 * @param algorithms the convolutions of a GPU
 * @param processor how agents use the processor if there is no GPU
 */
public record TorchBackend(
        double l2,
        BatchNormEvaluation batchNormEvaluation,
        Arithmetic arithmetic,
        GpuAlgorithms algorithms,
        TorchDevice processor,

        CpuConvolution convolution)
        implements NetworkBackend {
    public static TorchBackend of(Configuration configuration) {
        return new TorchBackend(
                configuration.value(Keys.MODEL_L2),
                configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION),
                Arithmetic.of(configuration.value(Keys.MODEL_PRECISION)),
                configuration.value(Keys.MODEL_GPU_ALGORITHMS),
                TorchDevice.CPU,
                configuration.value(Keys.MODEL_CPU_CONVOLUTION));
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
    public NetworkComputation open(Architecture architecture, NetworkLoss loss) {
        TorchLibrary.enable();
        TorchDevice place = TorchDevice.gpuOr(processor);
        if (!place.isCpu()) {
            TorchLibrary.choose(algorithms);
        }
        DeviceMemory memory = new DeviceMemory(place);
        return new TorchComputation(
                memory,
                new TorchGradient(architecture, l2, loss, arithmetic, convolution, memory),
                new TorchEvaluator(architecture, loss, batchNormEvaluation, arithmetic, place));
    }
}
