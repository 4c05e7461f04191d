package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;

final class PythonSettingsTest {
    private static Configuration load(String text) {
        return ConfigurationLoader.fromText(
                "model.python = \"net:parts\", data.path = rows\n" + text, "test", List.of());
    }

    @Test
    void theModelsOptimiserAndRateApplyUnlessOthersAreGiven() {
        Configuration own = load("algorithm = easgd, agents = 3").forOptimiser(0.03);
        assertThat(own.value(Keys.OPTIMISER_NAME)).isEqualTo(OptimiserName.PYTHON);
        assertThat(own.value(Keys.LEARNING_RATE_INITIAL)).isEqualTo(0.03);
        assertThat(own.value(Keys.COUPLING_GAIN)).isCloseTo(10, within(1e-9));
        assertThat(own.warnings()).isEmpty();

        assertThat(load("learning-rate.initial = 0.5").forOptimiser(0.03).value(Keys.LEARNING_RATE_INITIAL))
                .isEqualTo(0.5);
        assertThat(load("optimiser.name = adam").forOptimiser(0.03)).isEqualTo(load("optimiser.name = adam"));
    }

    @Test
    void whatTheModelsOptimiserCannotDoIsRejected() {
        assertThatThrownBy(() -> load("algorithm = downpour").forOptimiser(0.03))
                .hasMessageStartingWith("Invalid optimiser.name: python");
        assertThatThrownBy(() -> load("model.l2 = 0.1"))
                .hasMessageStartingWith("Invalid model.l2: 0.1 (expected none with model.python");
    }
}
