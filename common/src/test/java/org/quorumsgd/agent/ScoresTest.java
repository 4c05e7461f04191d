package org.quorumsgd.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.quorumsgd.model.metric.ClassSums;
import org.quorumsgd.model.metric.LabelSums;
import org.quorumsgd.model.metric.NumberSums;

final class ScoresTest {
    private static final float[] PREDICTIONS = {1, 2, 4, 8};
    private static final float[] TARGETS = {2, 2, 3, 5};

    private static Scores ofNumbers(float[] predictions, float[] targets) {
        NumberSums sums = new NumberSums(1);
        for (int i = 0; i < targets.length; i++) {
            sums.labels().get(0).add(predictions[i], targets[i], 0, false, 1);
        }
        return Scores.of(sums, targets.length);
    }

    private static double area(float[] probabilities, int[] labels) {
        ClassSums sums = new ClassSums(2);
        for (int i = 0; i < labels.length; i++) {
            sums.add(labels[i], labels[i], probabilities[2 * i + 1], 0, 1);
        }
        return sums.ranking().areaUnderCurve();
    }

    @Test
    void measuresOfNumbersAreTheirFormulas() {
        Scores scores = ofNumbers(PREDICTIONS, TARGETS);
        LabelSums sums = ((NumberSums) scores.sums().orElseThrow()).labels().get(0);

        assertThat(sums.rootMeanSquare()).isEqualTo(Math.sqrt(11 / 4.0));
        assertThat(sums.meanAbsolute()).isEqualTo(5 / 4.0);
        assertThat(sums.unexplained()).isCloseTo(11 / 6.0, within(1e-15)); // deviations of the targets: -1, -1, 0, 2
        assertThat(new EvaluationSums(0, -4, 4, scores).errorRate()).isCloseTo(11 / 6.0, within(1e-15));
    }

    @Test
    void partsAddUpToTheWhole() {
        Scores whole = ofNumbers(PREDICTIONS, TARGETS);
        Scores first = ofNumbers(new float[] {1, 2}, new float[] {2, 2});
        Scores second = ofNumbers(new float[] {4, 8}, new float[] {3, 5});
        assertThat(first.plus(second)).isEqualTo(whole);
        assertThat(Scores.NONE.plus(whole)).isEqualTo(whole);
        assertThat(whole.plus(Scores.NONE)).isEqualTo(whole);
    }

    /** Of the four pairs of an example of each class, two are in order, one is a tie. */
    @Test
    void theAreaUnderTheCurveIsTheShareOfPairsInOrder() {
        float[] probabilities = {0.5f, 0.5f, 0.75f, 0.25f, 0.5f, 0.5f, 0.25f, 0.75f};
        int[] labels = {0, 1, 1, 0};
        float[] another = {0.875f, 0.125f, 0.25f, 0.75f, 0.5f, 0.5f, 0.5f, 0.5f};
        assertThat(area(probabilities, labels)).isEqualTo(0.5 / 4);
        assertThat(area(another, labels)).isEqualTo(3.5 / 4);
        assertThat(area(another, new int[] {1, 1, 1, 1})).isNaN();
    }
}
