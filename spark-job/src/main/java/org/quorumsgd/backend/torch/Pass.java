package org.quorumsgd.backend.torch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.global.torch;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.torch.winograd.WinogradConvolution;
import org.quorumsgd.model.network.Layer;

/** How one batch goes through a network, and what batch norm finds on the way. */
final class Pass {
    private final boolean byBatch;
    private final @Nullable Function<Layer, Tensor> masks;
    private final boolean winograd;
    private final Backpropagation backpropagation = new Backpropagation();
    private final List<Tensor> moments = new ArrayList<>();

    private Pass(boolean byBatch, @Nullable Function<Layer, Tensor> masks, boolean winograd) {
        this.winograd = winograd;
        this.byBatch = byBatch;
        this.masks = masks;
    }

    /** Batch norm takes the model's statistics; nothing is dropped. */
    static Pass byStatistics() {
        return new Pass(false, null, false);
    }

    /** Batch norm takes the batch's; nothing is dropped. */
    static Pass byBatch() {
        return new Pass(true, null, false);
    }

    /**
     * Batch norm takes the batch's.
     *
     * @param masks gives the factors of each dropout layer, which are asked for in the order of the layers
     * @param winograd whether convolutions may use Winograd's algorithm
     */
    static Pass dropping(Function<Layer, Tensor> masks, boolean winograd) {
        return new Pass(true, masks, winograd);
    }

    /** A first layer stays with libtorch, which spares the gradient by its input. */
    boolean usesWinograd(Layer convolution, Tensor input) {
        return winograd && input.requires_grad() && WinogradConvolution.suits(convolution, input.size(0));
    }

    Backpropagation backpropagation() {
        return backpropagation;
    }

    boolean normalisesByBatch() {
        return byBatch;
    }

    Tensor dropped(Layer dropout, Tensor input) {
        return masks == null ? input : input.mul(masks.apply(dropout));
    }

    /**
     * Takes note of what a layer has normalised by.
     *
     * @param variance with divisor N - 1
     * @param count N, numbers a channel
     */
    void found(Tensor mean, Tensor variance, long count) {
        Tensor exact = variance.to(ScalarType.Float).to(ScalarType.Double);
        moments.add(mean.to(ScalarType.Float));
        moments.add(
                count == 1
                        ? torch.zeros_like(moments.get(moments.size() - 1))
                        : exact.mul(new Scalar(count - 1.0))
                                .div(new Scalar((double) count))
                                .to(ScalarType.Float));
    }

    /** Does the same for a variance with divisor N. */
    void found(Tensor mean, Tensor variance) {
        moments.add(mean.to(ScalarType.Float));
        moments.add(variance.to(ScalarType.Float));
    }

    /** Means and variances with divisor N, in the order of the model's statistics, [m], m > 0. */
    Tensor moments() {
        return torch.cat(new TensorVector(moments.toArray(Tensor[]::new)));
    }
}
