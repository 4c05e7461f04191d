package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EffectsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "algorithm = none, coupling.gain = 5 | coupling.gain has no effect with algorithm = none",
                "agents = 1, coupling.gain = 5 | coupling.gain has no effect with agents = 1",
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

    @Test
    void aStatedDefaultIsNamedUnlessItTurnsSomethingOff() {
        assertThat(load("outer.momentum = 0.9").warnings())
                .containsExactly("outer.momentum has no effect with algorithm = qsgd");
        assertThat(load("problem = quadratic, data.flip = false, model.dropout = 0")
                        .warnings())
                .isEmpty();
        assertThat(load(load("").render()).warnings()).isEmpty();
    }

    @Test
    void aSimulationTakesTheKeysOfATrainingUnlessItHasItsOwn() {
        String training = "coupling.gain = 5, learning-rate.initial = 0.02, optimiser.momentum = 0.5, rounds = 70, ";
        Configuration taken = load(training + "simulation.expression = \"x^2\"");

        assertThat(taken.warnings()).isEmpty();
        assertThat(taken.simulates()).isTrue();
        assertThat(List.of(
                        Keys.SIMULATION_GAINS,
                        Keys.SIMULATION_LEARNING_RATE,
                        Keys.SIMULATION_MOMENTUM,
                        Keys.SIMULATION_STEPS,
                        Keys.SIMULATION_LOSS))
                .map(taken::text)
                .containsExactly("[5.0]", "0.02", "0.5", "70", "expression");
        assertThat(load(training + "simulation { gains = [1], steps = 9 }").warnings())
                .containsExactly(
                        "rounds has no effect with simulation.steps = 9",
                        "coupling.gain has no effect with simulation.gains = [1.0]");
    }

    @Test
    void aRetiredKeyIsWarnedOfAndChangesNothing() {
        for (Configuration given : List.of(load("behaviour = 3"), load("", "behaviour=3"))) {
            assertThat(given).isEqualTo(load(""));
            assertThat(given.warnings())
                    .containsExactly(
                            "behaviour has no effect, because every run follows this release's rules; remove it");
        }
    }

    @Test
    void scoringNamesWhatOnlyTrainingReads() {
        List<String> overrides =
                List.of("selection.threshold=0.3", "data.label-column=y", "data.path=b.csv", "python.device=cuda");

        assertThat(load("model.preset = table, data.path = a.csv").scoringWarnings(overrides, true))
                .containsExactly(
                        "selection.threshold has no effect on scoring these rows",
                        "data.path has no effect on scoring these rows",
                        "python.device has no effect with model.preset = table");
    }

    @Test
    void aPyTorchModelWithAStatedGainExchangesAtEveryStep() {
        String model = "model.python = \"m.py:f\", data.path = t.csv, algorithm = qsgd, coupling.gain = 10";

        assertThat(load(model)
                        .stated()
                        .forNetwork(new LongRounds(400, false), OptionalDouble.empty())
                        .value(Keys.COUPLING_PERIOD))
                .isEqualTo(1);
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
                        table.stated().with(Keys.START_FROM, Optional.empty()).forTable(TableSize.UNKNOWN)))
                .allSatisfy(each -> assertThat(each.warnings())
                        .containsExactly("epochs has no effect on the length of the run with rounds = 5"));
    }

    @Test
    void aShortTrialAndItsCopiesGetNoWarningOfEpochs() {
        Configuration trial = load("epochs = 3, model.preset = table, data.table = rows", "rounds=5");

        assertThat(List.of(
                        trial,
                        load(trial.render()),
                        trial.stated().withChoicesOf(trial),
                        load("rounds = 5", "epochs=3", "rounds=null")))
                .flatMap(Configuration::warnings)
                .noneMatch(warning -> warning.startsWith("epochs"));
    }
}
