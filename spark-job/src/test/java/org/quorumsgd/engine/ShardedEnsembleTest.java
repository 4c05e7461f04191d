package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.storage.BlockId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.Split;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.optimise.Adam;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.problem.NoisyQuadratic;
import org.quorumsgd.quorum.LowPassFilter;
import org.quorumsgd.quorum.OuterAdam;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.session.RoundDetail;
import org.quorumsgd.vector.Slices;
import scala.collection.JavaConverters;

final class ShardedEnsembleTest {
    /** Three slices for two tasks, the last one short. */
    private static final Problem PROBLEM =
            new NoisyQuadratic(new RandomStreams(3), 2 * Slices.LENGTH + 1001, 1, 2, 8, 1, 0.25);

    private static final AgentRules NESTEROV = new AgentRules(new Nesterov(0.9), new ConstantSchedule(0.05));
    private static final QuorumRules EASGD =
            QuorumRules.of(new EqualGains(new ConstantSchedule(0.5)), new LowPassFilter());

    private static JavaSparkContext context;

    @BeforeAll
    static void start() {
        context = LocalSpark.context("local[2]");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @ParameterizedTest
    @MethodSource("org.quorumsgd.engine.SparkEnsembleTest#algorithms")
    void everyNumberOfARoundHasTheBitsOfTheOracle(QuorumRules rules) {
        assertSameBits(NESTEROV, rules);
    }

    @ParameterizedTest
    @MethodSource("org.quorumsgd.engine.SparkEnsembleTest#elasticAndOuter")
    void soWithCompressedMessages(QuorumRules rules) {
        assertSameBits(SparkEnsembleTest.COMPRESSING, rules);
    }

    @Test
    void soWithAdamInsideAndOutside() {
        assertSameBits(
                new AgentRules(new Adam(0.9, 0.999, 1e-8), NESTEROV.learningRate()),
                QuorumRules.of(new EqualGains(new ConstantSchedule(0)), new OuterAdam(0.1, 0.9, 0.99, 1e-3)));
    }

    /** Nine agents are two questions of gradients, and enough pairs for a rough look. */
    @Test
    void soHaveTheMeasuresOfGradientsAndOfPairs() {
        try (Ensemble oracle = new LocalEnsemble(PROBLEM, 9, NESTEROV, EASGD.coupled());
                Ensemble sharded = sharded(9, NESTEROV, EASGD)) {
            assertThat(measures(sharded)).isEqualTo(measures(oracle));
        }
    }

    private static List<Object> measures(Ensemble ensemble) {
        QuorumLoop loop = new QuorumLoop(ensemble, NESTEROV, EASGD, 1);
        RoundRecord round = loop.advance();
        List<ParameterBlock> acrossSlices = List.of(
                new ParameterBlock("a", 7),
                new ParameterBlock("b", Slices.LENGTH),
                new ParameterBlock("c", Slices.LENGTH + 994));
        return List.of(
                GradientMeasures.of(ensemble, loop),
                CurvatureEstimate.of(ensemble, loop, new RandomStreams(1), 2),
                RoundDetail.of(
                        ensemble.store(),
                        round.reports().stream().map(ensemble::position).toList(),
                        round.centre(),
                        acrossSlices));
    }

    @Test
    void onlyTheNewestSlicesAreKeptAndNoneAfterTheRun() throws InterruptedException {
        try (Ensemble sharded = sharded(2, NESTEROV, EASGD)) {
            QuorumLoop loop = new QuorumLoop(sharded, NESTEROV, EASGD, 1);
            for (int round = 0; round < 3; round++) {
                assertThat(loop.advance().reports()).allMatch(report -> report.position().length == 0);
            }
            GradientMeasures.of(sharded, loop);
            awaitSlices(3 * (2 + 2 + 2)); // positions, velocities, centre and quorum
        }
        awaitSlices(0);
    }

    @Test
    void aSliceThatIsGoneIsSaidToBe() throws InterruptedException {
        awaitSlices(0);
        try (Ensemble sharded = sharded(2, NESTEROV, EASGD)) {
            QuorumLoop loop = new QuorumLoop(sharded, NESTEROV, EASGD, 1);
            context.env().blockManager().removeBlock(slices().get(0), false);

            assertThatThrownBy(loop::advance)
                    .isInstanceOf(ShardsLostException.class)
                    .hasMessageStartingWith("The slices of executor driver");
        }
    }

    /** Spark frees them on a thread of its own. */
    private static void awaitSlices(int count) throws InterruptedException {
        for (int look = 0; look < 3000 && slices().size() != count; look++) {
            Thread.sleep(10);
        }
        assertThat(slices()).hasSize(count);
    }

    private static List<BlockId> slices() {
        return JavaConverters.seqAsJavaList(
                context.env().blockManager().diskBlockManager().getAllBlocks());
    }

    private static void assertSameBits(AgentRules agents, QuorumRules rules) {
        QuorumLoop oracle = new QuorumLoop(new LocalEnsemble(PROBLEM, 5, agents, rules.coupled()), agents, rules, 2);
        try (Ensemble sharded = sharded(5, agents, rules)) {
            QuorumLoop loop = new QuorumLoop(sharded, agents, rules, 2);
            for (int round = 0; round < 4; round++) {
                assertThat(loop.advance().withoutVectors())
                        .usingRecursiveComparison()
                        .withEqualsForType(Double::equals, Double.class)
                        .ignoringFields("reports.seconds", "reports.place")
                        .isEqualTo(oracle.advance().withoutVectors());
                assertThat(loop.quorum().sameBits(oracle.quorum())).isTrue();
            }
            assertThat(loop.reported().parameters().sameBits(oracle.reported().parameters()))
                    .isTrue();
            assertThat(loop.evaluate(Split.TEST)).isEqualTo(oracle.evaluate(Split.TEST));
        }
    }

    private static Ensemble sharded(int count, AgentRules agents, QuorumRules rules) {
        return new ShardedEnsemble(
                context,
                new JobLabels("sharded", "sharded", 4),
                PROBLEM,
                count,
                agents,
                rules.coupled(),
                DeadlineRule.WAIT);
    }
}
