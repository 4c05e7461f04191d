package org.quorumsgd.dl4j;

import org.apache.commons.rng.UniformRandomProvider;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.Vector;

/**
 * The gradient of a network on one and the same minibatch, again and again, as agents compute it: the speed that everything
 * around it is measured against. Not thread-safe; one loop a thread.
 */
public final class GradientLoop implements AutoCloseable {
    private final NetworkComputation computation;
    private final AgentState start;
    private final ExampleBatch batch;

    /** @param json the network's configuration */
    public GradientLoop(String json, Input.Floats shape, int classes, int batchSize) {
        Dl4jAcceleration.enable();
        RandomStreams streams = new RandomStreams(1);
        Dl4jNetwork network = new Dl4jNetwork(
                ParameterLayout.of(json).count(ParameterLayout.Kind.PARAMETER),
                json,
                shape,
                streams,
                StartPoint.COMMON,
                BatchNormEvaluation.RUNNING);
        computation = network.open(new CrossEntropy(classes));
        start = network.start(0);
        batch = new ExampleBatch(new float[batchSize * shape.size()], new float[batchSize]);
        UniformRandomProvider random = streams.stream(Purpose.LAYERS, 0, 0);
        for (int j = 0; j < batch.features().length; j++) {
            batch.features()[j] = random.nextFloat();
        }
        for (int b = 0; b < batchSize; b++) {
            batch.targets()[b] = b % classes;
        }
    }

    public void run(int steps) {
        Vector gradient = start.position().zeros();
        Vector statistics = start.statistics().copy();
        for (int step = 1; step <= steps; step++) {
            computation.gradient(batch, step, start.position(), statistics, gradient);
        }
    }

    @Override
    public void close() {
        computation.close();
    }
}
