package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EffortTest {
    private static Configuration of(String... settings) {
        return withMinority(0.3, settings);
    }

    private static Configuration withMinority(double share, String... settings) {
        return ConfigurationLoader.fromText(
                        "agents = 8, model.preset = table, data.table = rows", "test", List.of(settings))
                .stated()
                .forTable(new TableSize(20_000, 5000, 300, true, share, 0, List.of()));
    }

    @Test
    void theEffortScalesThePassesAndTheWidth() {
        assertThat(List.of("fast", "default", "best"))
                .map(effort -> of("effort=" + effort).value(Keys.EPOCHS))
                .containsExactly(64.0, 240.0, 360.0);
        assertThat(of("effort=best").value(Keys.MODEL_HIDDEN)).containsExactly(256, 256);
        assertThatThrownBy(() -> of("effort=fast", "model.preset=mlp")).hasMessageContaining("Invalid effort: fast");
    }

    @Test
    void aRareClassNeedsMorePatience() {
        assertThat(withMinority(0.01).value(Keys.SELECTION_PATIENCE)).contains(10);
    }

    @Test
    void whatTheUserStatesTurnsAutomaticChoicesOff() {
        assertThat(of().value(Keys.SELECTION_PATIENCE)).contains(4);
        assertThat(List.of("epochs=9", "selection.patience=null", "data.validation-fraction=0"))
                .allMatch(setting -> of(setting).value(Keys.SELECTION_PATIENCE).isEmpty());
        assertThat(GroupVariant.of(of())).hasSize(8).doesNotHaveDuplicates();
        assertThat(GroupVariant.of(of("model.dropout=0.1"))).isEmpty();
        assertThat(of("groups=1").value(Keys.COUPLING_PERIOD_RULE)).isEqualTo(PeriodRule.SPREAD);
        assertThat(of("groups=1", "coupling.period=5").value(Keys.COUPLING_PERIOD_RULE))
                .isEqualTo(PeriodRule.FIXED);
    }

    @Test
    void onlyClassifiersHaveGroupsWithAFarHigherPenalty() {
        assertThat(Stream.of("model.loss=cross-entropy", "model.loss=squared")
                        .map(key -> ConfigurationLoader.fromText(
                                "model.preset = table, data.path = rows", "test", List.of(key)))
                        .map(configuration ->
                                GroupVariant.of(configuration).get(1).l2()))
                .containsExactly(30.0, 3.0);
    }
}
