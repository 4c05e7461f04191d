package org.quorumsgd.model.learning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.stream.IntStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.commons.rng.sampling.ArraySampler;
import org.apache.commons.rng.sampling.PermutationSampler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Shuffle;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/** Minibatches and samples of tables that have too many rows for an array of their positions. */
final class ManyRowsTest {
    private static UniformRandomProvider random(long epoch) {
        return new RandomStreams(7).stream(Purpose.SAMPLING, 0, epoch);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 17, 1000, 65_536, 65_537})
    void aComputedOrderHasEveryRowOnceAnEpoch(int rows) {
        BatchSampler sampler = new BatchSampler(rows, rows, ManyRowsTest::random, Integer.MAX_VALUE, Shuffle.AUTO);
        assertThat(IntStream.of(sampler.batch(3)).sorted().toArray())
                .isEqualTo(IntStream.range(0, rows).toArray());
    }

    /** No array can have this many elements. */
    @Test
    void theMostRowsAreMixedEvenlyAndAnewInEachEpoch() {
        int rows = Integer.MAX_VALUE;
        int size = 10_000;
        BatchSampler sampler = new BatchSampler(rows, size, ManyRowsTest::random);
        int[] first = sampler.batch(0);
        assertThat(IntStream.of(first).distinct().count()).isEqualTo(size);
        assertThat(IntStream.of(first).average().orElseThrow() / rows).isCloseTo(0.5, within(0.015));
        assertThat(IntStream.range(1, size).filter(i -> first[i] > first[i - 1]).count())
                .isBetween(4850L, 5150L);
        assertThat(IntStream.of(first).filter(row -> row % 2 == 0).count()).isBetween(4750L, 5250L);
        assertThat(new ComputedPermutation(rows, random(1)).applyAsInt(0)).isNotEqualTo(first[0]);
        assertThat(DistinctRows.of(random(0), rows, 100)).doesNotHaveDuplicates();
    }

    @Test
    void upToTheLimitAndWhenItIsAskedForTheOrderIsThatOfEarlierVersions() {
        int rows = 1024;
        int[] earlier = ArraySampler.shuffle(random(0), IntStream.range(0, rows).toArray());
        int agents = 1 << 16;
        assertThat(new BatchSampler(rows, rows, ManyRowsTest::random, agents, Shuffle.AUTO).batch(0))
                .isEqualTo(earlier);
        assertThat(new BatchSampler(rows, rows, ManyRowsTest::random, agents + 1, Shuffle.AUTO).batch(0))
                .isNotEqualTo(earlier);
        assertThat(new BatchSampler(rows, rows, ManyRowsTest::random, agents + 1, Shuffle.STORED).batch(0))
                .isEqualTo(earlier);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "10, 9", "10, 10", "1000, 37", "100000, 512"})
    void aSampleIsThatOfEarlierVersions(int rows, int count) {
        assertThat(DistinctRows.of(random(0), rows, count))
                .isEqualTo(new PermutationSampler(random(0), rows, count).sample());
    }
}
