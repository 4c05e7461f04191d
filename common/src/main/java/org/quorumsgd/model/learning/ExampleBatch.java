package org.quorumsgd.model.learning;

import java.util.List;
import java.util.Map;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;

/**
 * Some examples as arrays, which belong to whoever got the batch.
 *
 * @param inputs of the network
 * @param targets of shape (examples, labels)
 * @param weights of the examples' losses in training, one an example; none where all are 1
 * @param offsets what is added to each example's outputs; none where nothing is
 * @param bases what has been subtracted from each example's target in place of an offset, in the same unit; empty if nothing has
 * @param size the number of examples
 */
@SuppressWarnings("ArrayRecordComponent") // bare arrays go to native memory, and no one compares batches
public record ExampleBatch(
        InputBatch inputs, float[] targets, float[] weights, float[] offsets, float[] bases, int size) {
    private static final float[] NONE = new float[0];

    /** Makes a batch of examples with one label and no offset. */
    public ExampleBatch(InputBatch inputs, float[] targets, float[] weights) {
        this(inputs, targets, weights, NONE, NONE, targets.length);
    }

    /** Makes a batch whose only input is the dense one. */
    public ExampleBatch(float[] features, float[] targets, float[] weights) {
        this(new InputBatch(features, Map.of()), targets, weights);
    }

    /** Makes a batch of examples that count the same. */
    public ExampleBatch(InputBatch inputs, float[] targets) {
        this(inputs, targets, NONE);
    }

    /** Makes a batch of examples that count the same, whose only input is the dense one. */
    public ExampleBatch(float[] features, float[] targets) {
        this(features, targets, NONE);
    }

    /** The same with the examples' weights. */
    ExampleBatch weighted(Examples examples, int[] positions) {
        float[] found = new float[positions.length];
        for (int b = 0; b < positions.length; b++) {
            found[b] = examples.weight(positions[b]);
        }
        return new ExampleBatch(inputs, targets, found, offsets, bases, size);
    }

    static ExampleBatch of(Examples examples, List<Input> inputs, int[] positions) {
        ExampleBatch batch = new ExampleBatch(
                InputBatch.empty(inputs, positions.length),
                new float[positions.length * examples.labels()],
                NONE,
                examples.offsets(positions),
                examples.bases(positions),
                positions.length);
        examples.write(positions, batch.inputs, batch.targets);
        return batch;
    }

    /** Returns the dense input, example after example, each in the order of its shape. */
    public float[] features() {
        return inputs.dense();
    }

    /** Returns a network's outputs for this batch with the offsets added. The argument stays as it is. */
    float[] withOffsets(float[] outputs) {
        if (offsets.length == 0) {
            return outputs;
        }
        float[] sums = new float[outputs.length];
        for (int at = 0; at < sums.length; at++) {
            sums[at] = outputs[at] + offsets[at / (outputs.length / size)];
        }
        return sums;
    }

    /** Targets that are classes. */
    public int[] labels() {
        int[] labels = new int[targets.length];
        for (int b = 0; b < labels.length; b++) {
            labels[b] = (int) targets[b];
        }
        return labels;
    }
}
