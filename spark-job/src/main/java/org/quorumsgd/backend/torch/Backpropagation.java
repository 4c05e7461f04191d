package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.grad;
import static org.bytedeco.pytorch.global.torch.ones_like;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.BoolOptional;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorVector;
import org.quorumsgd.backend.torch.winograd.WinogradConvolution;
import org.quorumsgd.model.network.Layer;

/**
 * The backward pass of one batch. Java cannot define a function for autograd, so each {@link WinogradConvolution} cuts the graph: its
 * output is a new leaf. Autograd runs from the loss to the last cut, the convolution carries the gradient across, and its input becomes
 * one more root. Earlier roots remain, because a residual connection may lead around a cut.
 */
final class Backpropagation {
    /** A trained array, and where its gradient goes. */
    record Trained(Tensor array, Tensor gradient) {}

    private record Cut(WinogradConvolution convolution, Tensor input, Tensor bias, Tensor output) {}

    private final Deque<Cut> lastFirst = new ArrayDeque<>();

    /** Returns the output of a convolution layer by Winograd's algorithm. Layers must come in their order. */
    Tensor convolve(Layer layer, Tensor input, Tensor bias, Tensor weight) {
        WinogradConvolution convolution = new WinogradConvolution(layer, input, weight);
        Tensor output = convolution.forward(bias);
        output.set_requires_grad(true);
        lastFirst.push(new Cut(convolution, input, bias, output));
        return output;
    }

    /** Writes d loss / d array for all arrays, which are in the order of the layers; a convolution's weight follows its bias. */
    void run(Tensor loss, List<Trained> arrays) {
        TensorVector roots = new TensorVector(loss);
        TensorVector byRoots = new TensorVector(ones_like(loss));
        int end = arrays.size();
        for (Cut cut : lastFirst) {
            int bias = arrays.stream().map(Trained::array).toList().indexOf(cut.bias());
            try (PointerScope ofCut = new PointerScope()) {
                Tensor byOutput = differentiate(roots, byRoots, arrays.subList(bias + 2, end), cut.output())
                        .get(0);
                WinogradConvolution.Gradients found = cut.convolution().backward(byOutput);
                arrays.get(bias).gradient().copy_(found.bias());
                arrays.get(bias + 1).gradient().copy_(found.weight());
                roots.push_back(cut.input());
                byRoots.push_back(found.images());
            }
            end = bias;
        }
        differentiate(roots, byRoots, arrays.subList(0, end));
    }

    /** Writes the gradients of the arrays, and returns a vector that begins with those of the leaves. */
    private static TensorVector differentiate(
            TensorVector roots, TensorVector byRoots, List<Trained> arrays, Tensor... leaves) {
        TensorVector inputs = new TensorVector(leaves);
        arrays.forEach(trained -> inputs.push_back(trained.array()));
        BoolOptional keepsGraph = new BoolOptional(leaves.length > 0);
        TensorVector gradients = grad(roots, inputs, byRoots, keepsGraph, false, false);
        for (int i = 0; i < arrays.size(); i++) {
            arrays.get(i).gradient().copy_(gradients.get((long) leaves.length + i));
        }
        return gradients;
    }
}
