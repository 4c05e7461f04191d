package org.quorumsgd.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.run.HeldOutProfile.Level;

final class PredictedNumbersTest {
    private static List<String> warnings(IntFunction<float[]> scores) {
        PredictedNumbers numbers = new PredictedNumbers(StructType.fromDDL("name string, prediction array<float>"));
        PredictionSums all = new PredictionSums();
        for (int row = 0; row < 30; row++) {
            PredictionSums partition = new PredictionSums();
            Object[] values = {UTF8String.fromString("a"), UnsafeArrayData.fromPrimitiveArray(scores.apply(row))};
            numbers.count(new GenericInternalRow(values), partition);
            all.add(partition);
        }
        PredictionWarnings warnings = new PredictionWarnings(all, List.of(), List.of());
        return Stream.of(warnings.notNumbers(), warnings.unusual())
                .flatMap(Optional::stream)
                .toList();
    }

    @Test
    void scoresThatVaryAreOrdinaryEvenIfAClassIsRuledOut() {
        assertThat(warnings(row -> new float[] {Float.NEGATIVE_INFINITY, 1, row}))
                .isEmpty();
        assertThat(warnings(row -> new float[0])).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"8000, 0, true", "31000, 0, true", "11000, 0, false", "24000, 0, false", "8000, -50000, false"})
    void aSkewedAmountMayNeitherHalveNorDouble(double mean, double lowest, boolean warns) {
        PredictionSums sums = new PredictionSums();
        for (int row = 0; row < 1000; row++) {
            sums.add(new double[] {row % 2 == 0 ? lowest : 2 * mean - lowest});
        }
        List<Level> heldOut = List.of(new Level("sales", 16_000, 16_000, 22_000, 500));
        assertThat(new PredictionWarnings(sums, heldOut, List.of()).unusual().isPresent())
                .isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void moreThanAQuarterOfTheRowsWithoutAPredictionAreTooMany(int missing, boolean isDefect) {
        PredictedNumbers numbers = new PredictedNumbers(StructType.fromDDL("prediction string"));
        PredictionSums sums = new PredictionSums();
        for (int row = 0; row < 8; row++) {
            numbers.count(new GenericInternalRow(new Object[] {row < missing ? null : UTF8String.EMPTY_UTF8}), sums);
        }
        assertThat(new PredictionWarnings(sums, List.of(), List.of()).missing(8).isPresent())
                .isEqualTo(isDefect);
    }

    @Test
    void equalScoresAndNanAreNamed() {
        assertThat(warnings(row -> new float[] {-2, row % 2 == 0 ? 1 : Math.nextUp(1f)}))
                .containsExactly("all 30 rows have the same prediction");
        assertThat(warnings(row -> new float[] {row, row < 3 ? Float.NaN : 0}))
                .containsExactly("the prediction is NaN or infinite in 3 of 30 rows");
    }
}
