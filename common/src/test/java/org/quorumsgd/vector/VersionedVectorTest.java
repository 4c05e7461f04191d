package org.quorumsgd.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class VersionedVectorTest {
    @Test
    void everyVersionKeepsItsValuesThroughEditsBranchesAndAbandonedEdits() {
        Random random = new Random(1);
        int length = Slices.LENGTH + 1001;
        List<VersionedVector> versions = new ArrayList<>(
                List.of(VersionedVector.edit(HeapVector.zeros(length)).finish()));
        List<float[]> expected = new ArrayList<>(List.of(new float[length]));
        for (int round = 1; round <= 30; round++) {
            int from = round % 7 == 0 ? random.nextInt(versions.size()) : versions.size() - 1;
            VersionedVector.Edit edit = VersionedVector.edit(versions.get(from));
            float[] values = expected.get(from).clone();
            for (int step = 0; step < 20; step++) {
                int begin = step == 0 ? length - 3 : random.nextInt(length);
                int end = Math.min(length, begin + random.nextInt(length / 100));
                Ranges written = new Ranges();
                written.add(begin, end);
                edit.allow(written);
                Arrays.fill(edit.values().hostValues(), begin, end, round + step);
                Arrays.fill(values, begin, end, round + step);
            }
            if (round % 11 != 0) {
                versions.add(edit.finish());
                expected.add(values);
            }
        }
        for (int i = 0; i < versions.size(); i++) {
            assertThat(Arrays.mismatch(versions.get(i).hostValues(), expected.get(i)))
                    .isNegative();
            assertThat(versions.get(i).slice(1)).isEqualTo(Arrays.copyOfRange(expected.get(i), Slices.LENGTH, length));
        }
    }

    @Test
    void anArrayIsCopiedOnlyAfterAQuarterOfItHasBeenOverwritten() {
        Vector vector = HeapVector.zeros(1600);
        List<float[]> arrays = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            VersionedVector.Edit edit = VersionedVector.edit(vector);
            edit.allow(Ranges.whole(160));
            arrays.add(edit.values().hostValues());
            vector = edit.finish();
        }
        assertThat(arrays).map(arrays::indexOf).containsExactly(0, 0, 0, 0, 4);
    }
}
