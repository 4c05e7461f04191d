package org.quorumsgd.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TooFewStepsTest {
    private static Optional<String> warning(double start, double... ofEpochs) {
        TooFewSteps steps = new TooFewSteps(ofEpochs.length);
        for (int epoch = 0; epoch < ofEpochs.length; epoch++) {
            steps.add(epoch + 0.5, start, Double.NaN);
            steps.add(epoch + 1, ofEpochs[epoch], ofEpochs[epoch]);
        }
        return steps.warning(405);
    }

    @Test
    void aLossThatStillFallsAsFastAsTheRateAllowsIsNamedHoweverLittleItFalls() {
        assertThat(warning(1.1, 1.095, 1.092, 1.091).orElseThrow())
                .startsWith(
                        "The validation loss was still falling after the run's 405 steps, from 1.092 to 1.091. More epochs");
    }

    @Test
    void aRunThatHasConvergedOverfitsOrHasOneEvaluationGetsNoWarning() {
        assertThat(warning(0.7, 0.3, 0.25, 0.24)).isEmpty();
        assertThat(warning(0.7, 0.3, 0.25, 0.28)).isEmpty();
        assertThat(warning(0.7, 0.3)).isEmpty();
    }
}
