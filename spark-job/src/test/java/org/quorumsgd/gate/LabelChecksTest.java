package org.quorumsgd.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.gate.LabelRows.Example;
import org.quorumsgd.task.Classification;
import org.quorumsgd.task.Poisson;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/** The last good night held out the days 0 to 29, and both models know the rule behind the labels. */
final class LabelChecksTest {
    private static final Task SALES = Task.of(new Poisson(), List.of());
    private static final Task CHURN = Classification.of("label", List.of("no", "yes"));
    private final SplittableRandom random = new SplittableRandom(1);

    private LabelRows draw(Task task, int days, int perDay) {
        return new LabelRows(
                "label",
                task,
                IntStream.range(0, days * perDay)
                        .mapToObj(i -> {
                            double x = random.nextDouble();
                            int day = i / perDay;
                            double[] predicted =
                                    task instanceof Regression ? new double[] {1 + 9 * x} : new double[] {1 - x, x};
                            double label = task instanceof Regression
                                    ? predicted[0] * random.nextDouble(0.5, 1.5)
                                    : random.nextDouble() < x ? 1 : 0;
                            return new Example(day, true, 1, label, predicted, predicted);
                        })
                        .toList());
    }

    /** Returns the checks that refuse a night whose labels have changed from some day on. */
    private List<String> refusals(Task task, int newDays, int from, DoubleUnaryOperator change) {
        LabelRows good = draw(task, 30 + newDays, 300);
        LabelRows changed = changed(good, from, change);
        return refusals(good.where(row -> row.time() < 30), changed, new Timeline(0, 29, 29 + newDays, 7));
    }

    private static LabelRows changed(LabelRows good, int from, DoubleUnaryOperator change) {
        return good.with(good.rows().stream()
                .map(row -> row.time() < from
                        ? row
                        : new Example(
                                row.time(), true, 1, change.applyAsDouble(row.label()), row.tonight(), row.last()))
                .toList());
    }

    private static List<String> refusals(LabelRows last, LabelRows tonight, Timeline timeline) {
        return new LabelChecks(LabelProfile.of(last), tonight, timeline)
                .findings(true).stream()
                        .filter(finding -> finding.refuses(List.of()))
                        .map(Finding::check)
                        .toList();
    }

    @Test
    void aRewrittenPastIsRefused() {
        assertThat(refusals(SALES, 1, 0, y -> 2 * y)).containsExactly("level");
        assertThat(refusals(SALES, 1, 0, y -> y / 100)).containsExactly("level");
        assertThat(refusals(SALES, 1, 0, y -> random.nextDouble(11))).containsExactly("skill");
        assertThat(refusals(CHURN, 1, 0, y -> random.nextInt(2))).containsExactly("skill");
        assertThat(refusals(CHURN, 1, 0, y -> 1 - y)).containsExactly("inverted");
        assertThat(refusals(CHURN, 1, 0, y -> random.nextInt(10) == 0 ? y : 0)).containsExactly("level");
    }

    @Test
    void accidentsInTheNewRowsAloneAreRefused() {
        assertThat(refusals(SALES, 1, 30, y -> 100 * y)).containsExactly("new rows: rise of label");
        assertThat(refusals(SALES, 7, 30, y -> 0)).containsExactly("new rows: fall of label");
        assertThat(refusals(SALES, 7, 30, y -> 2)).containsExactly("new rows: fall of label");
        assertThat(refusals(SALES, 1, 30, y -> random.nextDouble(11))).containsExactly("new rows: skill of label");
        assertThat(refusals(CHURN, 1, 30, y -> 1 - y)).containsExactly("new rows: skill of label");
        assertThat(refusals(CHURN, 1, 30, y -> 0)).containsExactly("new rows: fall of label");
        assertThat(refusals(SALES, 1, 30, y -> random.nextDouble(22))).containsExactly("new rows: skill of label");
    }

    @Test
    void holidaysPeaksAndTrendsPass() {
        assertThat(refusals(SALES, 4, 30, y -> 0)).isEmpty();
        assertThat(refusals(CHURN, 1, 30, y -> random.nextBoolean() ? y : 0)).isEmpty();
        assertThat(refusals(SALES, 1, 30, y -> 5 * y)).isEmpty();
        assertThat(refusals(SALES, 28, 30, y -> y / 2)).isEmpty();
    }

    @Test
    void aModelThatRanksWellButHasAHigherLossIsRefused() {
        LabelRows good = draw(SALES, 30, 20);
        LabelRows halved = good.with(good.rows().stream()
                .map(row -> new Example(row.time(), true, 1, row.label(), new double[] {row.last()[0] / 2}, row.last()))
                .toList());
        assertThat(refusals(good, halved, Timeline.NONE)).containsExactly("loss");
    }

    /** Independent tables are the worst case. Three standard errors give at most 2.7 of 2,000, and over 14 with probability 2e-7. */
    @Test
    void noiseInSmallTablesIsRarelyRefused() {
        long refused = IntStream.range(0, 2000)
                .filter(night -> {
                    Task task = night % 2 == 0 ? SALES : CHURN;
                    int rows = 5 + night / 10;
                    return !refusals(draw(task, 1, rows), draw(task, 1, rows), Timeline.NONE)
                            .isEmpty();
                })
                .count();
        assertThat(refused).isLessThanOrEqualTo(14);
    }

    @Test
    void aWeeklyTableMayCloseForOneWeekButNotForTwo() {
        LabelRows weeks = draw(SALES, 43, 100).where(row -> row.time() % 7 == 0);
        LabelRows last = weeks.where(row -> row.time() <= 28);
        Timeline timeline = new Timeline(0, 28, 42, 7);
        assertThat(refusals(last, changed(weeks, 42, y -> 0), timeline)).isEmpty();
        assertThat(refusals(last, changed(weeks, 35, y -> 0), timeline)).containsExactly("new rows: fall of label");
    }

    @Test
    void smallClassesMustNotBeSwappedOrMerged() {
        LabelRows good = new LabelRows(
                "label",
                Classification.of("label", List.of("a", "b", "c", "d")),
                IntStream.range(0, 1000)
                        .mapToObj(i -> {
                            int label = i % 20 < 2 ? 2 + i % 2 : i % 2;
                            double[] predicted = random.doubles(4, 0, 0.2).toArray();
                            predicted[label] += 0.6;
                            return new Example(Double.NaN, true, 1, label, predicted, predicted);
                        })
                        .toList());
        assertThat(refusals(good, good, Timeline.NONE)).isEmpty();
        assertThat(refusals(good, changed(good, 0, y -> y < 2 ? y : 5 - y), Timeline.NONE))
                .containsExactly("class");
        assertThat(refusals(good, changed(good, 0, y -> Math.min(y, 2)), Timeline.NONE))
                .containsExactly("class");
    }

    @Test
    void anAcceptedRiseExcusesNoMuchLargerOne() {
        List<Finding.Failure> accepted = List.of(rise(10).remembered(List.of()));
        assertThat(rise(20).refuses(accepted)).isFalse();
        assertThat(rise(40).refuses(List.of(rise(20).remembered(accepted)))).isTrue();
    }

    private Finding rise(double factor) {
        LabelRows good = draw(SALES, 31, 300);
        return new LabelChecks(LabelProfile.of(good), changed(good, 30, y -> factor * y), new Timeline(0, 29, 30, 7))
                .findings(true)
                .get(0);
    }
}
