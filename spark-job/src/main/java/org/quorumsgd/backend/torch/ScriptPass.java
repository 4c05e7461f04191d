package org.quorumsgd.backend.torch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bytedeco.pytorch.BoolOptional;
import org.bytedeco.pytorch.GraphOptimizerEnabledGuard;
import org.bytedeco.pytorch.IValue;
import org.bytedeco.pytorch.IValueVector;
import org.bytedeco.pytorch.JitModule;
import org.bytedeco.pytorch.NoGradGuard;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.global.torch;
import org.quorumsgd.vector.Vector;

/**
 * One batch's way through a TorchScript. It goes through a copy of the module as its file has it, so what a pass leaves behind, such as
 * a count of batches, is not seen by the next one. Belongs to the caller's {@code PointerScope}.
 */
final class ScriptPass {
    private final ScriptNetwork network;
    private final JitModule module;
    private final DeviceMemory memory;
    private final List<ScriptModule.Named> parameters;

    /**
     * @param values of the parameters, shape (n,)
     * @param statistics shape (m,)
     * @param training whether the module is in training mode, and a gradient wanted
     */
    ScriptPass(
            ScriptNetwork network,
            ScriptModule file,
            DeviceMemory memory,
            Vector values,
            Vector statistics,
            boolean training) {
        this.memory = memory;
        this.network = network;
        this.module = file.copy();
        this.parameters = ScriptModule.parameters(module);
        module.train(training);
        try (NoGradGuard plain = new NoGradGuard()) {
            ScriptModule.fill(parameters, memory.tensor(values));
            ScriptModule.fill(ScriptModule.floatingBuffers(module), memory.tensor(statistics));
        }
        for (int block = 0; block < parameters.size(); block++) {
            parameters.get(block).tensor().set_requires_grad(training && isTrained(block));
        }
    }

    private boolean isTrained(int block) {
        return network.parameterBlocks().get(block).kind() != BlockShape.Kind.FROZEN;
    }

    /**
     * What softmax is to be taken of, [b, classes].
     *
     * @param pixels normalised, image after image
     * @param seed of what the module draws
     */
    Tensor logits(float[] pixels, int batch, long seed) {
        Tensor images = network.form().tensor(pixels, batch, network.input(), memory);
        Tensor logits = network.draws() ? GlobalGenerator.seeded(seed, () -> forward(images)) : forward(images);
        long[] shape = logits.shape();
        if (!Arrays.equals(shape, new long[] {batch, network.classes()})) {
            throw new IllegalStateException("output of shape " + Arrays.toString(shape) + " for " + batch + " images");
        }
        return logits;
    }

    /** As it is written: an optimised graph computes its first batches otherwise than later ones, with other bits. */
    private Tensor forward(Tensor images) {
        try (GraphOptimizerEnabledGuard plain = new GraphOptimizerEnabledGuard(false)) {
            IValue output = module.forward(new IValueVector(new IValue(images)));
            if (!output.isTensor()) {
                throw new IllegalStateException(
                        "output of type " + output.tagKind().getString());
            }
            return output.toTensor();
        }
    }

    /** Returns d loss / d parameters, shape (n,), with 0 for what the loss does not depend on. */
    Tensor gradient(Tensor loss) {
        TensorVector trained = new TensorVector();
        IntStream.range(0, parameters.size())
                .filter(this::isTrained)
                .forEach(block -> trained.push_back(parameters.get(block).tensor()));
        TensorVector gradients =
                torch.grad(new TensorVector(loss), trained, new TensorVector(), new BoolOptional(), false, true);
        List<Tensor> all = new ArrayList<>();
        for (int block = 0, next = 0; block < parameters.size(); block++) {
            Tensor found = isTrained(block) ? gradients.get(next++) : new Tensor();
            all.add(
                    found.defined()
                            ? found
                            : torch.zeros_like(parameters.get(block).tensor()));
        }
        return joined(all.stream());
    }

    private Tensor joined(Stream<Tensor> arrays) {
        Tensor[] flat = arrays.map(array -> array.detach().flatten()).toArray(Tensor[]::new);
        return flat.length == 0 ? memory.upload(new float[0], 0) : torch.cat(new TensorVector(flat));
    }

    /** As the pass has left them, shape (m,). */
    Tensor statistics() {
        List<ScriptModule.Named> buffers = ScriptModule.floatingBuffers(module);
        long length =
                buffers.stream().mapToLong(buffer -> buffer.tensor().numel()).sum();
        if (length != network.statisticCount()) {
            throw new IllegalStateException(
                    "buffers of " + length + " numbers after a batch, of " + network.statisticCount() + " before");
        }
        return joined(buffers.stream().map(ScriptModule.Named::tensor));
    }
}
