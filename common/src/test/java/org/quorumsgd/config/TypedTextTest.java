package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configurations as people type them. A tilde stands for the end of a line. */
final class TypedTextTest {
    private static Configuration load(String text, String... overrides) {
        return ConfigurationLoader.fromText(text.replace('~', '\n'), "a.conf", List.of(overrides));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            name = a~coupling { gain = 0,5, period = 2 } | line 2 of a.conf: 0,5 (expected 0.5)
            learning-rate.initial = 1,5e-3 # small       | 1,5e-3 (expected 1.5e-3)
            name: "a"~"coupling.gain": 0,5               | line 2 of a.conf: 0,5 (expected 0.5)
            rounds = 10,000                              | 10,000 (expected 10000)
            model.hidden = 64,32                         | 64,32 (expected [64,32])
            coupling.gain = "0,5"                        | did you mean 0.5?
            simulation.gains = [0,5, 1,5]                | with decimal points it is [0.5, 1.5]
            coupling:~  gain: 1~  period: 2              | Invalid format of a.conf: YAML
            ---~agents: 4                                | Invalid format of a.conf: YAML
            agents = 4~[coupling]~gain = 1               | Invalid format of a.conf: TOML or INI
            [coupling]~gain = 1                          | Invalid format of a.conf: TOML or INI
            <configuration/>                             | Invalid format of a.conf: XML
            data.path = 'rows.csv'                       | (expected "rows.csv", with straight double quotes)
            algorithm = SD_QSGD                          | did you mean sd-qsgd?
            optimiser.name = AdamW                       | did you mean adamw?
            data.flip = True                             | did you mean true?
            rounds = None                                | did you mean null?
            rounds = 10_000                              | did you mean 10000?
            data.validation-fraction = 20%               | did you mean 0.20?
            model.hidden = 64                            | did you mean [64]?
            lr = 0.1                                     | did you mean learning-rate.initial?
            learning_rate = 0.1                          | did you mean learning-rate.initial?
            optimizer = adam                             | did you mean optimiser.name?
            optimizer { weight_decay = 0.1 }             | did you mean optimiser.weight-decay?
            num_train_epochs = 3                         | did you mean epochs?
            batchSize = 3                                | did you mean batch-size?
            max_grad_norm = 1                            | did you mean gradient.clip-norm?
            spark.executor.memory = 4g                   | give Spark's settings with --conf
            """)
    void aMistakeIsNamedByItsCause(String text, String cause) {
        assertThatThrownBy(() -> load(text))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void overridesIncludesAndBatchesGetTheSameCauses(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("base.conf"), "coupling.gain = 0,5\n");
        Path file = Files.writeString(directory.resolve("a.conf"), "include \"base.conf\"\n");

        assertThatThrownBy(() -> ConfigurationLoader.fromFile(file, List.of()))
                .hasMessageContaining("base.conf: 0,5 (expected 0.5)");
        assertThatThrownBy(() -> load("", "coupling.gain=0,5")).hasMessageContaining("did you mean 0.5?");
        assertThatThrownBy(() -> BatchLoader.fromText("batch.grid.coupling.gain = [0,1, 0,5]", "a.conf", List.of()))
                .hasMessageContaining("with decimal points it is [0.1, 0.5]");
    }

    @Test
    void aValidListThatLooksLikeDecimalCommasGetsAWarning() {
        assertThat(load("simulation.gains = [0,5, 1,25]").warnings())
                .containsExactly(
                        "Each comma in [0,5, 1,25] of a.conf separates two numbers; with decimal points it is [0.5, 1.25]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "simulation.gains = [0,1,5]",
                "simulation.gains = [0, 1, 5] # [0,1, 0,5]",
                "agents: 4~coupling.gain: 1e-1",
                "{\"agents\": 4}",
                "model.preset = table, data { table = t, positive-class = \"'yes'\" }"
            })
    void whatIsMeantAsItIsWrittenIsClean(String text) {
        assertThat(load(text).warnings()).isEmpty();
    }
}
