package org.quorumsgd.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PredictedClassesTest {
    /** The scores are not the last column. */
    private static final InternalRow SPAM =
            row(UnsafeArrayData.fromPrimitiveArray(new float[] {0.1f, 0.9f}), UTF8String.fromString("spam"));

    private final Tally tally = new Tally();

    private static InternalRow row(@Nullable Object... values) {
        return new GenericInternalRow(values);
    }

    @Test
    void numbersAreComparedWithTheScoresUnlessTheyAreIgnoredOrNoClass() {
        PredictedClasses classes = new PredictedClasses(0, -1, -100L);

        for (double label : new double[] {1, 1, 0, -100, Double.NaN, 2, 0.5}) {
            classes.count(row(null, UTF8String.fromString("" + label), label), SPAM, tally);
        }
        classes.count(row(null, UTF8String.fromString("one"), null), SPAM, tally);
        classes.count(row(null, null, null), SPAM, tally);

        assertThat(List.of(tally.rows, tally.sums.count(), tally.sums.errors())).containsExactly(9L, 3L, 1L);
        assertThat(tally.unseenLabels).containsOnlyKeys("0.5", "2.0", "one");
        assertThat(classes.compareWith(DataTypes.StringType)).isFalse();
    }

    @Test
    void textsAreComparedWithTheNameOfTheClass() {
        PredictedClasses classes = new PredictedClasses(-1, 1, null);

        for (String label : List.of("spam", "ham", "spam")) {
            classes.count(row(null, UTF8String.fromString(label), null), SPAM, tally);
        }

        assertThat(List.of(tally.rows, tally.sums.count(), tally.sums.errors())).containsExactly(3L, 3L, 1L);
        assertThat(classes.compareWith(DataTypes.StringType)).isTrue();
        assertThat(classes.compareWith(DataTypes.LongType)).isFalse();
    }
}
