package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IdleSettingsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "model.width = 8 | model.width has no effect with model.preset = mlp",
                "model.tweedie-power = 1.5 | model.tweedie-power has no effect with model.loss = cross-entropy",
                "selection.metric = accuracy | selection.metric has no effect with selection.keep = last",
                "data.train-limit = 10 | data.train-limit has no effect with data.format = table",
                "data { split-by = none, test-fraction = 0.3 } | data.test-fraction has no effect with data.split-by = none",
                "data { split-column = part, test-fraction = 0.3 } | data.test-fraction has no effect with data.split-column = part"
            })
    void aSettingWithoutEffectIsNamedWithItsCause(String setting, String warning) {
        assertThat(ConfigurationLoader.fromText("data { format = table, table = rows }\n" + setting, "test", List.of())
                        .warnings())
                .containsExactly(warning);
    }
}
