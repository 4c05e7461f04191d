package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

final class PythonSettingsTest {
    private static Configuration load(String text) {
        return ConfigurationLoader.fromText(
                "model.python = \"net:parts\", data.path = rows\n" + text, "test", List.of());
    }

    private static Configuration withOwnOptimiser(String text) {
        return load(text + "\nrounds = 9").stated().forNetwork(new LongRounds(1000, false), OptionalDouble.of(0.03));
    }

    @Test
    void theModelsOptimiserAndRateApplyUnlessOthersAreGiven() {
        Configuration own = withOwnOptimiser("algorithm = easgd, agents = 3");
        assertThat(own.value(Keys.OPTIMISER_NAME)).isEqualTo(OptimiserName.PYTHON);
        assertThat(own.value(Keys.LEARNING_RATE_INITIAL)).isEqualTo(0.03);
        assertThat(own.value(Keys.COUPLING_GAIN)).isCloseTo(10, within(1e-9));
        assertThat(own.warnings()).isEmpty();

        assertThat(withOwnOptimiser("learning-rate.initial = 0.5").value(Keys.LEARNING_RATE_INITIAL))
                .isEqualTo(0.5);
        assertThat(withOwnOptimiser("optimiser.name = adam")).isEqualTo(load("optimiser.name = adam, rounds = 9"));
    }

    @Test
    void whatTheModelsOptimiserCannotDoIsRejected() {
        assertThatThrownBy(() -> withOwnOptimiser("algorithm = downpour"))
                .hasMessageStartingWith("Invalid optimiser.name: python");
        assertThatThrownBy(() -> load("model.l2 = 0.1"))
                .hasMessageStartingWith("Invalid model.l2: 0.1 (expected none with model.python");
    }
}
