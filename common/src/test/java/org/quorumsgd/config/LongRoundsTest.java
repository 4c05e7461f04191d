package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LongRoundsTest {
    private static final String RESNET = "model.preset = resnet, batch-size = 50, epochs = 20, agents = 2, ";
    private static final String PYTHON =
            "model.python = \"net.py:build\", data.path = rows, batch-size = 50, epochs = 20, agents = 2, ";

    private static Configuration load(String text) {
        return ConfigurationLoader.fromText(text, "test", List.of());
    }

    private static Configuration chosen(String text, long examples) {
        return load(text).stated().forNetwork(new LongRounds(examples, false), OptionalDouble.empty());
    }

    @ParameterizedTest
    @CsvSource({"2, 50000, 100", "8, 50000, 25", "32, 50000, 20", "2, 50000000, 500", "2, 150, 2"})
    void thePeriodFollowsTheStepsAndTheAgents(int agents, long examples, int period) {
        Configuration configuration = chosen(RESNET + "agents = " + agents, examples);

        assertThat(configuration.value(Keys.ALGORITHM)).isEqualTo(Algorithm.DILOCO);
        assertThat(configuration.value(Keys.COUPLING_PERIOD)).isEqualTo(period);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "coupling.gain = 5",
                "coupling.gain = 0",
                "algorithm = none",
                "algorithm = qsgd, coupling.period-rule = fixed",
                "algorithm = qsgd, coupling { gain = 5, period = 4 }",
                "algorithm = slowmo, coupling.period = 8, outer.momentum = 0.3",
                "rounds = 9"
            })
    void aStatedCouplingKeepsItsMeaning(String key) {
        assertThat(chosen(RESNET + key, 50_000)).isEqualTo(load(RESNET + key));
        assertThat(chosen(PYTHON + key, 50_000)).isEqualTo(load(PYTHON + key));
    }

    @ParameterizedTest
    @CsvSource({"2, 50, 1, 0.29", "2, 1000, 6, 0.29", "2, 50000, 100, 0.29", "8, 50000, 25, 0.65", "64, 50000, 9, 0.75"
    })
    void aPythonRunOfAnyLengthIsSteered(int agents, long examples, int period, double momentum) {
        Configuration configuration = chosen(PYTHON + "algorithm = diloco, agents = " + agents, examples);
        assertThat(configuration.value(Keys.COUPLING_PERIOD_RULE)).isEqualTo(PeriodRule.STEERED);
        assertThat(configuration.value(Keys.COUPLING_PERIOD)).isEqualTo(period);
        assertThat(configuration.value(Keys.OUTER_MOMENTUM)).isEqualTo(momentum);
    }

    @ParameterizedTest
    @CsvSource({"qsgd, 100, 1000", "sd-qsgd, 100, 1000", "easgd, 50, 450"})
    void aNamedAlgorithmHasTheRestChosen(String algorithm, int period, double gain) {
        Configuration configuration = chosen(PYTHON + "algorithm = " + algorithm, 50_000);

        assertThat(configuration.value(Keys.ALGORITHM).label()).isEqualTo(algorithm);
        assertThat(configuration.value(Keys.COUPLING_PERIOD_RULE)).isEqualTo(PeriodRule.STEERED);
        assertThat(configuration.value(Keys.COUPLING_PERIOD)).isEqualTo(period);
        assertThat(configuration.value(Keys.COUPLING_GAIN)).isEqualTo(gain);
        assertThat(configuration.warnings()).isEmpty();
        assertThat(configuration.pullsAllTheWay()).isEqualTo(gain == 1000);
        Configuration resnet = chosen(RESNET + "algorithm = " + algorithm, 50_000);
        assertThat(resnet.steersGain()).isTrue();
        assertThat(resnet.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "seed = 1, QSGD, STEERED, 100",
        "coupling.period = 4, QSGD, STEERED_FIXED, 4",
        "coupling.period = 200, DILOCO, STEERED_FIXED, 200",
        "'coupling { gain = 5, period-rule = steered }', QSGD, STEERED, 100",
        "'coupling.period = 8, outer.momentum = 0.4', DILOCO, STEERED_FIXED, 8",
        "outer.momentum = 0.4, DILOCO, STEERED, 100",
        "exchange.delay = 0.25, DILOCO, STEERED, 100",
        "exchange.top-k = 0.1, QSGD, STEERED, 100",
        "quorum.average = none, QSGD, STEERED, 100",
        "algorithm = slowmo, SLOWMO, STEERED, 100",
        "algorithm = local-sgd, LOCAL_SGD, STEERED, 100"
    })
    void oneStatedSettingStaysAndTheOthersFitIt(String setting, Algorithm algorithm, PeriodRule rule, int period) {
        Configuration stated = load(PYTHON + setting);
        Configuration configuration = chosen(PYTHON + setting, 50_000);

        assertThat(configuration.value(Keys.ALGORITHM)).isEqualTo(algorithm);
        assertThat(configuration.value(Keys.COUPLING_PERIOD_RULE)).isEqualTo(rule);
        assertThat(configuration.value(Keys.COUPLING_PERIOD)).isEqualTo(period);
        assertThat(Keys.all())
                .filteredOn(stated::states)
                .allMatch(key -> configuration.text(key).equals(stated.text(key)));
        assertThat(stated.warnings()).isEmpty();
        assertThat(configuration.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"500, 14", "5000, 100", "30000, 300", "500000, 500"})
    void aSinglePythonAgentReportsAboutOnceAnEpoch(long examples, int period) {
        assertThat(chosen(PYTHON + "agents = 1", examples).value(Keys.COUPLING_PERIOD))
                .isEqualTo(period);
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 1_000_000, 300_000_000})
    void twoAgentsGetTheFilterAtAnySize(long parameters) {
        LongRounds model = new LongRounds(50_000, false, true, false, new RoundCosts(parameters, 0, 0, false), true);

        assertThat(load(PYTHON)
                        .stated()
                        .forNetwork(model, OptionalDouble.of(0.01))
                        .value(Keys.ALGORITHM))
                .isEqualTo(Algorithm.SPECTRAL);
    }

    @ParameterizedTest
    @CsvSource({
        "cheap exchanges, spectral, 100000, 0, false, 400, 5",
        "quick steps, spectral, 23000000, 1e9, false, 400, 20",
        "slow steps, spectral, 23000000, 1e11, false, 400, 5",
        "the same on a GPU, spectral, 23000000, 1e11, true, 400, 20",
        "twenty rounds remain, spectral, 109000000, 1e10, false, 200, 10",
        "a long run has long rounds anyway, spectral, 109000000, 1e10, true, 10000, 100",
        "a short run with cheap exchanges, diloco, 1000000, 1e9, false, 20, 1",
        "a short run with costly ones, diloco, 109000000, 1e10, false, 20, 2",
        "a longer one, diloco, 109000000, 1e10, false, 200, 6"
    })
    void roundsLengthenWhileAnExchangeCostsMoreThanTheSteps(
            String name,
            String algorithm,
            long parameters,
            double operations,
            boolean usesGpu,
            long steps,
            int period) {
        RoundCosts costs = new RoundCosts(parameters, 0, operations, usesGpu);

        Configuration configuration = load(PYTHON + "algorithm = " + algorithm)
                .stated()
                .forNetwork(new LongRounds(5 * steps, false, true, false, costs, true), OptionalDouble.of(0.01));

        assertThat(configuration.value(Keys.COUPLING_PERIOD)).as(name).isEqualTo(period);
    }

    @ParameterizedTest
    @CsvSource({"0, 4000, 80", "40000000, 4000, 8", "40000000, 100000, 28"})
    void aModelOfSparseEmbeddingsHasEightRoundsUnlessItsStepsRepayMore(long sparse, int steps, int rounds) {
        RoundCosts costs = new RoundCosts(40_001_000, sparse, 1e6, false);

        Configuration configuration = load(PYTHON + "algorithm = spectral, epochs = 1")
                .stated()
                .forNetwork(new LongRounds(100L * steps, false, true, false, costs, true), OptionalDouble.of(0.01));

        assertThat(steps / configuration.value(Keys.COUPLING_PERIOD)).isEqualTo(rounds);
    }

    @Test
    void onlyAnAdaptiveOptimiserGetsAnOuterMomentum() {
        assertThat(chosen(PYTHON + "algorithm = diloco, optimiser.name = sgd", 50_000)
                        .value(Keys.OUTER_MOMENTUM))
                .isZero();
        assertThat(load(PYTHON + "algorithm = diloco")
                        .stated()
                        .forNetwork(
                                new LongRounds(50_000, false, false, false, RoundCosts.NONE, false),
                                OptionalDouble.of(0.1))
                        .value(Keys.OUTER_MOMENTUM))
                .isZero();
    }

    @Test
    void aStatedWeightSelectsTheAverageThatHasOne() {
        assertThat(chosen(PYTHON + "\nquorum.average-weight = 0.2", 50_000).value(Keys.QUORUM_AVERAGE))
                .isEqualTo(AverageName.EXPONENTIAL);
    }

    @Test
    void runningStatisticsRuleOutAMovingAverage() {
        assertThat(chosen(PYTHON, 50_000).value(Keys.QUORUM_AVERAGE)).isEqualTo(AverageName.RECENT);
        assertThat(load(PYTHON)
                        .stated()
                        .forNetwork(new LongRounds(50_000, true), OptionalDouble.empty())
                        .value(Keys.QUORUM_AVERAGE))
                .isEqualTo(AverageName.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {RESNET, PYTHON})
    void theAgentsKeepTheirOptimiser(String model) {
        for (Key<?> key : List.of(
                Keys.OPTIMISER_NAME, Keys.LEARNING_RATE_INITIAL, Keys.OPTIMISER_WEIGHT_DECAY, Keys.OPTIMISER_BETA2)) {
            assertThat(chosen(model, 50_000).text(key)).isEqualTo(load(model).text(key));
        }
        assertThat(chosen(model, 50_000).warnings()).isEmpty();
    }

    @Test
    void aResumedRunKeepsItsPeriodWithMoreEpochs() {
        Configuration resumed = load(RESNET + "epochs = 80").stated().resuming(chosen(RESNET, 50_000), false);

        assertThat(resumed.stated()
                        .forNetwork(new LongRounds(50_000, true), OptionalDouble.empty())
                        .value(Keys.COUPLING_PERIOD))
                .isEqualTo(100);
    }

    private static Configuration ofMany(String text, long examples) {
        return load(PYTHON + "agents = 32, " + text)
                .stated()
                .forNetwork(
                        new LongRounds(
                                examples, false, true, true, new RoundCosts(LongRounds.LARGE, 0, 0, false), true),
                        OptionalDouble.of(0.01));
    }

    @ParameterizedTest
    @CsvSource({"1600, 1", "4800, 3", "16000, 5", "64000, 10", "8000000, 80"})
    void manyAgentsGetTheFilterInRoundsOfEqualLength(long examples, int period) {
        Configuration configuration = ofMany("", examples);

        assertThat(configuration.value(Keys.ALGORITHM)).isEqualTo(Algorithm.SPECTRAL);
        assertThat(configuration.value(Keys.COUPLING_PERIOD)).isEqualTo(period);
        assertThat(configuration.value(Keys.COUPLING_PERIOD_RULE)).isEqualTo(PeriodRule.STEERED_FIXED);
        assertThat(configuration.value(Keys.EXCHANGE_DELAY)).isEqualTo(period < 4 ? 0 : 0.25);
        assertThat(configuration.choices()).anyMatch(choice -> choice.reason().contains("without its momentum"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"algorithm = diloco", "outer.momentum = 0.5", "optimiser.name = adamw", "exchange.top-k = 0.1"})
    void otherRunsKeepTheirAlgorithm(String stated) {
        assertThat(ofMany(stated, 16000).value(Keys.ALGORITHM)).isEqualTo(Algorithm.DILOCO);
    }

    @Test
    void withoutTheFilterAndTheDelayTheyGetQsgd() {
        assertThat(ofMany("exchange { top-k = 0.1, delay = 0 }", 16000).value(Keys.ALGORITHM))
                .isEqualTo(Algorithm.QSGD);
    }

    @Test
    void aStatedDelayKeepsTheFilter() {
        assertThat(ofMany("exchange.delay = 0.4", 16000).value(Keys.ALGORITHM)).isEqualTo(Algorithm.SPECTRAL);
    }
}
