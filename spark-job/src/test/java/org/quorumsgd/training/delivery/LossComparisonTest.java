package org.quorumsgd.training.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Poisson;
import org.quorumsgd.model.task.Task;

final class LossComparisonTest {
    private static final Task SALES = Task.of(new Poisson(), List.of());
    private static final Task CLICKS = Classification.of("click", List.of("no", "yes"));

    /** Returns rows whose true mean the reference predicts, and the candidate a function of it. */
    private static List<PredictedRow> sales(int rows, DoubleUnaryOperator candidate) {
        SplittableRandom random = new SplittableRandom(1);
        return new ArrayList<>(IntStream.range(0, rows)
                .mapToObj(row -> {
                    double mean = random.nextDouble(20, 60);
                    double sold = Math.round(mean + random.nextGaussian() * Math.sqrt(mean));
                    return new PredictedRow(1, sold, new double[] {candidate.applyAsDouble(mean)}, new double[] {mean});
                })
                .toList());
    }

    private static Optional<LossComparison> compared(List<PredictedRow> rows) {
        return LossComparison.of(SALES, "sold", rows);
    }

    @Test
    void aPlaceholderDoesNotVouchForTheModelThatItHasRuined() {
        List<PredictedRow> rows = sales(300, mean -> mean + 800);
        LossComparison clean = compared(rows).orElseThrow();
        rows.add(new PredictedRow(1, 999_999, new double[] {5000}, new double[] {40}));
        LossComparison spoilt = compared(rows).orElseThrow();
        assertThat(spoilt.candidate()).isEqualTo(clean.candidate());
        assertThat(spoilt.isCertainlyAbove(3)).isTrue();
        assertThat(spoilt.text("this", "that"))
                .contains("on 300 held-out rows, without 1 extreme label such as 999999");
    }

    @Test
    void norDoesADayOfPlaceholdersAmongFive() {
        List<PredictedRow> rows = sales(80, mean -> mean + 800);
        rows.addAll(Collections.nCopies(20, new PredictedRow(1, 999_999, new double[] {999_000}, new double[] {40})));
        assertThat(compared(rows).orElseThrow().isCertainlyAbove(3)).isTrue();
    }

    @Test
    void norDoesOneHugeWeight() {
        List<PredictedRow> rows = sales(300, mean -> 2 * mean);
        rows.add(new PredictedRow(1e9, 80, new double[] {80}, new double[] {40}));
        LossComparison losses = compared(rows).orElseThrow();
        assertThat(losses.isCertainlyAbove(3)).isTrue();
        assertThat(losses.cause()).contains("extreme weights");
    }

    @Test
    void aRareClassKeepsTheWeightThatBalancesIt() {
        double[] neglects = {0.95, 0.05};
        double[] balanced = {0.5, 0.5};
        List<PredictedRow> rows = new ArrayList<>(Collections.nCopies(380, new PredictedRow(1, 0, neglects, balanced)));
        rows.addAll(Collections.nCopies(20, new PredictedRow(19, 1, neglects, balanced)));
        LossComparison losses = LossComparison.of(CLICKS, "click", rows).orElseThrow();
        assertThat(losses.candidate()).isCloseTo(-Math.log(0.95 * 0.05) / 2, within(1e-9));
        assertThat(losses.cause()).isEmpty();

        rows.addAll(Collections.nCopies(4, new PredictedRow(999_999, 1, new double[] {0.01, 0.99}, balanced)));
        assertThat(LossComparison.of(CLICKS, "click", rows).orElseThrow().candidate())
                .isGreaterThan(1.5 * losses.reference());
    }

    @Test
    void predictionsThatAreNoNumbersAreWorse() {
        assertThat(compared(sales(300, mean -> Double.NaN)).orElseThrow().isCertainlyAbove(3))
                .isTrue();
    }

    @Test
    void oneBadRowOrFewRowsProveNothing() {
        List<PredictedRow> rows = sales(100, mean -> mean);
        rows.add(new PredictedRow(1, 40, new double[] {400}, new double[] {40}));
        LossComparison losses = compared(rows).orElseThrow();
        assertThat(losses.candidate()).isGreaterThan(3 * losses.reference());
        assertThat(losses.isLikelyAbove(1.3)).isFalse();
        assertThat(compared(sales(19, mean -> 1000))).isEmpty();
    }

    @Test
    void aFinalModelIsJudgedByTheFirstAndByTheLastGoodOne() {
        Optional<LossComparison> equal = compared(sales(300, mean -> mean));
        Optional<LossComparison> ruined = compared(sales(300, mean -> 2 * mean));
        Optional<LossComparison> better = compared(sales(300, mean -> 2 * mean).stream()
                .map(row -> new PredictedRow(1, row.target(), row.reference(), row.candidate()))
                .toList());
        assertThat(FinalCheck.judge(equal, equal)).isEqualTo(Objections.NONE);
        assertThat(FinalCheck.judge(ruined, ruined).reasons())
                .singleElement()
                .asString()
                .endsWith("with the first one");
        assertThat(FinalCheck.judge(equal, ruined).reasons())
                .singleElement()
                .asString()
                .endsWith("with the last good one");
        // The gate has passed the first model, and this one is better.
        assertThat(FinalCheck.judge(better, ruined).reasons()).isEmpty();
        assertThat(FinalCheck.judge(better, ruined).warnings()).hasSize(1);
    }

    @Test
    void aShiftOfTheLevelHasItsCostInTheLoss() {
        List<PredictedRow> rows = List.of(new PredictedRow(1, 0, new double[] {0.6, 0.4}, new double[] {0.96, 0.04}));
        LevelShift shift = LevelShift.of(CLICKS, rows, 1).orElseThrow();
        assertThat(shift.from()).isEqualTo(0.04);
        assertThat(shift.to()).isEqualTo(0.4);
        // The cross-entropy is 0.527, and the entropy 0.168.
        assertThat(shift.cost()).isCloseTo(2.138, within(0.001));

        Task more = Classification.of("click", List.of("no", "yes", "new"));
        PredictedRow row = new PredictedRow(1, 0, new double[] {0.6, 0.4, 0}, new double[] {0.96, 0.04, Double.NaN});
        assertThat(LevelShift.of(more, List.of(row), 1)).contains(shift);

        // The errors have a variance of 40.
        assertThat(LevelShift.of(SALES, sales(3000, mean -> mean + 2), 1)
                        .orElseThrow()
                        .cost())
                .isCloseTo(0.1, within(0.01));
    }
}
