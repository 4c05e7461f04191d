package org.quorumsgd.data.table.fit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ExceptionalDaysTest {
    /** Sixty days of ten rows, on whose Sundays and given days nothing is sold. */
    private static List<Integer> found(Integer... closed) {
        double[] dates =
                IntStream.range(0, 600).map(row -> row / 10).asDoubleStream().toArray();
        double[] sold = IntStream.range(0, 600)
                .mapToDouble(row -> row / 10 % 7 == 0 || List.of(closed).contains(row / 10) ? 0 : 3 + Math.sin(row))
                .toArray();
        return ExceptionalDays.of(dates, new double[][] {sold});
    }

    @Test
    void holidaysAreExceptionalAndSundaysAreNot() {
        assertThat(found()).isEmpty();
        assertThat(found(59)).containsExactly(59);
        assertThat(found(51, 53, 54, 59)).containsExactly(59, 54, 53, 51);
    }
}
