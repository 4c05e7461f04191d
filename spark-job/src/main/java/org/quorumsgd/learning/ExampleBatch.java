package org.quorumsgd.learning;

import org.quorumsgd.data.Examples;

/**
 * Some examples as arrays, which belong to whoever got the batch.
 *
 * @param features example after example, each in the order of its shape
 * @param targets one an example
 * @param weights of the examples' losses in training, one an example; none where all are 1
 */
@SuppressWarnings("ArrayRecordComponent") // bare arrays go to native memory, and no one compares batches
public record ExampleBatch(float[] features, float[] targets, float[] weights) {
    private static final float[] NONE = new float[0];

    /** Of examples that count the same. */
    public ExampleBatch(float[] features, float[] targets) {
        this(features, targets, NONE);
    }

    /** The same with the examples' weights. */
    ExampleBatch weighted(Examples examples, int[] positions) {
        float[] found = new float[positions.length];
        for (int b = 0; b < positions.length; b++) {
            found[b] = examples.weight(positions[b]);
        }
        return new ExampleBatch(features, targets, found);
    }

    /** @param width features of an example */
    static ExampleBatch of(Examples examples, int width, int[] positions) {
        ExampleBatch batch = new ExampleBatch(new float[positions.length * width], new float[positions.length]);
        for (int b = 0; b < positions.length; b++) {
            examples.copyFeatures(positions[b], batch.features, b * width);
            batch.targets[b] = examples.target(positions[b]);
        }
        return batch;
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
