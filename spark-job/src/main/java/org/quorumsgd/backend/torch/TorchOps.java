package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.batch_norm;
import static org.bytedeco.pytorch.global.torch.cat;
import static org.bytedeco.pytorch.global.torch.conv2d;
import static org.bytedeco.pytorch.global.torch.embedding_bag;
import static org.bytedeco.pytorch.global.torch.linear;
import static org.bytedeco.pytorch.global.torch.max_pool2d;
import static org.bytedeco.pytorch.global.torch.relu;
import static org.bytedeco.pytorch.global.torch.silu;
import static org.bytedeco.pytorch.global.torch.zeros;

import java.util.List;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorOptional;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.global.torch;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;

/** Each {@link Op} in libtorch. The first axis of every tensor is the batch. */
final class TorchOps {
    /** The mode of {@code embedding_bag} that adds rows. */
    private static final int SUM = 0;

    private TorchOps() {}

    /**
     * Returns the output of a layer with dense inputs, in their precision.
     *
     * @param arrays the layer's arrays in the order of {@link Layer#parameters()}
     */
    static Tensor apply(Layer layer, List<Tensor> inputs, List<Tensor> arrays, Pass pass) {
        Op op = layer.op();
        Tensor x = inputs.get(0);
        if (op instanceof Op.Linear) {
            return linear(
                    x,
                    arrays.get(0).to(x.scalar_type()),
                    new TensorOptional(arrays.get(1).to(x.scalar_type())));
        } else if (op instanceof Op.Conv2d convolution) {
            if (pass.usesWinograd(layer, x)) {
                return pass.backpropagation().convolve(layer, x, arrays.get(0), arrays.get(1));
            }
            TensorOptional bias = new TensorOptional(arrays.get(0).to(x.scalar_type()));
            Tensor weight = arrays.get(1).to(x.scalar_type());
            return conv2d(x, weight, bias, both(convolution.stride()), both(convolution.padding()), both(1), 1);
        } else if (op instanceof Op.BatchNorm) {
            return batchNorm(x, arrays, layer.shape().get(0), pass);
        } else if (op instanceof Op.Activation activation) {
            return switch (activation.function()) {
                case RELU -> relu(x);
                case SILU -> silu(x);
            };
        } else if (op instanceof Op.Gate gate) {
            return x.mul(arrays.get(0).mul(new Scalar(gate.gain())).to(x.scalar_type()));
        } else if (op instanceof Op.MaxPool pool) {
            return max_pool2d(x, both(pool.kernel()), both(pool.stride()), both(pool.padding()), both(1), false);
        } else if (op instanceof Op.GlobalAveragePool) {
            return x.mean(2, 3);
        } else if (op instanceof Op.Dropout) {
            return pass.dropped(layer, x);
        } else if (op instanceof Op.Add) {
            return inputs.stream().reduce(Tensor::add).orElseThrow();
        } else if (op instanceof Op.Concat) {
            return cat(new TensorVector(inputs.toArray(Tensor[]::new)), 1);
        } else if (op instanceof Op.Flatten) {
            return x.flatten(1, -1);
        }
        throw new IllegalArgumentException("libtorch cannot compute " + op);
    }

    /** Returns the output of an operation that takes entries, in the precision of its weights. A gated one has the group of each index as its last array. */
    static Tensor embedding(Op op, TorchInputs.Bags bags, List<Tensor> arrays) {
        Tensor weight = arrays.get(0);
        if (op instanceof Op.GatedEmbedding gated) {
            // The gradient of embedding is deterministic on a GPU, and that of index_select is not.
            Tensor groups = arrays.get(2);
            weight = weight.mul(
                    torch.embedding(arrays.get(1).mul(new Scalar(gated.gain())).unsqueeze(1), groups));
        }
        TensorOptional values = new TensorOptional(bags.values().to(weight.scalar_type()));
        return embedding_bag(weight, bags.indices(), bags.offsets(), false, SUM, false, values, false)
                .get0();
    }

    private static long[] both(int extent) {
        return new long[] {extent, extent};
    }

    private static Tensor batchNorm(Tensor x, List<Tensor> arrays, long channels, Pass pass) {
        if (!pass.normalisesByBatch()) {
            return normalized(x, arrays, arrays.get(2), arrays.get(3), false);
        }
        // With momentum 1, libtorch's running statistics are those of the batch.
        Tensor mean = zeros(new long[] {channels}, arrays.get(2).options());
        Tensor variance = zeros(new long[] {channels}, arrays.get(2).options());
        if (!x.is_cpu()) { // not every device writes to them at once
            var found = torch.native_batch_norm(
                    x,
                    new TensorOptional(arrays.get(0)),
                    new TensorOptional(arrays.get(1)),
                    new TensorOptional(mean),
                    new TensorOptional(variance),
                    true,
                    1,
                    Op.BatchNorm.EPSILON);
            pass.found(
                    found.get1().detach(),
                    found.get2()
                            .detach()
                            .square()
                            .reciprocal()
                            .sub(new Scalar(Op.BatchNorm.EPSILON))
                            .relu());
            return found.get0();
        }
        Tensor output = normalized(x, arrays, mean, variance, true);
        pass.found(mean, variance, x.numel() / channels);
        return output;
    }

    private static Tensor normalized(Tensor x, List<Tensor> arrays, Tensor mean, Tensor variance, boolean byBatch) {
        return batch_norm(
                x,
                new TensorOptional(arrays.get(0)),
                new TensorOptional(arrays.get(1)),
                new TensorOptional(mean),
                new TensorOptional(variance),
                byBatch,
                1,
                Op.BatchNorm.EPSILON,
                false);
    }
}
