package org.quorumsgd.backend.cpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.random.RandomStreams;

final class DropoutTest {
    private static final int VALUES = 400_000;

    private static final class Ones implements Step {
        @Override
        public int width() {
            return 100;
        }

        @Override
        public float[] forward(Step.Pass pass) {
            float[] ones = new float[VALUES];
            Arrays.fill(ones, 1);
            return ones;
        }

        @Override
        public void backward(Step.Pass pass, float[] gradient, float[] parameterGradient) {}
    }

    /** The bounds are about five standard deviations. */
    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.15, 0.5, 0.9})
    void itDropsValuesIndependentlyAndKeepsTheMean(double probability) {
        Step.Pass pass = new Step.Pass(
                new InputBatch(new float[0], Map.of()),
                VALUES / 100,
                new float[0],
                new PlainKernels(),
                RandomStreams.ofKey(1));
        float[] values = new Dropout(probability, new Ones()).forward(pass);
        double dropped = IntStream.range(0, VALUES).filter(j -> values[j] == 0).count();
        double pairs = IntStream.range(1, VALUES)
                .filter(j -> values[j] == 0 && values[j - 1] == 0)
                .count();
        double mean = IntStream.range(0, VALUES).mapToDouble(j -> values[j]).sum() / VALUES;
        double error = 5 * Math.sqrt(probability * (1 - probability) / VALUES);
        assertThat(dropped / VALUES).isCloseTo(probability, within(error));
        assertThat(pairs / VALUES).isCloseTo(probability * probability, within(2 * error));
        assertThat(mean).isCloseTo(1, within(error / (1 - probability)));
    }
}
