package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.rdd.RDD;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.apache.spark.serializer.SerializerInstance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.Split;
import org.quorumsgd.agent.WeightDecay;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.compress.Quantizer;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.coupling.Gains;
import org.quorumsgd.coupling.SpikingGains;
import org.quorumsgd.coupling.SuccessGains;
import org.quorumsgd.ensemble.AgentLearningRates;
import org.quorumsgd.ensemble.DivergedException;
import org.quorumsgd.ensemble.DynamicsRule;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.Judging;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.ensemble.Reporting;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.optimise.Adam;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.optimise.Sgd;
import org.quorumsgd.problem.NoisyQuadratic;
import org.quorumsgd.quorum.ExponentialAveraging;
import org.quorumsgd.quorum.InstantMean;
import org.quorumsgd.quorum.LowPassFilter;
import org.quorumsgd.quorum.OuterMomentum;
import org.quorumsgd.quorum.SaturatingFilter;
import org.quorumsgd.quorum.SecondOrderFilter;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.vector.Vector;
import scala.reflect.ClassTag$;

public final class SparkEnsembleTest {
    private static final int AGENTS = 5;
    private static final int ROUNDS = 11;
    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final AgentRules RULES = new AgentRules(new Nesterov(0.9), new ConstantSchedule(0.05));

    public static final AgentRules COMPRESSING = new AgentRules(
            RULES.optimiser(),
            RULES.learningRate(),
            GradientClip.NONE,
            WeightDecay.NONE,
            new Compression(Quantizer.INT8, 0.1));
    private static final Gains GAINS = new EqualGains(new ConstantSchedule(0.5));
    private static final QuorumRules QSGD = QuorumRules.of(GAINS, new InstantMean());

    /** One of everything that the driver decides: dynamics, gains, velocities, learning rates, averages. */
    public static Stream<QuorumRules> algorithms() {
        double none = Double.POSITIVE_INFINITY;
        Judging everyFiveSteps = new Judging(5, true, (report, validation) -> validation.meanLoss() + report.agent());
        Reporting exponential = new Reporting(
                Reporting.Source.CENTRE, new ExponentialAveraging(0.9), 4, Reporting.Statistics.RECALIBRATED);
        AgentLearningRates plateau =
                new AgentLearningRates(List.of(1.0, 0.5, 0.8, 1.0, 0.3), new Plateau(List.of(5.0, 2.0), 1, 1e6), null);
        Gains spiking = new SpikingGains(new ConstantSchedule(0.5), 2, 4, 10, SpikingGains.Others.RELAXING);
        return Stream.of(
                QSGD,
                QuorumRules.of(GAINS, new LowPassFilter()),
                QuorumRules.of(GAINS, new SecondOrderFilter(1)),
                QuorumRules.of(GAINS, new SaturatingFilter(0.01)),
                QuorumRules.of(
                        new EqualGains(new ConstantSchedule(0)),
                        new OuterMomentum(0.7, 0.9, OuterMomentum.Form.NESTEROV)),
                new QuorumRules(
                        GAINS, 0.3, 0.1, new LowPassFilter(), plateau, everyFiveSteps, Reporting.QUORUM, Groups.ONE),
                new QuorumRules(
                        spiking,
                        0,
                        none,
                        new InstantMean(),
                        AgentLearningRates.SAME,
                        everyFiveSteps,
                        exponential,
                        Groups.ONE),
                new QuorumRules(
                        new SuccessGains(new ConstantSchedule(0.5), 1),
                        0,
                        none,
                        new InstantMean(),
                        AgentLearningRates.SAME,
                        everyFiveSteps,
                        exponential,
                        Groups.ONE));
    }

    @ParameterizedTest
    @MethodSource("algorithms")
    void clusterGivesTheBitsOfTheOracle(QuorumRules rules) {
        assertTheBitsOfTheOracle("local[4]", quadratic(40_000), rules);
    }

    @Test
    void oneThreadWithClosuresMatchesTheReference() {
        assertTheBitsOfTheOracle("local[1]", quadratic(7), QSGD);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("algorithms")
    void everyAlgorithmMatchesTheReference(QuorumRules rules) {
        assertTheBitsOfTheOracle("local[1]", quadratic(7), rules);
    }

    private static void assertTheBitsOfTheOracle(String master, Problem problem, QuorumRules rules) {
        try (JavaSparkContext context = LocalSpark.context(master)) {
            List<RoundRecord> expected = run(local(problem, rules), rules);
            assertSameBits(run(spark(context, problem, RULES, rules, 4), rules), expected);
            assertSameBits(run(packed(context, problem, RULES, rules), rules), expected);
        }
    }

    @Test
    void adamWithClippedGradientsAndDecayGivesTheBitsOfTheOracle() {
        AgentRules clipped = new AgentRules(
                new Adam(0.9, 0.999, 1e-8), RULES.learningRate(), new GradientClip(0.5), new WeightDecay(0.1));
        Problem problem = quadratic(7);
        List<RoundRecord> expected = run(new LocalEnsemble(problem, AGENTS, clipped, QSGD.coupled()), QSGD);
        assertThat(expected.get(ROUNDS - 1).centre())
                .isNotEqualTo(run(local(problem, QSGD), QSGD).get(ROUNDS - 1).centre());
        try (JavaSparkContext context = LocalSpark.context("local[3]")) {
            assertSameBits(run(spark(context, problem, clipped, QSGD, 4), QSGD), expected);
        }
    }

    static Stream<QuorumRules> elasticAndOuter() {
        return Stream.of(
                QSGD,
                QuorumRules.of(
                        new EqualGains(new ConstantSchedule(0)),
                        new OuterMomentum(0.7, 0.9, OuterMomentum.Form.NESTEROV)));
    }

    @ParameterizedTest
    @MethodSource("elasticAndOuter")
    void compressedMessagesTravelInPlaceOfPositionsAndGiveTheBitsOfTheOracle(QuorumRules rules)
            throws TimeoutException {
        Problem problem = quadratic(40_000);
        List<RoundRecord> expected = run(new LocalEnsemble(problem, AGENTS, COMPRESSING, rules.coupled()), rules);
        List<Long> results = new CopyOnWriteArrayList<>();
        try (JavaSparkContext context = LocalSpark.context("local[3]")) {
            context.sc().addSparkListener(new SparkListener() {
                @Override
                public void onTaskEnd(SparkListenerTaskEnd end) {
                    results.add(end.taskMetrics().resultSize());
                }
            });
            assertSameBits(run(spark(context, problem, COMPRESSING, rules, 4), rules), expected);
            assertSameBits(run(packed(context, problem, COMPRESSING, rules), rules), expected);
            context.sc().listenerBus().waitUntilEmpty();
        }
        long message = COMPRESSING.compression().bytes(problem.dimension());
        assertThat(results).filteredOn(bytes -> bytes > message).hasSize(AGENTS * (ROUNDS + 1));
        assertThat(results)
                .as("whole, at the start")
                .filteredOn(bytes -> bytes > 2 * message)
                .hasSize(AGENTS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, AGENTS})
    void onlyUsedRowsTravelAndGiveTheBitsOfTheOracle(int groups) throws TimeoutException {
        Problem problem = UsedRows.problem(10_000);
        QuorumRules rules = new QuorumRules(
                UsedRows.DILOCO.gains(),
                0,
                Double.POSITIVE_INFINITY,
                ((DynamicsRule) UsedRows.DILOCO.rule()).dynamics(),
                AgentLearningRates.SAME,
                Judging.NEVER,
                Reporting.QUORUM,
                new Groups(groups));
        List<RoundRecord> expected = run(new LocalEnsemble(problem, AGENTS, UsedRows.ADAM, rules.coupled()), rules);
        List<Long> results = new CopyOnWriteArrayList<>();
        try (JavaSparkContext context = LocalSpark.context("local[3]")) {
            context.sc().addSparkListener(new SparkListener() {
                @Override
                public void onTaskEnd(SparkListenerTaskEnd end) {
                    results.add(end.taskMetrics().resultSize());
                }
            });
            assertSameBits(run(spark(context, problem, UsedRows.ADAM, rules, 4), rules), expected);
            assertSameBits(run(packed(context, problem, UsedRows.ADAM, rules), rules), expected);
            context.sc().listenerBus().waitUntilEmpty();
        }
        assertThat(results)
                .as("whole, at the start")
                .filteredOn(bytes -> bytes > 0.08 * Float.BYTES * problem.dimension())
                .hasSize(AGENTS);
    }

    @Test
    void whatGradientsTellIsTheSameOnAClusterAndInOneThread() {
        Problem problem = quadratic(40_000);
        Ensemble oracle = local(problem, QSGD);
        QuorumLoop expected = new QuorumLoop(oracle, RULES, QSGD, 1);
        expected.advance();
        try (JavaSparkContext context = LocalSpark.context("local[3]");
                Ensemble spread = spark(context, problem, RULES, QSGD, 4);
                Ensemble packed = packed(context, problem, RULES, QSGD)) {
            for (Ensemble ensemble : List.of(spread, packed)) {
                QuorumLoop loop = new QuorumLoop(ensemble, RULES, QSGD, 1);
                loop.advance();
                assertThat(GradientMeasures.of(ensemble, loop)).isEqualTo(GradientMeasures.of(oracle, expected));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 100})
    void bitsDoNotDependOnWhereTheLineageIsCut(int cutEveryRounds, @TempDir Path checkpoints) throws IOException {
        Problem problem = quadratic(33);
        List<RoundRecord> expected = run(local(problem, QSGD), QSGD);
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            context.setCheckpointDir(checkpoints.toString());
            List<RoundRecord> actual = run(spark(context, problem, RULES, QSGD, cutEveryRounds), QSGD);
            assertSameBits(actual, expected);
            try (Stream<Path> left = Files.walk(checkpoints)) {
                assertThat(left).noneMatch(Files::isRegularFile);
            }
        }
    }

    /** Cuts are due after rounds 2, 4 and 6 (not written), 8 (in memory), 10 and so on. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {3, 9})
    void aCutThatCannotBeWrittenIsTriedAgainAndChangesNoBit(int roundWithRoom, @TempDir Path checkpoints)
            throws IOException {
        Problem problem = quadratic(40_000);
        List<RoundRecord> expected = run(local(problem, QSGD), QSGD);
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            context.setCheckpointDir(checkpoints.toString());
            Path directory = Path.of(URI.create(context.getCheckpointDir().get()));
            Files.delete(directory);
            Files.writeString(directory, "a file in place of the directory");
            SparkEnsemble ensemble = spark(context, problem, RULES, QSGD, 2);
            QuorumLoop loop = new QuorumLoop(ensemble, RULES, QSGD, 2);
            List<RoundRecord> actual = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                if (round == roundWithRoom) {
                    Files.delete(directory);
                }
                actual.add(loop.advance());
            }
            assertSameBits(actual, expected);
            try (Stream<Path> written = Files.list(directory)) {
                assertThat(written).as("the last cut").hasSize(1);
            }
            ensemble.close();
        }
    }

    @Test
    void bitsDoNotDependOnTheOrderInWhichTasksEnd() {
        Problem reversed =
                new WatchedProblem(quadratic(9), (objective, agent) -> new Slow(objective, 15L * (AGENTS - agent)));
        List<RoundRecord> expected = run(local(quadratic(9), QSGD), QSGD);
        try (JavaSparkContext context = LocalSpark.context("local[5]")) {
            assertSameBits(run(spark(context, reversed, RULES, QSGD, 4), QSGD), expected);
            assertSameBits(run(packed(context, reversed, RULES, QSGD), QSGD), expected);
        }
    }

    @Test
    void replaysAnAgentWhoseCachedStateIsGone(@TempDir Path checkpoints) {
        Problem problem = quadratic(40_000);
        List<RoundRecord> expected = run(local(problem, QSGD), QSGD);
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            context.setCheckpointDir(checkpoints.toString());
            SparkEnsemble ensemble = spark(context, problem, RULES, QSGD, 100);
            QuorumLoop loop = new QuorumLoop(ensemble, RULES, QSGD, 2);
            List<RoundRecord> actual = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                if (round == 9) {
                    context.getPersistentRDDs().values().forEach(rdd -> rdd.unpersist(true));
                }
                actual.add(loop.advance());
            }
            assertSameBits(actual, expected);
            ensemble.close();
        }
    }

    /** Spark serializes the functions of all rounds since the last cut with every job, and warns from 1,000 KiB on. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {2_000, 25_000})
    void tasksStaySmallHoweverManyRoundsTheyCarry(int dimension, @TempDir Path checkpoints) {
        try (JavaSparkContext context = LocalSpark.context("local[1]")) {
            context.setCheckpointDir(checkpoints.toString());
            SparkEnsemble ensemble = spark(context, quadratic(dimension), RULES, QSGD, 50);
            QuorumLoop loop = new QuorumLoop(ensemble, RULES, QSGD, 1);
            for (int round = 0; round < 49; round++) {
                loop.advance();
            }
            SerializerInstance closures = SparkEnv.get().closureSerializer().newInstance();
            assertThat(context.getPersistentRDDs().values())
                    .isNotEmpty()
                    .allSatisfy(rdd -> assertThat(closures.serialize(rdd.rdd(), ClassTag$.MODULE$.apply(RDD.class))
                                    .limit())
                            .isLessThan(1_000 * 1_024));
            ensemble.close();
        }
    }

    @Test
    void shardsOfAnEvaluationAreAddedInAgentOrder() {
        Problem problem = quadratic(11);
        Ensemble oracle = local(problem, QSGD);
        QuorumLoop local = new QuorumLoop(oracle, RULES, QSGD, 1);
        local.advance();
        try (JavaSparkContext context = LocalSpark.context("local[3]")) {
            SparkEnsemble ensemble = spark(context, problem, RULES, QSGD, 4);
            QuorumLoop loop = new QuorumLoop(ensemble, RULES, QSGD, 1);
            loop.advance();
            assertThat(loop.evaluate(Split.TEST)).isEqualTo(local.evaluate(Split.TEST));
            assertThat(loop.evaluate(Split.TEST).count()).isEqualTo(AGENTS);
        }
    }

    @Test
    void namesRoundAgentAndQuantityOfADivergence() {
        AgentRules tooFast = new AgentRules(new Sgd(), new ConstantSchedule(1e30));
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            QuorumLoop loop = new QuorumLoop(spark(context, quadratic(3), tooFast, QSGD, 4), tooFast, QSGD, 1);
            assertThatThrownBy(() -> {
                        for (int round = 0; round < ROUNDS; round++) {
                            loop.advance();
                        }
                    })
                    .isInstanceOf(DivergedException.class)
                    .hasMessageMatching("Diverged in round \\d+, agent 0, step \\d+: .* is (NaN|-?Infinity)");
            assertThat(loop.quorum().norm()).isFinite();
        }
    }

    private static NoisyQuadratic quadratic(int dimension) {
        return new NoisyQuadratic(new RandomStreams(3), dimension, 1, 2, 8, 1, 0.25);
    }

    private static LocalEnsemble local(Problem problem, QuorumRules rules) {
        return new LocalEnsemble(problem, AGENTS, RULES, rules.coupled());
    }

    private static SparkEnsemble spark(
            JavaSparkContext context, Problem problem, AgentRules agentRules, QuorumRules rules, int cut) {
        return new SparkEnsemble(
                context,
                new JobLabels("run-" + RUNS.incrementAndGet(), "test", ROUNDS),
                problem,
                AGENTS,
                agentRules,
                rules.coupled(),
                cut,
                NextGradient.EARLY,
                DeadlineRule.WAIT);
    }

    private static PackedEnsemble packed(
            JavaSparkContext context, Problem problem, AgentRules agentRules, QuorumRules rules) {
        return new PackedEnsemble(
                context.sc().listenerBus()::post,
                new JobLabels("run-" + RUNS.incrementAndGet(), "test", ROUNDS),
                problem,
                AGENTS,
                agentRules,
                rules.coupled(),
                NextGradient.EARLY,
                DeadlineRule.WAIT);
    }

    private static List<RoundRecord> run(Ensemble ensemble, QuorumRules rules) {
        try (ensemble) {
            QuorumLoop loop = new QuorumLoop(ensemble, RULES, rules, 2);
            List<RoundRecord> records = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                records.add(loop.advance());
            }
            return records;
        }
    }

    private static void assertSameBits(List<RoundRecord> actual, List<RoundRecord> expected) {
        for (int round = 0; round < expected.size(); round++) {
            RoundRecord a = actual.get(round);
            RoundRecord e = expected.get(round);
            assertThat(a.synchronization()).isEqualTo(e.synchronization());
            assertThat(a.trainLoss()).isEqualTo(e.trainLoss());
            assertThat(a.gains()).isEqualTo(e.gains());
            assertThat(a.learningRates()).isEqualTo(e.learningRates());
            assertThat(a.agentValidation()).isEqualTo(e.agentValidation());
            for (int agent = 0; agent < AGENTS; agent++) {
                AgentReport report = a.reports().get(agent);
                assertThat(report.position()).isEqualTo(e.reports().get(agent).position());
                assertThat(report.agent()).isEqualTo(agent);
            }
        }
    }

    /** Delays low-numbered agents, so that tasks end in the reverse order of their indices. */
    private static final class Slow extends ForwardingObjective {
        private final long millis;

        private Slow(Objective objective, long millis) {
            super(objective);
            this.millis = millis;
        }

        @Override
        public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
            try {
                Thread.sleep(millis);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return super.gradient(step, parameters, statistics, gradient);
        }
    }
}
