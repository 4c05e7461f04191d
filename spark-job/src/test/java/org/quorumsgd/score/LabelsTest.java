package org.quorumsgd.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.api.Test;

final class LabelsTest {
    /** Spark reads the partition folder label=02 as the integer 2. */
    @Test
    void aNumberFindsTheOnlyClassWhoseNameSpellsIt() {
        Labels labels = new Labels(List.of("01", "02", "03", "003", "cat"), 0);
        assertThat(List.of(2, 1, 3, 4))
                .map(number -> labels.index(new GenericInternalRow(
                        new Object[] {UTF8String.fromString(number.toString()), number.doubleValue()})))
                .containsExactly(1, 0, Labels.UNKNOWN, Labels.UNKNOWN);
    }
}
