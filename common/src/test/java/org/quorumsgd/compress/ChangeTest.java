package org.quorumsgd.compress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;

final class ChangeTest {
    private static final int LENGTH = Slices.LENGTH + 1001;

    @ParameterizedTest
    @EnumSource(Quantizer.class)
    void aRoundedMoveTravelsExactlyAndHardlyLargerThanItsMessage(Quantizer quantizer) {
        Compression back = new Compression(quantizer, 0.1).back();
        SplittableRandom random = new SplittableRandom(1);
        float[] base = new float[LENGTH];
        float[] target = new float[LENGTH];
        for (int j = 0; j < LENGTH; j++) {
            base[j] = (float) (0.05 * random.nextGaussian());
            target[j] = base[j] + (float) (0.001 * random.nextGaussian());
        }
        float[] rounded = back.rounded(target, base);

        Change change = Change.between(base, rounded, back).orElseThrow();
        float[] received = base.clone();
        change.applyTo(received, 0, LENGTH, back);

        assertThat(Arrays.equals(received, rounded)).isTrue();
        assertThat((double) change.bytes().length).isLessThan(1.1 * back.bytes(LENGTH));
        assertThat(HeapVector.owning(rounded).squaredDistance(HeapVector.owning(target)))
                .isLessThan(1e-4 * HeapVector.owning(base).squaredDistance(HeapVector.owning(target)));
        assertThat(Change.between(base, target, back)).isEmpty();
    }
}
