package org.quorumsgd.backend.torch;

import org.quorumsgd.agent.Model;
import org.quorumsgd.model.learning.ExampleBatch;

/** Outputs of models on held-out examples, in native memory of its own; as {@code NetworkComputation} has its methods. */
interface Judge extends AutoCloseable {
    void load(Model judged);

    float[] outputs(ExampleBatch batch, long key);

    float[] recalibratedStatistics(Iterable<ExampleBatch> batches);

    @Override
    void close();
}
