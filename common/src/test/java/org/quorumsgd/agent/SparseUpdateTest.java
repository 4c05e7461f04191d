package org.quorumsgd.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorumsgd.optimise.Adam;
import org.quorumsgd.optimise.Memory;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/** AdamW on a large embedding leaves the rows without a gradient alone, and moves everything else as without sparse updates. */
final class SparseUpdateTest {
    private static final int ROW = 3;
    private static final int ROWS = 5000;
    private static final int FIRST = 2;
    private static final int LENGTH = FIRST + ROWS * ROW + 2;
    private static final List<Integer> USED = List.of(0, 1, 1365, ROWS - 1);

    private static float[] stepped(int sparseRow) {
        List<ParameterBlock> blocks = List.of(
                new ParameterBlock("bias", FIRST, ParameterBlock.Kind.OTHER),
                new ParameterBlock("embedding", ROWS * ROW, ParameterBlock.Kind.WEIGHT, sparseRow),
                new ParameterBlock("weight", 2));
        float[] values = new float[LENGTH];
        values[0] = 12;
        USED.forEach(row -> values[FIRST + row * ROW + row % ROW] = 2.5f);
        Vector gradient = HeapVector.owning(values);
        Ranges support = GradientSupport.of(gradient, blocks, Ranges.whole(gradient.length()));
        assertThat(support.norm(gradient)).isEqualTo(13);
        float[] ones = new float[LENGTH];
        Arrays.fill(ones, 1);
        Vector position = HeapVector.of(ones);
        new WeightDecay(0.5).apply(position, blocks, support, 0.1);
        new Adam(0.9, 0.99, 1e-8)
                .step(position, new Memory(HeapVector.of(ones), HeapVector.of(ones), 3), gradient, 0.1, support);
        return position.hostValues();
    }

    @Test
    void unusedRowsStay() {
        float[] expected = stepped(0);
        assertThat(expected).doesNotContain(1f);
        for (int row = 0; row < ROWS; row++) {
            if (!USED.contains(row)) {
                Arrays.fill(expected, FIRST + row * ROW, FIRST + (row + 1) * ROW, 1);
            }
        }
        assertThat(stepped(ROW)).isEqualTo(expected);
    }
}
