package org.quorumsgd.model.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.model.evaluation.SampledPredictions.Example;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ColumnValues;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.run.TimeColumn;

final class ProfileOfSampleTest {
    /** The model predicts its one column. */
    private static HeldOutProfile profile(int rowsPerDay, IntToDoubleFunction column) {
        List<Example> examples = IntStream.range(0, 420)
                .mapToObj(row -> new Example(
                        (double) row / rowsPerDay, 1, new double[] {column.applyAsDouble(row)}, new float[] {
                            (float) column.applyAsDouble(row)
                        }))
                .toList();
        return new ProfileOfSample(
                        List.of(new ColumnValues(0, "x", Column.Kind.NUMBER, 0, String::valueOf)),
                        Optional.of(new TimeColumn("day", true)),
                        examples)
                .profile(List.of("y"), Set.of("x"));
    }

    private static double mostAlike(HeldOutProfile profile) {
        return Objects.requireNonNull(profile.columns().get("x")).mostAlike();
    }

    @Test
    void threeRowsOfEachDayShowWhatChangesOnlyBetweenDays() {
        HeldOutProfile weekday = profile(3, row -> row / 3 % 7);
        assertThat(mostAlike(weekday)).isEqualTo(1);
        assertThat(weekday.predictions().get(0).drift()).isCloseTo(2, within(0.01));

        HeldOutProfile shop = profile(3, row -> 3 * row % 7);
        assertThat(mostAlike(shop)).isEqualTo(1.0 / 7);
        assertThat(shop.predictions().get(0).drift()).isLessThan(0.1);
    }

    @Test
    void aDayWithoutValuesDoesNotMakeAColumnConstant() {
        assertThat(mostAlike(profile(42, row -> row > 336 ? Double.NaN : row % 7)))
                .isEqualTo(1.0 / 7);
    }
}
