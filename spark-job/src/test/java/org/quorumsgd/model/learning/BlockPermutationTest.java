package org.quorumsgd.model.learning;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Shuffle;
import org.quorumsgd.random.RandomStreams;

final class BlockPermutationTest {
    @ParameterizedTest
    @ValueSource(ints = {100, 32_768, 300_001})
    void anEpochTakesEachRowOnceAndStaysWithinABlock(int size) {
        BatchSampler sampler = new BatchSampler(size, size, RandomStreams::ofKey, 1, Shuffle.BLOCKS);
        int[] epoch = sampler.batch(0);

        assertThat(IntStream.of(epoch).sorted().toArray())
                .isEqualTo(IntStream.range(0, size).toArray());
        assertThat(epoch).isNotEqualTo(sampler.batch(1));
        for (int first = 0; first < size; first += BlockPermutation.BLOCK) {
            assertThat(IntStream.of(epoch)
                            .skip(first)
                            .limit(BlockPermutation.BLOCK)
                            .map(row -> row / 1024)
                            .distinct()
                            .count())
                    .as("pages of 1,024 rows")
                    .isLessThanOrEqualTo(34);
        }
    }
}
