package org.quorumsgd.learning;

import java.util.List;
import java.util.Map;
import org.quorumsgd.data.Examples;
import org.quorumsgd.features.Input;
import org.quorumsgd.features.InputBatch;

/**
 * Some examples as arrays, which belong to whoever got the batch.
 *
 * @param inputs of the network
 * @param targets one an example
 * @param weights of the examples' losses in training, one an example; none where all are 1
 */
@SuppressWarnings("ArrayRecordComponent") // bare arrays go to native memory, and no one compares batches
public record ExampleBatch(InputBatch inputs, float[] targets, float[] weights) {
    private static final float[] NONE = new float[0];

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
        return new ExampleBatch(inputs, targets, found);
    }

    static ExampleBatch of(Examples examples, List<Input> inputs, int[] positions) {
        ExampleBatch batch = new ExampleBatch(InputBatch.empty(inputs, positions.length), new float[positions.length]);
        examples.write(positions, batch.inputs, batch.targets);
        return batch;
    }

    /** Returns the dense input, example after example, each in the order of its shape. */
    public float[] features() {
        return inputs.dense();
    }

    /** How many examples. */
    public int size() {
        return targets.length;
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
