package org.quorumsgd.training.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.training.experiment.Experiment;

/** The paper's bounds beside runs of 2,000 independent coordinates, whose means over 300 rounds err by less than a percent. */
final class QuadraticBoundsTest {
    private static final String RUN = """
            problem = quadratic, agents = 3, rounds = 400, batch-size = 4, optimiser.name = sgd
            coupling.gain = 1, learning-rate.initial = 0.2, quadratic.dimension = 2000, quadratic.start = 0
            """;
    private static final Pattern NUMBERS = Pattern.compile("([0-9.e+-]+), measured ([0-9.e+-]+)$");

    /** SGD's discrete steps exceed the bounds of continuous time by 1 / sqrt(1 - eta a / 2) = 1.054. */
    @ParameterizedTest
    @CsvSource({"qsgd, (47)", "none, (47)", "none, (49)"})
    void theBoundOnTheDistanceIsWhatIsMeasuredButForTheStepsLength(String algorithm, String formula) {
        assertThat(ratio("algorithm = " + algorithm, formula)).isCloseTo(1 / Math.sqrt(0.9), within(0.02));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "algorithm = easgd                                                                 | (51)",
                "algorithm = qsgd, coupling.gain = 10, learning-rate.initial = 0.01, optimiser { name = nesterov, momentum = 0.5 } | (54)",
                "algorithm = sd-qsgd, state-dependent { gains = success, measure = train-loss }, learning-rate.initial = 0.05 | (56)",
            })
    void otherBoundsAreNotExceeded(String settings, String formula) {
        assertThat(ratio(settings, formula)).isBetween(0.01, 1.12);
    }

    /** Relative error of a variance in 2,000 coordinates: sqrt(2 / 2000) = 3.2%; of finite time below 4%. False alarm 1e-6. */
    @Test
    void averagesOverTimeReachTheirLimitWhateverTheAlgorithm() {
        for (String algorithm : List.of("qsgd", "easgd", "none")) {
            assertThat(ratio("algorithm = " + algorithm, "(59)")).isBetween(0.8, 1.16);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "algorithm = downpour                       | learning rate x curvature = 0.2000; agents that commit in turn are stable below 0.6180",
                "algorithm = dynsgd                         | learning rate x curvature = 0.2000; agents that commit in turn are stable below 1.854",
                "algorithm = staleness-aware                | learning rate x curvature = 0.2000; agents that commit in turn are stable below 1.236",
                "algorithm = easgd, clock = virtual         | learning rate x gain = 0.2000; agents that commit in turn are stable below 0.9474",
                "algorithm = easgd, quorum.filter = second-order | The second-order filter is stable on this loss",
            })
    void edgesOfStabilityAreNamed(String settings, String line) {
        assertThat(new QuadraticBounds(configuration(settings)).lines())
                .extracting(String::strip)
                .containsExactly(line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"coupling.period = 2", "learning-rate.multipliers = [1, 1, 2]", "quadratic.curvature = 0"})
    void whereAssumptionsDoNotHoldNothingIsSaid(String setting) {
        assertThat(new QuadraticBounds(configuration(setting)).lines()).isEmpty();
    }

    private static Configuration configuration(String settings) {
        return ConfigurationLoader.fromText(RUN + settings, "test", List.of());
    }

    /** Measured over what theory says. */
    private static double ratio(String settings, String formula) {
        Configuration configuration = configuration(settings);
        QuadraticWorkload workload = new QuadraticWorkload(configuration);
        Experiment experiment = new Experiment(configuration, workload, null);
        QuadraticBounds bounds = new QuadraticBounds(configuration);
        try (LocalEnsemble ensemble = new LocalEnsemble(
                workload.problem(),
                experiment.agents(),
                experiment.agentRules(),
                experiment.quorumRules().coupled())) {
            QuorumLoop loop = new QuorumLoop(ensemble, experiment.agentRules(), experiment.quorumRules(), 1);
            while (loop.rounds() < experiment.plannedRounds()) {
                RoundRecord round = loop.advance();
                if (round.round() >= 100) {
                    bounds.completed(round, loop.quorum());
                }
            }
        }
        Matcher numbers = NUMBERS.matcher(bounds.lines().stream()
                .filter(line -> line.contains(formula))
                .findFirst()
                .orElseThrow());
        assertThat(numbers.find()).isTrue();
        return Double.parseDouble(numbers.group(2)) / Double.parseDouble(numbers.group(1));
    }
}
