package org.quorumsgd.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

final class ExplosionTest {
    /** Returns the round in which it is found, or 0. */
    private static int found(IntToDoubleFunction loss, IntToDoubleFunction norm, IntToDoubleFunction spread) {
        Explosion explosion = new Explosion(null);
        for (int round = 1; round <= 20_000; round++) {
            explosion = new Explosion(explosion.numbers()); // as after a checkpoint
            if (explosion
                    .after(loss.applyAsDouble(round), norm.applyAsDouble(round), spread.applyAsDouble(round))
                    .isPresent()) {
                return round;
            }
        }
        return 0;
    }

    @Test
    void growthIsFoundWhetherItIsFastSlowOrLateAndInTheCentreOrTheSpread() {
        assertThat(found(round -> Math.pow(100, round), round -> Math.pow(10, round), round -> 0))
                .isEqualTo(10);
        assertThat(found(round -> Math.pow(1.01, round), round -> 1, round -> Math.pow(1.01, round)))
                .isBetween(1000, 2000);
        IntToDoubleFunction late = round -> Math.pow(3, Math.max(0, round - 5000));
        assertThat(found(late, late, round -> 0)).isEqualTo(5011);
    }

    @Test
    void rareLargeLabelsAreNoExplosion() {
        SplittableRandom random = new SplittableRandom(1);
        assertThat(found(
                        round -> round > 10 && random.nextBoolean() ? 1e9 : 0.1,
                        round -> 3 + Math.log(round),
                        round -> 1))
                .isZero();
    }

    /** Each such label moves the weights of a model that starts near zero. */
    @Test
    void neitherAreTheyWithASmallStart() {
        for (int seed = 0; seed < 400; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            double share = random.nextDouble(0.05, 0.95);
            double[] norm = {1e-3};
            IntToDoubleFunction loss = round -> {
                boolean hasLabel = random.nextDouble() < share;
                norm[0] += hasLabel ? 1 / Math.sqrt(round) : 0;
                return hasLabel ? 4 : 1e-3;
            };
            assertThat(found(loss, round -> norm[0], round -> 0))
                    .as("seed %d", seed)
                    .isZero();
        }
    }

    @Test
    void neitherAreParametersThatStartSmallNorABriefSpikeNorRoundsWithoutLabels() {
        assertThat(found(round -> 1.0 / round, round -> Math.pow(round, 3), round -> 0))
                .isZero();
        IntToDoubleFunction spike = round -> round == 50 || round == 51 ? 1e9 : 1;
        assertThat(found(spike, spike, round -> 0)).isZero();
        assertThat(found(round -> round < 100 ? 0 : 1, round -> round < 100 ? 0 : 1, round -> 0))
                .isZero();
    }
}
