package org.quorumsgd.training.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.training.workload.RunLength;
import org.quorumsgd.vector.HeapVector;

final class ProgressTest {
    private static final EvaluationSums JUDGED = new EvaluationSums(12, 3, 40);

    private final List<String> lines = new ArrayList<>();
    private final Progress progress = Progress.lines(lines::add);

    @ParameterizedTest
    @CsvSource({
        "0, 0m 00s",
        "0.4, 0m 00s",
        "59.6, 1m 00s",
        "61, 1m 01s",
        "3599, 59m 59s",
        "3599.6, 1h 00m",
        "90061, 25h 01m"
    })
    void durationsAreRoundedToWhatOneReads(double seconds, String text) {
        assertThat(Progress.duration(seconds)).isEqualTo(text);
    }

    @Test
    void lineTellsRoundMeasuresAndTimeLeft() {
        progress.show(round(99, 30, EvaluationSums.ZERO), 400);
        assertThat(lines)
                .containsExactly(
                        "round 100/400 · epoch 2.50 · loss 1.2500 · spread 3.00e-03 · 1,280 examples/s · 1m 30s left");
    }

    @Test
    void linesComeEveryTenSecondsWithTheNewestEvaluationAndAtTheEnd() {
        progress.show(round(0, 0.1, EvaluationSums.ZERO), 400);
        progress.show(round(1, 5, JUDGED), 400);
        progress.show(round(2, 10.2, EvaluationSums.ZERO), 400);
        progress.show(round(3, 11, EvaluationSums.ZERO), 400);
        progress.show(round(4, 20.3, EvaluationSums.ZERO), 400);
        progress.show(round(399, 20.5, JUDGED), 400);
        progress.close();
        assertThat(lines)
                .map(line -> line.substring(0, line.indexOf(" ·")))
                .containsExactly("round 1/400", "round 3/400", "round 5/400", "round 400/400");
        assertThat(lines.get(1)).contains(" · validation error 0.0750 in round 2 · ");
        assertThat(lines.get(2)).doesNotContain("validation");
        assertThat(lines.get(3)).contains(" · validation error 0.0750 · ");
    }

    @Test
    void aRunThatStopsEarlyEndsWithTheLineOfItsLastRound() {
        for (int round = 0; round < 50; round++) {
            progress.show(round(round, 0.1 * round, JUDGED), 400);
        }
        progress.close();
        assertThat(lines)
                .map(line -> line.substring(0, line.indexOf(" ·")))
                .containsExactly("round 1/400", "round 50/400");
    }

    @Test
    void throughputIsThatOfAllRoundsSinceTheLastLine() {
        progress.show(round(0, 0.1, EvaluationSums.ZERO, 5), 400);
        progress.show(round(1, 0.2, EvaluationSums.ZERO, 0.1), 400);
        progress.show(round(2, 10.6, JUDGED, 0.4), 400);

        assertThat(lines.get(1)).contains(" · 512 examples/s · ");
    }

    private static MeasuredRound round(int index, double wallSeconds, EvaluationSums validation) {
        return round(index, wallSeconds, validation, 0.1);
    }

    private static MeasuredRound round(int index, double wallSeconds, EvaluationSums validation, double seconds) {
        RoundRecord record = new RoundRecord(
                index,
                2L * index + 2,
                List.of(0.1),
                1,
                List.of(1.0),
                1.25,
                2,
                new Synchronization(3e-3, 1, 0, List.of()),
                HeapVector.zeros(0),
                Double.NaN,
                List.of(),
                List.of(),
                null);
        RunLength length = new RunLength(1000, 64, 2);
        return new MeasuredRound(
                record,
                2.5,
                wallSeconds,
                seconds,
                2,
                length,
                2,
                OptionalDouble.empty(),
                OptionalDouble.empty(),
                OptionalDouble.empty(),
                validation,
                EvaluationSums.ZERO,
                null,
                null);
    }
}
