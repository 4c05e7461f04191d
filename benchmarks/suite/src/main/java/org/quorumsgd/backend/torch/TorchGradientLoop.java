package org.quorumsgd.backend.torch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Tensor;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/**
 * The gradient of a preset on one and the same minibatch, again and again, by libtorch alone: nothing crosses into Java, and the mask of
 * dropout is drawn once. The speed that everything around it is measured against. Not thread-safe; one loop a thread.
 */
public final class TorchGradientLoop implements AutoCloseable {
    private final Architecture network;
    private final DeviceMemory memory = new DeviceMemory(TorchDevice.gpuOr(TorchDevice.CPU));
    private final TorchModel model;
    private final boolean winograd;
    private final int batchSize;

    public TorchGradientLoop(Configuration configuration, Input.Floats input, int classes, int batchSize) {
        this.network = Presets.of(configuration, List.of(input), classes);
        this.model = new TorchModel(network, Arithmetic.of(configuration.value(Keys.MODEL_PRECISION)), memory);

        this.winograd = model.allowsWinograd(configuration.value(Keys.MODEL_CPU_CONVOLUTION));
        this.batchSize = batchSize;
        if (!memory.device().isCpu()) {
            TorchLibrary.choose(configuration.value(Keys.MODEL_GPU_ALGORITHMS));
        }
    }

    /** Computes so many gradients; the last one's first number. */
    public double run(int steps) {
        TorchLibrary.oneThread();
        UniformRandomProvider random = new RandomStreams(1).stream(Purpose.LAYERS, 0, 0);
        try (PointerScope minibatch = new PointerScope()) {
            TorchInputs input = model.inputs(new InputBatch(pixels(random), Map.of()), batchSize);
            Tensor labels = memory.upload(LongStream.range(0, batchSize)
                    .map(image -> image % network.outputs())
                    .toArray());
            Map<String, Tensor> masks = new HashMap<>();
            network.layers().stream()
                    .filter(layer -> layer.op() instanceof Op.Dropout)
                    .forEach(dropout -> masks.put(dropout.name(), model.mask(dropout, batchSize, random)));
            FirstPasses.Shape shape = model.shape(FirstPasses.Direction.GRADIENT, batchSize, winograd);
            for (int step = 0; step < steps; step++) {
                FirstPasses.alone(shape, () -> gradient(input, labels, masks));
            }
            return model.waitForGradient();
        }
    }

    private Tensor gradient(TorchInputs input, Tensor labels, Map<String, Tensor> masks) {
        try (PointerScope tensorsOfThisStep = new PointerScope()) {
            Pass pass = Pass.dropping(dropout -> Objects.requireNonNull(masks.get(dropout.name())), winograd);
            return model.gradient(
                    TorchLoss.crossEntropies(model.logits(input, pass), labels).mean(), pass);
        }
    }

    private float[] pixels(UniformRandomProvider random) {
        float[] pixels = new float[batchSize * Input.dense(network.inputs()).size()];
        for (int j = 0; j < pixels.length; j++) {
            pixels[j] = random.nextFloat();
        }
        return pixels;
    }

    @Override
    public void close() {
        model.close();
    }
}
