package org.quorumsgd.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ShiftedVectorTest {
    @Test
    void aStoredVectorStaysStoredAndIsShiftedAcrossTheBorderOfTwoSlices() {
        Vector part = HeapVector.zeros(Slices.LENGTH);
        Vector base = JoinedVector.of(List.of(part, part));
        Vector shifted = ShiftedVector.of(base, Slices.LENGTH - 1, new float[] {1, 2});

        float[] expected = new float[2 * Slices.LENGTH];
        expected[Slices.LENGTH - 1] = 1;
        expected[Slices.LENGTH] = 2;
        assertThat(shifted).isInstanceOf(StoredVector.class);
        assertThat(shifted.hostValues()).isEqualTo(expected);
        assertThat(part.dot(part)).isZero();
    }
}
