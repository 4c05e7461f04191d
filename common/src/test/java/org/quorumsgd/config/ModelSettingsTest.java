package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

final class ModelSettingsTest {
    private static final ModelSettings TRAINER =
            new ModelSettings(Map.of("batch-size", 8, "gradient.clip-norm", 1.0), Map.of("epochs", 100.0));

    private static Configuration given(String... stated) {
        return ConfigurationLoader.fromText("model.python = \"m.py:f\", data.path = rows.csv", "test", List.of(stated));
    }

    private static Configuration chosen(Configuration given, ModelSettings settings) {
        return given.stated().forNetwork(new LongRounds(6400, false), OptionalDouble.of(5e-5), settings);
    }

    @Test
    void theyFillTheOpenKeysAndSayWhy() {
        Configuration chosen = chosen(given("agents=2"), TRAINER);

        assertThat(chosen.value(Keys.BATCH_SIZE)).isEqualTo(8);
        assertThat(chosen.value(Keys.EVALUATION_BATCH_SIZE)).isEqualTo(8);
        assertThat(chosen.value(Keys.EPOCHS)).isEqualTo(100.0 * 2 * 8 / 6400);
        assertThat(chosen.choices())
                .filteredOn(choice -> choice.reason().equals("As in the model's own trainer."))
                .extracting(ChosenSetting::key)
                .containsExactlyInAnyOrder("batch-size", "epochs", "gradient.clip-norm");
    }

    @Test
    void whatTheUserStatesStaysAndStepsCountByIt() {
        Configuration chosen = chosen(given("agents=2", "batch-size=32", "gradient.clip-norm=null"), TRAINER);

        assertThat(chosen.value(Keys.BATCH_SIZE)).isEqualTo(32);
        assertThat(chosen.value(Keys.GRADIENT_CLIP_NORM)).isEmpty();
        assertThat(chosen.value(Keys.EPOCHS)).isEqualTo(1);
    }

    @Test
    void aResumedRunKeepsWhatItBeganWith() {
        Configuration begun = chosen(given(), new ModelSettings(Map.of(), Map.of()));

        assertThat(chosen(given().stated().resuming(begun, false), TRAINER)).isEqualTo(begun);
    }

    @Test
    void aValueThatItsKeyDoesNotAllowIsNamed() {
        assertThatThrownBy(() -> chosen(given(), new ModelSettings(Map.of("batch-size", 0), Map.of())))
                .hasMessageContaining("Invalid batch-size of the model's trainer: 0 (expected a whole number >= 1");
    }
}
