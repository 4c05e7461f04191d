package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.stream.Stream;
import org.apache.commons.rng.UniformRandomProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.optimise.Sgd;
import org.quorumsgd.quorum.InstantMean;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** libtorch computes what Deeplearning4j computes, of every preset, without dropout, whose draws differ. */
@Tag("native")
final class TorchAgreementTest {
    private static final int AGENT = 1;
    private static final int AGENTS = 2;
    private static final long STEP = 3;

    /** Relative, in single precision. */
    private static final double CLOSE = 1e-5;

    static Stream<Arguments> presets() {
        return Stream.of(
                Arguments.of("mlp", BothBackends.DIGIT),
                Arguments.of("mlp", BothBackends.PHOTO),
                Arguments.of("lenet", BothBackends.DIGIT),
                Arguments.of("lenet", BothBackends.CLOTHING),
                Arguments.of("lenet", BothBackends.PHOTO),
                Arguments.of("boffi-cnn", BothBackends.DIGIT),
                Arguments.of("boffi-cnn", BothBackends.CLOTHING),
                Arguments.of("boffi-cnn", BothBackends.PHOTO));
    }

    @ParameterizedTest
    @MethodSource("presets")
    void agentsStartAtTheSameBitsInBlocksOfTheSameNames(String preset, ImageShape shape) {
        BothBackends both = BothBackends.of(preset, shape, "start = own");
        assertThat(both.torch().blocks()).isEqualTo(both.dl4j().blocks());
        assertThat(both.torch().dimension()).isEqualTo(both.dl4j().dimension());
        AgentState expected = both.dl4j().start(AGENT);
        AgentState start = both.torch().start(AGENT);
        assertThat(start.position().hostValues()).isEqualTo(expected.position().hostValues());
        assertThat(start.statistics().hostValues())
                .isEqualTo(expected.statistics().hostValues())
                .hasSize(both.torch().network().statisticCount());
    }

    @ParameterizedTest
    @MethodSource("presets")
    void lossGradientAndStatisticsAgree(String preset, ImageShape shape) {
        BothBackends both = BothBackends.of(preset, shape, "model.l2 = 1e-4, data { crop-padding = 1, flip = true }");
        compare(both, (objective, x, statistics, gradient) -> objective.gradient(STEP, x, statistics, gradient));
        compare(both, Objective::probe);
    }

    @ParameterizedTest
    @MethodSource("presets")
    void withoutBatchNormToo(String preset, ImageShape shape) {
        BothBackends both = BothBackends.of(preset, shape, "model.batch-norm = false");
        compare(both, (objective, x, statistics, gradient) -> objective.gradient(STEP, x, statistics, gradient));
    }

    private interface LossAndGradient {
        double at(Objective objective, Vector x, Vector statistics, Vector gradient);
    }

    private static void compare(BothBackends both, LossAndGradient function) {
        AgentState at = awayFromTheStart(both.dl4j().start(AGENT));
        Vector expected = at.position().zeros();
        Vector gradient = at.position().zeros();
        Vector expectedStatistics = at.statistics().copy();
        Vector statistics = at.statistics().copy();
        double expectedLoss;
        double loss;
        try (Objective dl4j = both.dl4j().open(AGENT);
                Objective torch = both.torch().open(AGENT)) {
            expectedLoss = function.at(dl4j, at.position(), expectedStatistics, expected);
            loss = function.at(torch, at.position(), statistics, gradient);
            assertThat(torch.blocks()).isEqualTo(dl4j.blocks());
        }
        assertThat(expected.norm()).isGreaterThan(1e-3);
        assertThat(loss).isCloseTo(expectedLoss, within(CLOSE * expectedLoss));
        assertClose(gradient, expected);
        assertClose(statistics, expectedStatistics);
    }

    /**
     * bfloat16 rounds by up to 2^-9 = 0.2 %, which moves losses little; but some units of these six images go over ReLU's kink, or another
     * place of a pool is the largest, and each takes its part of the gradient with it.
     */
    @ParameterizedTest
    @MethodSource("presets")
    void halfOfTheBitsGiveNearlyTheGradient(String preset, ImageShape shape) {
        BothBackends both = BothBackends.of(preset, shape, "");
        AgentState at = awayFromTheStart(both.dl4j().start(AGENT));
        Vector expected = at.position().zeros();
        Vector gradient = at.position().zeros();
        try (Objective single = both.torch().open(AGENT);
                Objective mixed = both.mixed().open(AGENT)) {
            double expectedLoss =
                    single.gradient(STEP, at.position(), at.statistics().copy(), expected);
            double loss = mixed.gradient(STEP, at.position(), at.statistics().copy(), gradient);
            assertThat(loss).isNotEqualTo(expectedLoss).isCloseTo(expectedLoss, withinPercentage(2));
            Model model = new Model(at.position(), at.statistics());
            assertThat(mixed.evaluate(Split.TEST, model).lossSum())
                    .isCloseTo(single.evaluate(Split.TEST, model).lossSum(), withinPercentage(2));
        }
        assertThat(Math.sqrt(gradient.squaredDistance(expected)) / expected.norm())
                .as("relative distance of the gradients")
                .isBetween(1e-4, 0.25);
    }

    /** Deeplearning4j sums squares in single precision, which a large penalty shows; here it is compared with a sum in double. */
    @ParameterizedTest
    @MethodSource("presets")
    void thePenaltyIsHalfOfItsCoefficientTimesTheSquaredNormOfTheWeights(String preset, ImageShape shape) {
        double coefficient = 0x1p-3;
        BothBackends plain = BothBackends.of(preset, shape, "");
        BothBackends penalised = BothBackends.of(preset, shape, "model.l2 = " + coefficient);
        AgentState at = awayFromTheStart(plain.dl4j().start(AGENT));
        try (Objective without = plain.torch().open(AGENT);
                Objective with = penalised.torch().open(AGENT)) {
            double difference = with.gradient(
                            STEP,
                            at.position(),
                            at.statistics().copy(),
                            at.position().zeros())
                    - without.gradient(
                            STEP,
                            at.position(),
                            at.statistics().copy(),
                            at.position().zeros());
            double squares = 0;
            int offset = 0;
            for (var block : plain.dl4j().blocks()) {
                for (int j = offset; j < offset + block.length(); j++) {
                    double w = block.name().endsWith("_W") ? at.position().hostValues()[j] : 0;
                    squares += w * w;
                }
                offset += block.length();
            }
            assertThat(difference).isCloseTo(coefficient / 2 * squares, withinPercentage(1e-9));
        }
    }

    static Stream<Arguments> evaluations() {
        return presets()
                .flatMap(preset -> Stream.of(BatchNormEvaluation.values())
                        .map(mode -> Arguments.of(preset.get()[0], preset.get()[1], mode)));
    }

    @ParameterizedTest
    @MethodSource("evaluations")
    void evaluationsAndRecalibratedStatisticsAgree(String preset, ImageShape shape, BatchNormEvaluation mode) {
        BothBackends both = BothBackends.of(preset, shape, "model.batch-norm-evaluation = " + mode.label());
        AgentState at = awayFromTheStart(both.dl4j().start(AGENT));
        Model model = new Model(at.position(), at.statistics());
        try (Objective dl4j = both.dl4j().open(AGENT);
                Objective torch = both.torch().open(AGENT)) {
            for (Split split : Split.values()) {
                EvaluationSums expected = dl4j.evaluate(split, model);
                EvaluationSums sums = torch.evaluate(split, model);
                assertThat(sums.count()).isEqualTo(expected.count()).isPositive();
                assertThat(sums.errors()).isEqualTo(expected.errors());
                assertThat(sums.lossSum()).isCloseTo(expected.lossSum(), within(CLOSE * expected.lossSum()));
            }
            assertClose(torch.recalibratedStatistics(model), dl4j.recalibratedStatistics(model));
        }
    }

    /**
     * Without kinks they part by less than 1e-6. A unit whose input is within rounding of ReLU's kink would part them further: in
     * minibatches of six images one unit of one image is some hundredths of the gradient. At this rate and seed there is none; at twice the
     * rate there is one, in LeNet's 500 units, and the centres end 1.6e-3 apart.
     */
    @ParameterizedTest
    @ValueSource(strings = {"mlp", "lenet", "boffi-cnn"})
    void fiftyRoundsOfSgdStayTogether(String preset) {
        assertFiftyRoundsStayTogether(preset, BothBackends.DIGIT);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("presets")
    void backendsStayTogetherOnImagesOfEverySize(String preset, ImageShape shape) {
        assertFiftyRoundsStayTogether(preset, shape);
    }

    private static void assertFiftyRoundsStayTogether(String preset, ImageShape shape) {
        BothBackends both = BothBackends.of(preset, shape, "");
        Vector expected = centreAfterFiftyRounds(both.dl4j());
        Vector centre = centreAfterFiftyRounds(both.torch());
        assertThat(Math.sqrt(expected.squaredDistance(both.dl4j().start(0).position())))
                .as("way of the centre")
                .isGreaterThan(0.05);
        assertThat(Math.sqrt(centre.squaredDistance(expected))).isLessThan(1e-3 * expected.norm());
    }

    private static Vector centreAfterFiftyRounds(Problem problem) {
        AgentRules rules = new AgentRules(new Sgd(), new ConstantSchedule(0.01));
        QuorumRules quorum = QuorumRules.of(new EqualGains(new ConstantSchedule(0.5)), new InstantMean());
        try (Ensemble ensemble = new LocalEnsemble(problem, AGENTS, rules, quorum.coupled())) {
            QuorumLoop loop = new QuorumLoop(ensemble, rules, quorum, 1);
            while (loop.rounds() < 50) {
                loop.advance();
            }
            return loop.reported().parameters();
        }
    }

    /** Biases, batch norm's scale and shift, and statistics begin at 0 and 1, where some mistakes are silent. */
    private static AgentState awayFromTheStart(AgentState start) {
        UniformRandomProvider random = new RandomStreams(1).stream(Purpose.NOISE, AGENT, STEP);
        float[] x = start.position().hostValues().clone();
        for (int j = 0; j < x.length; j++) {
            x[j] += (float) random.nextDouble(-0.05, 0.05);
        }
        float[] statistics = start.statistics().hostValues().clone();
        for (int j = 0; j < statistics.length; j++) {
            statistics[j] += (float) random.nextDouble(0, 0.5);
        }
        return new AgentState(start.agent(), 0, HeapVector.owning(x), start.velocity(), HeapVector.owning(statistics));
    }

    private static void assertClose(Vector actual, Vector expected) {
        assertThat(actual.length()).isEqualTo(expected.length());
        assertThat(Math.sqrt(actual.squaredDistance(expected))).isLessThanOrEqualTo(CLOSE * expected.norm());
    }
}
