package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TableSettingsTest {
    private static Configuration given(String text) {
        return ConfigurationLoader.fromText("model.preset = table, data.path = rows\n" + text, "test", List.of());
    }

    private static Configuration chosen(String text, long rows) {
        return given(text).stated().forTable(new TableSize(rows, rows / 4, 300));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 40, 900, 20_000, 210_000, 640_000, 1_000_000_000})
    void anyNumberOfAgentsGetsValidSettingsAndAtMostAQuarterMorePassesThanTwoInAHundredRounds(long rows) {
        double ofTwo = chosen("agents = 2", rows).value(Keys.EPOCHS);
        for (int agents : new int[] {1, 2, 3, 4, 7, 8, 11, 12, 32, 64, 500}) {
            Configuration chosen = chosen("agents = " + agents, rows);
            assertThat(chosen.warnings()).isEmpty();
            assertThat(chosen.value(Keys.EPOCHS)).as("%d agents", agents).isLessThanOrEqualTo(1.25 * ofTwo);
            assertThat(rounds(chosen, rows)).as("%d agents", agents).isLessThanOrEqualTo(100);
            assertThat(ConfigurationLoader.fromText(chosen.render(), "manifest", List.of()))
                    .isEqualTo(chosen);
        }
    }

    private static double rounds(Configuration chosen, long rows) {
        return chosen.value(Keys.EPOCHS)
                * rows
                / chosen.value(Keys.AGENTS)
                / chosen.value(Keys.BATCH_SIZE)
                / chosen.value(Keys.COUPLING_PERIOD);
    }

    @ParameterizedTest
    @ValueSource(longs = {40, 900, 20_000, 210_000})
    void uncoupledAgentsHaveNoMoreRoundsThanEvaluations(long rows) {
        Configuration chosen = chosen("agents = 2", rows);

        assertThat(chosen.value(Keys.GROUPS)).isEqualTo(2);
        assertThat(rounds(chosen, rows))
                .isLessThanOrEqualTo(Math.rint(chosen.value(Keys.EPOCHS) / chosen.value(Keys.EVALUATION_EVERY_EPOCHS)));
    }

    @Test
    void aLengthInRoundsGetsShortRounds() {
        assertThat(chosen("agents = 2, rounds = 300", 700_000).value(Keys.COUPLING_PERIOD))
                .isLessThan(chosen("agents = 2", 700_000).value(Keys.COUPLING_PERIOD));
    }

    @Test
    void aSmallTableGetsAnEnsembleAndALargeOneASingleModel() {
        assertThat(chosen("agents = 32", 5000).value(Keys.GROUPS)).isEqualTo(8);
        assertThat(chosen("agents = 32", 5_000_000).value(Keys.GROUPS)).isEqualTo(1);
    }

    @Test
    void aGivenKeyStaysEvenAtItsUsualDefaultAndTheOthersFollowIt() {
        Configuration chosen = chosen("agents = 2, epochs = 10, batch-size = 128, model.dropout = 0", 5_000_000);
        assertThat(chosen.value(Keys.BATCH_SIZE)).isEqualTo(128);
        assertThat(chosen.value(Keys.MODEL_DROPOUT)).isZero();
        assertThat(chosen.value(Keys.LEARNING_RATE_OVER_EPOCHS)).contains(10.0);
        assertThat(chosen.chosenKeys())
                .contains(Keys.LEARNING_RATE_INITIAL)
                .doesNotContain(Keys.EPOCHS, Keys.BATCH_SIZE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "coupling.gain = 2",
                "algorithm = easgd",
                "algorithm = sd-qsgd",
                "algorithm = diloco",
                "algorithm = gem",
                "algorithm = dasgd",
                "algorithm = downpour",
                "algorithm = mdownpour",
                "clock = virtual"
            })
    void whoeverChoosesACouplingGetsOneGroup(String coupling) {
        Configuration chosen = chosen(coupling, 5000);
        assertThat(chosen.value(Keys.GROUPS)).isEqualTo(1);
        assertThat(chosen.warnings()).isEmpty();
    }

    @Test
    void withoutValidationRowsTheLastModelIsKept() {
        assertThat(given("").stated().forTable(new TableSize(100, 0, 5)).value(Keys.SELECTION_KEEP))
                .isEqualTo(KeptModel.LAST);
        assertThat(chosen("", 100).value(Keys.SELECTION_KEEP)).isEqualTo(KeptModel.BEST);
    }

    @Test
    void aResumedRunKeepsTheChoicesThatItBeganWith() {
        Configuration begun = chosen("agents = 8", 700_000);
        assertThat(given("agents = 8").stated().resuming(begun, false).stated().forTable(new TableSize(5, 5, 5)))
                .isEqualTo(begun);
        assertThat(given("agents = 8, seed = 2").stated().resuming(begun, false).value(Keys.SEED))
                .isEqualTo(2);
    }

    /** Scripts set this backend on top of what init has written. */
    @Test
    void deeplearning4jIsReplacedWithAWarning() {
        Configuration chosen = chosen("model.backend = dl4j", 5000);
        assertThat(chosen.computesInJava()).isTrue();
        assertThat(chosen.warnings())
                .singleElement()
                .asString()
                .startsWith("model.backend has no effect with model.preset = table");
    }

    @Test
    void placementChangesNoChoice() {
        Configuration sharded = chosen("placement = sharded", 5000);
        Configuration any = chosen("", 5000);
        assertThat(any.chosenKeys())
                .allSatisfy(key -> assertThat(sharded.text(key)).isEqualTo(any.text(key)));
    }

    @Test
    void otherPresetsChooseNothing() {
        Configuration mlp = ConfigurationLoader.fromText("data { format = table, path = rows }", "test", List.of());
        assertThat(mlp.stated().forTable(new TableSize(5000, 100, 30))).isEqualTo(mlp);
    }

    private static Configuration large(String text, double explained, Integer... earlierLayers) {
        return given(text)
                .stated()
                .forTable(new TableSize(250_000, 60_000, 300, false, 1, explained, List.of(earlierLayers)));
    }

    @Test
    void aPredictableLabelGetsMorePassesAndUnitsAndAWarmStartKeepsItsWidth() {
        assertThat(large("", 0.8).value(Keys.EPOCHS))
                .isEqualTo(2 * large("", 0.1).value(Keys.EPOCHS));

        assertThat(List.of(large("", 0.8), large("", 0.1), large("", 0.8, 128, 128), large("", 0.1, 256, 256)))
                .map(chosen -> chosen.value(Keys.MODEL_HIDDEN).get(0))
                .containsExactly(256, 128, 128, 256);
    }
}
