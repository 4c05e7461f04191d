package org.quorumsgd.model.learning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.quorumsgd.model.task.CrossEntropy;

final class LabelSmoothingTest {
    /** The outputs ln 1, ln 2 and ln 5 give the probabilities 1/8, 2/8 and 5/8; smoothing by 0.3 makes the targets 0.1, 0.8 and 0.1. */
    @Test
    void spreadsAShareOfTheTargetOverAllClasses() {
        CrossEntropy loss = new CrossEntropy(3, false, 0.3);
        float[] gradient = new float[3];
        double value = loss.of(new float[] {0, (float) Math.log(2), (float) Math.log(5)}, 0, 1, gradient);
        assertThat(value)
                .isCloseTo(-0.1 * Math.log(0.125) - 0.8 * Math.log(0.25) - 0.1 * Math.log(0.625), within(1e-6));
        assertThat(gradient).containsExactly(new float[] {0.025f, -0.55f, 0.525f}, within(1e-6f));
        assertThat(CrossEntropy.isOfBackend(loss)).isFalse();
    }
}
