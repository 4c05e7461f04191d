package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.cross_entropy_loss;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorOptional;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.OutputGradient;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * The mean loss over a batch.
 *
 * @param mean 0 if it has been added to {@link DeviceSums}
 * @param differentiable a number with the gradient of the mean loss; it need not be the loss
 */
record TorchLoss(double mean, Tensor differentiable) {
    private static final double LARGEST_CROSS_ENTROPY = -StrictMath.log(EvaluationSums.SMALLEST_PROBABILITY);

    static final int EACH_EXAMPLE = 0;
    private static final int NO_LABEL = -100;

    /**
     * On a CPU, libtorch computes cross-entropy; of any other loss it gets the gradient by the outputs.
     *
     * @param outputs of the network before any softmax, [b, outputs]
     */
    static TorchLoss of(NetworkLoss loss, Tensor outputs, ExampleBatch batch, DeviceMemory memory) {
        Optional<BinaryOperator<Tensor>> formula =
                memory.device().isCpu() ? Optional.empty() : DeviceLosses.of(loss.ofLabel());
        if (formula.isPresent()) {
            return onDevice(loss, formula.get(), outputs, batch, memory);
        }
        if (CrossEntropy.isOfBackend(loss)) {
            Tensor losses = crossEntropies(
                    outputs,
                    memory.upload(Arrays.stream(batch.labels()).asLongStream().toArray()));
            return new TorchLoss(meanCrossEntropy(memory.downloadDoubles(losses.detach())), losses.mean());
        }
        OutputGradient at = OutputGradient.of(loss, memory.download(outputs.detach()), batch);
        Tensor gradient = memory.upload(at.gradient(), outputs.shape());
        return new TorchLoss(
                at.lossSum() / batch.size(), outputs.mul(gradient).sum().div(new Scalar((double) batch.size())));
    }

    private static TorchLoss onDevice(
            NetworkLoss loss, BinaryOperator<Tensor> formula, Tensor outputs, ExampleBatch batch, DeviceMemory memory) {
        int labels = batch.targets().length;
        Tensor shifted =
                batch.offsets().length == 0 ? outputs : outputs.add(memory.upload(batch.offsets(), batch.size(), 1));
        Tensor losses = formula.apply(shifted.reshape(labels, -1), memory.upload(batch.targets(), labels, 1))
                .reshape(batch.size(), -1);
        Tensor reported = loss instanceof CrossEntropy
                ? losses.detach().clamp_max(new Scalar(LARGEST_CROSS_ENTROPY))
                : losses.detach();
        if (batch.weights().length > 0) {
            Tensor weights = memory.upload(batch.weights(), batch.size(), 1);
            losses = losses.mul(weights);
            reported = reported.mul(weights);
        }
        return new TorchLoss(memory.loss(reported.mean()), losses.mean());
    }

    /** Of each example, without a bound. */
    static Tensor crossEntropies(Tensor logits, Tensor labels) {
        return cross_entropy_loss(logits, labels, new TensorOptional(), EACH_EXAMPLE, NO_LABEL, 0);
    }

    /**
     * Their mean; NaN stays NaN. Deeplearning4j's probabilities are at least 1e-10, in the loss but not in its gradient; so are these, and a
     * confident mistake costs a finite loss.
     */
    private static double meanCrossEntropy(double[] losses) {
        double sum = 0;
        for (double loss : losses) {
            sum += Math.min(loss, LARGEST_CROSS_ENTROPY);
        }
        return sum / losses.length;
    }
}
