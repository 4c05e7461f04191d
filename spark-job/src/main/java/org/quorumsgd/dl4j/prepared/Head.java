package org.quorumsgd.dl4j.prepared;

import java.util.Arrays;
import org.nd4j.linalg.api.ops.impl.reduce.same.Sum;
import org.nd4j.linalg.api.ops.impl.transforms.strict.Log;
import org.nd4j.linalg.factory.Nd4j;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.OutputGradient;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/** What becomes of the last layer's sums z, shape (examples, outputs): probabilities, a loss and its gradient. */
final class Head {
    /** Deeplearning4j takes the logarithm of no smaller one. */
    private static final float LEAST_PROBABILITY = 1e-10f;

    private final Variable z;
    private final Tensor scratch;
    private final Tensor total;
    private final Operator softmax;
    private final Log logarithm;
    private final Sum sum;

    Head(Tape tape, Variable z) {
        this.z = z;
        this.scratch = tape.scratch('c', z.value().array().shape());
        this.total = tape.scratch('c');
        this.softmax = new Operator("softmax").integers(-1).from(scratch).to(scratch);
        this.logarithm = new Log(scratch.array());
        this.sum = new Sum(scratch.array(), total.array(), false, new int[] {Integer.MAX_VALUE});
    }

    float[] sums() {
        return z.value().read();
    }

    float[] probabilities() {
        scratch.write(sums());
        softmax.run();
        return scratch.read();
    }

    /** Summed over the batch; leaves its gradient by z. */
    double loss(NetworkLoss loss, ExampleBatch batch) {
        if (CrossEntropy.isOfBackend(loss)) {
            return crossEntropy(batch.labels(), loss.outputs());
        }
        OutputGradient taken = OutputGradient.of(loss, sums(), batch);
        z.gradient().write(taken.gradient());
        return taken.lossSum();
    }

    /** -sum y log p, with the gradient p - y, for one-hot y. */
    private double crossEntropy(int[] labels, int classes) {
        float[] p = probabilities();
        float[] counted = new float[p.length];
        Arrays.fill(counted, 1);
        for (int example = 0; example < labels.length; example++) {
            int right = example * classes + labels[example];
            counted[right] = Math.max(p[right], LEAST_PROBABILITY);
            p[right] -= 1;
        }
        z.gradient().write(p);
        scratch.write(counted);
        Nd4j.getExecutioner().exec(logarithm);
        Nd4j.getExecutioner().exec(sum);
        return -total.values().get(0);
    }
}
