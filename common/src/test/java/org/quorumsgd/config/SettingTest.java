package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "start = own, seed = 9007199254740993, optimiser.epsilon = 1.1e-30",
                "model.preset = table, data.table = t, start.from = \"runs/a #1\"",
                "model.preset = table, data { table = t, label-column = \"null\", features = [\"a\\\"b\", \"007\", \"${x}\"] }"
            })
    void settingsTheirFileAndTheirRecordGiveTheSameConfiguration(String file) {
        Configuration configuration = ConfigurationLoader.fromText(file, "test", List.of());
        List<Setting> all = Setting.allOf(configuration);

        assertThat(ConfigurationLoader.from(all, List.of())).isEqualTo(configuration);
        assertThat(ConfigurationLoader.fromText(Setting.render(all), "test", List.of()))
                .isEqualTo(configuration);
        assertThat(ConfigurationLoader.fromRecord(configuration.asMap(), "test", List.of()))
                .isEqualTo(configuration);
    }

    @Test
    void aCopyIsStrictAboutOperatorsOnlyIfItsOriginalIs() {
        for (String file : List.of("", "python.reproducible = true")) {
            Configuration original = ConfigurationLoader.fromText(
                    "model.python = \"m.py:f\", data.path = t.csv\n" + file, "test", List.of());

            Configuration copy = ConfigurationLoader.from(Setting.allOf(original), List.of());

            assertThat(copy.states(Keys.PYTHON_REPRODUCIBLE)).isEqualTo(!file.isEmpty());
        }
    }

    @Test
    void aRecordYieldsToOverrides() {
        Configuration configuration = ConfigurationLoader.fromRecord(
                Map.of("seed", 7, "agents", 2, "epochs", 1), "test", List.of("epochs=5"));

        assertThat(configuration)
                .isEqualTo(ConfigurationLoader.fromText("seed = 7, agents = 2, epochs = 5", "test", List.of()));
    }

    @Test
    void choicesAndOverridesMayReferToEachOther() {
        List<Setting> chosen = List.of(
                Setting.of(Keys.AGENTS, 6),
                Setting.of(Keys.EPOCHS, 30.0),
                Setting.following(Keys.LEARNING_RATE_OVER_EPOCHS, Keys.EPOCHS, "why"));
        Configuration configuration =
                ConfigurationLoader.from(chosen, ConfigurationLoader.settings(List.of("epochs=1", "epochs=${agents}")));

        assertThat(configuration.value(Keys.LEARNING_RATE_OVER_EPOCHS)).contains(6.0);
        assertThat(Setting.render(chosen))
                .isEqualTo("agents = 6\nepochs = 30\n# why\nlearning-rate.over-epochs = ${epochs}\n");
    }

    @Test
    void theyAreCheckedLikeAFile() {
        assertThatThrownBy(() -> ConfigurationLoader.from(List.of(Setting.of(Keys.AGENTS, 0)), List.of()))
                .hasMessageStartingWith("Invalid agents: 0 (");
        assertThatThrownBy(() -> ConfigurationLoader.settings(List.of("agents=0", "epoch=1")))
                .hasMessageContainingAll("Invalid agents: 0 (", "Unknown key epoch in --set");
    }
}
