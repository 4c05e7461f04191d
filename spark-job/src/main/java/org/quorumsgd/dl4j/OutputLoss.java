package org.quorumsgd.dl4j;

import org.jspecify.annotations.Nullable;
import org.nd4j.common.primitives.Pair;
import org.nd4j.linalg.activations.IActivation;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.factory.Nd4j;
import org.nd4j.linalg.lossfunctions.ILossFunction;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.OutputGradient;
import org.quorumsgd.model.task.NetworkLoss;

/** A {@link NetworkLoss} in the place of a loss function of Deeplearning4j's; it has the targets from the batch, not from the labels. */
final class OutputLoss implements ILossFunction {
    private static final long serialVersionUID = 1L;

    private final NetworkLoss loss;
    private transient @Nullable ExampleBatch batch;

    OutputLoss(NetworkLoss loss) {
        this.loss = loss;
    }

    /** The batch that the network is about to take. */
    void take(ExampleBatch next) {
        batch = next;
    }

    private OutputGradient at(INDArray preOutput) {
        ExampleBatch taken = batch;
        if (taken == null) {
            throw new IllegalStateException("no batch taken");
        }
        float[] outputs = new float[Math.toIntExact(preOutput.length())];
        INDArray rows = preOutput.dup('c');
        HostTransfer.read(rows, outputs);
        if (rows.closeable()) { // not of a workspace
            rows.close();
        }
        return OutputGradient.of(loss, outputs, taken);
    }

    @Override
    public double computeScore(
            INDArray labels, INDArray preOutput, IActivation activation, INDArray mask, boolean average) {
        double sum = at(preOutput).lossSum();
        return average ? sum / preOutput.size(0) : sum;
    }

    @Override
    public INDArray computeGradient(INDArray labels, INDArray preOutput, IActivation activation, INDArray mask) {
        INDArray gradient = Nd4j.createUninitialized(preOutput.dataType(), preOutput.shape(), 'c');
        HostTransfer.write(at(preOutput).gradient(), gradient);
        return gradient;
    }

    @Override
    public Pair<Double, INDArray> computeGradientAndScore(
            INDArray labels, INDArray preOutput, IActivation activation, INDArray mask, boolean average) {
        return Pair.of(
                computeScore(labels, preOutput, activation, mask, average),
                computeGradient(labels, preOutput, activation, mask));
    }

    @Override
    public INDArray computeScoreArray(INDArray labels, INDArray preOutput, IActivation activation, INDArray mask) {
        throw new UnsupportedOperationException("losses of single examples");
    }

    @Override
    public String name() {
        return loss.toString();
    }
}
