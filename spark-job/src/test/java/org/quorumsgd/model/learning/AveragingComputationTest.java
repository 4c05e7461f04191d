package org.quorumsgd.model.learning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.Model;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Poisson;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

final class AveragingComputationTest {
    private static final ExampleBatch ONE_EXAMPLE = new ExampleBatch(new float[1], new float[1]);

    @Test
    void anEnsembleAveragesProbabilities() {
        assertThat(outputs(new CrossEntropy(2), 0.25f, 0.75f, 0.75f, 0.25f, 0.125f, 0.875f))
                .containsExactly(0.375f, 0.625f);
    }

    @Test
    void anEnsembleOfCountsAveragesRatesRatherThanTheirLogarithms() {
        float output = outputs(new Poisson(), 0, (float) Math.log(9))[0];

        assertThat(Math.exp(output)).isCloseTo(5, within(1e-5));
    }

    @Test
    void aSingleModelKeepsItsOutputs() {
        assertThat(outputs(new Poisson(), 0.1f)).containsExactly(0.1f);
    }

    private static float[] outputs(NetworkLoss loss, float... parameters) {
        try (NetworkComputation computation = AveragingComputation.of(new Echo(), loss.outputs(), loss)) {
            computation.load(new Model(HeapVector.of(parameters), HeapVector.zeros(0)));
            return computation.outputs(ONE_EXAMPLE, 0);
        }
    }

    /** A network whose outputs are its parameters. */
    private static final class Echo implements NetworkComputation {
        private float[] loaded = {};

        @Override
        public double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void load(Model model) {
            loaded = model.parameters().hostValues();
        }

        @Override
        public float[] outputs(ExampleBatch batch, long key) {
            return loaded;
        }

        @Override
        public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
