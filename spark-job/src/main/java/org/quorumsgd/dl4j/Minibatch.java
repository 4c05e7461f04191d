package org.quorumsgd.dl4j;

import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.nd4j.linalg.api.buffer.DataType;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.factory.Nd4j;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.ExampleBatch;

/**
 * Examples and labels of one minibatch in native memory, filled again for each step: features as the network's first layer takes them,
 * [b, channels, height, width] or [b, numbers]; labels [b, outputs], one-hot for classes.
 */
record Minibatch(INDArray features, INDArray labels) implements AutoCloseable {
    static Minibatch empty(MultiLayerConfiguration network, Input.Floats input, int outputs, int size, DataType type) {
        return new Minibatch(
                Nd4j.create(type, FirstLayer.inputArrayShape(network, input, size)), Nd4j.create(type, size, outputs));
    }

    void fillLabels(ExampleBatch batch) {
        int classes = (int) labels.size(1);
        float[] oneHot = new float[batch.size() * classes];
        int[] classOf = batch.labels();
        for (int b = 0; b < classOf.length; b++) {
            oneHot[b * classes + classOf[b]] = 1;
        }
        HostTransfer.write(oneHot, labels);
    }

    @Override
    public void close() {
        features.close();
        labels.close();
    }
}
