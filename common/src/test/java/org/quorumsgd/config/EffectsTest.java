package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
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

    private static Configuration load(String file, String... overrides) {
        return ConfigurationLoader.fromText(file, "test", List.of(overrides));
    }

    @Test
    void epochsThatRoundsOverrideAreNamed() {
        Configuration table = load("epochs = 3, rounds = 5, model.preset = table, data.table = rows");

        assertThat(List.of(
                        load("epochs = 10, rounds = 5"),
                        load("rounds = 5", "epochs=3"),
                        load("", "epochs=3", "rounds=5"),
                        load(load("rounds = 5").render(), "epochs=3"),
                        table.startingFrom(Optional.empty()).forTable(TableSize.UNKNOWN)))
                .allSatisfy(each -> assertThat(each.warnings())
                        .containsExactly("epochs has no effect on the length of the run with rounds = 5"));
    }

    @Test
    void aShortTrialAndItsCopiesGetNoWarningOfEpochs() {
        Configuration trial = load("epochs = 3, model.preset = table, data.table = rows", "rounds=5");

        assertThat(List.of(
                        trial,
                        load(trial.render()),
                        trial.withChoicesOf(trial),
                        load("rounds = 5", "epochs=3", "rounds=null")))
                .flatMap(Configuration::warnings)
                .noneMatch(warning -> warning.startsWith("epochs"));
    }
}
