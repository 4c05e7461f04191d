package org.quorumsgd.data.arrow;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VocabularyTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 9, 10, -1, -10, 100_200, Long.MAX_VALUE, Long.MIN_VALUE})
    void aNumberHasTheKeyOfItsText(long id) {
        assertThat(Vocabulary.key(id)).isEqualTo(Vocabulary.key(UTF8String.fromString(Long.toString(id))));
    }
}
