package org.quorumsgd.model.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorumsgd.model.metric.LabelSums;
import org.quorumsgd.model.metric.NumberSums;

final class LabelFloorTest {
    private static final Label SALES = new Label("sales", 0.7, 0.3, true);

    @Test
    void eachLabelHasItsOwnFloor() {
        Regression task = Regression.of(new Squared(), List.of(SALES, new Label("profit", 0, 1)));

        assertThat(task.predict(new float[] {-9, -9, 0, 0})).containsExactly(0, -9, 0.7, 0);
    }

    @Test
    void theFloorAppliesAfterTheBase() {
        Regression task = Regression.of(new Squared(), List.of(SALES));

        assertThat(task.predict(new float[] {0}, -1)).containsExactly(0);
        assertThat(task.predict(new float[] {-9}, 5)[0]).isCloseTo(3, within(1e-12));
        assertThat(task.predict(new float[] {0}, Double.NaN)[0]).isNaN();
    }

    @Test
    void anIntervalThatIsRaisedToZeroCoversALabelOfZeroWithAnyBase() {
        Regression task = Regression.of(new Pinball(List.of(0.1, 0.9)), List.of(SALES));
        NumberSums sums = task.emptySums();
        for (int row = -500; row < 500; row++) {
            double base = row / 37.0;
            float[] bases = {(float) (base / SALES.scale())};
            task.add(
                    sums,
                    new float[] {-200, -100},
                    new Targets(new float[] {SALES.target(-base)}, new float[0], bases));
        }

        LabelSums label = sums.labels().get(0);
        assertThat(label.coverage()).isEqualTo(1);
        assertThat(label.meanAbsolute()).isZero();
        assertThat(label.meanDeviance()).isZero();
    }
}
