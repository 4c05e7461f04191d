package org.quorumsgd.backend.torch.winograd;

import static org.bytedeco.pytorch.global.torch.add_out;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Tensor;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;

/**
 * One convolution layer of stride 1 by Winograd's algorithm (Lavin and Gray 2016). With the matrices of {@link MinimalFilter}, a tile of
 * 4 x 4 outputs in channel o is
 *
 * <pre>Y_o = A' [sum_c U_oc * V_c] A + bias_o,   U_oc = G w_oc G',   V_c = B' x_c B.</pre>
 *
 * <p>The sum over the input channels c is one matrix product for each of the n x n elements. That takes 36 multiplications in place of
 * 144 for a kernel of 3 x 3, and 64 in place of 400 for one of 5 x 5. All steps are linear, so the gradients use their transposes.
 *
 * <p>Images are [batch, channels, height, width], and weights [outputs, inputs, k, k]. Results belong to the caller's {@code PointerScope},
 * and autograd does not know how they were computed.
 */
public final class WinogradConvolution {
    /** The time of transforming one element of one channel, in multiplications of a direct convolution, as measured with AVX2. */
    private static final int TILE_COST = 50;

    /** The same for one element of U. */
    private static final int WEIGHT_COST = 70;

    /** Estimates are rough, so the estimated time must be below this share of a direct convolution's. */
    private static final double WORTHWHILE = 0.9;

    /** The gradients of a loss, each in the shape of what it refers to. */
    public record Gradients(Tensor images, Tensor weight, Tensor bias) {}

    private final Tiling tiling;
    private final Transforms transforms;
    private final int elements;
    private final Tensor x;
    private final Tensor u;

    /** Prepares a layer for one batch, which must not change until the gradients are computed. */
    public WinogradConvolution(Layer layer, Tensor images, Tensor weight) {
        tiling = tiling(layer);
        transforms = Transforms.of(tiling, images.scalar_type());
        elements = tiling.elements();
        x = pixels(images);
        Tensor kernels = weight.detach().flatten(2, 3).flatten(0, 1);
        u = transforms.fromWeights().mm(kernels.t()).view(elements, weight.size(0), weight.size(1));
    }

    /**
     * Returns whether the algorithm applies to a layer and saves time. The answer decides how a run rounds, so it must never depend on a
     * timing, and existing runs resume exactly only as long as it stays the same.
     */
    public static boolean suits(Layer layer, long batch) {
        if (!(layer.op() instanceof Op.Conv2d op) || op.stride() != 1 || !MinimalFilter.exists(op.kernel())) {
            return false;
        }
        Tiling tiling = tiling(layer);
        double inputs = layer.inputShapes().get(0).get(0);
        double outputs = op.channels();
        double perTile = inputs * outputs + TILE_COST * (inputs + outputs);
        double time = tiling.elements() * (perTile * tiling.count() * batch + WEIGHT_COST * inputs * outputs);
        double direct = op.multiplyAdds(layer.inputShapes().get(0), layer.shape()) * batch;
        return tiling.count() <= Transforms.TILES_PER_GROUP && time < WORTHWHILE * direct;
    }

    private static Tiling tiling(Layer layer) {
        Op.Conv2d op = (Op.Conv2d) layer.op();
        return new Tiling(
                op.kernel(), op.padding(), layer.shape().get(1), layer.shape().get(2));
    }

    /** Returns the layer's output, with its channels last in memory. */
    public Tensor forward(Tensor bias) {
        Tensor y = x.new_empty(x.size(0), tiling.height(), tiling.width(), u.size(1));
        inGroups(group -> {
            Tensor v = matrices(transforms.fromInputs().apply(group.apply(x)));
            Tensor sums = transforms.toOutputs().apply(product(v, u.transpose(1, 2)));
            add_out(group.apply(y).flatten(0, 2), sums, bias.detach());
        });
        return y.permute(0, 3, 1, 2);
    }

    /** Returns the gradients of a loss, given its gradient by the layer's output. V is computed again, because it is larger than the images. */
    public Gradients backward(Tensor byOutput) {
        Tensor byY = pixels(byOutput);
        Tensor byX = x.new_empty(x.shape());
        Tensor byU = u.new_zeros(u.shape());
        inGroups(group -> {
            Tensor v = matrices(transforms.fromInputs().apply(group.apply(x)));
            Tensor byProduct = matrices(transforms.fromOutputs().apply(group.apply(byY)));
            byU.baddbmm_(byProduct.transpose(1, 2), v);
            group.apply(byX).flatten(0, 2).copy_(transforms.toInputs().apply(product(byProduct, u)));
        });
        Tensor byKernels = byU.view(elements, -1).t().mm(transforms.fromWeights());
        Tensor byWeight = byKernels.view(u.size(1), u.size(2), tiling.kernel(), tiling.kernel());
        return new Gradients(byX.permute(0, 3, 1, 2), byWeight, byY.sum(0, 1, 2));
    }

    /** Calls the work with a function that cuts one group of images out of the batch, and frees what it allocates. */
    private void inGroups(Consumer<UnaryOperator<Tensor>> work) {
        long batch = x.size(0);
        int imagesPerGroup = transforms.imagesPerGroup();
        for (long next = 0; next < batch; next += imagesPerGroup) {
            long first = next;
            try (PointerScope ofGroup = new PointerScope()) {
                work.accept(images -> images.narrow(0, first, Math.min(imagesPerGroup, batch - first)));
            }
        }
    }

    /** Returns [batch, height, width, channels]. */
    private static Tensor pixels(Tensor images) {
        return images.detach().permute(0, 2, 3, 1).contiguous();
    }

    /** Views transformed tiles, [tiles x n x n, channels], as one matrix for each element, [n x n, tiles, channels]. */
    private Tensor matrices(Tensor tiles) {
        return tiles.view(-1, elements, tiles.size(1)).transpose(0, 1);
    }

    /** Multiplies each element's matrices, and returns transformed tiles. */
    private Tensor product(Tensor matrices, Tensor weights) {
        Tensor tiles = matrices.new_zeros(matrices.size(1) * elements, weights.size(2));
        matrices(tiles).baddbmm_(matrices, weights); // faster than bmm_out, which zeroes row by row
        return tiles;
    }
}
