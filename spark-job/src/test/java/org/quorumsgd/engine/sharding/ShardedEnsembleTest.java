package org.quorumsgd.engine.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.storage.BlockId;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.BlockStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.Split;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.engine.DeadlineRule;
import org.quorumsgd.engine.ExecutorObjectives.Turn;
import org.quorumsgd.engine.ForwardingObjective;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.LocalSpark;
import org.quorumsgd.engine.SparkEnsembleTest;
import org.quorumsgd.engine.UsedRows;
import org.quorumsgd.engine.WatchedProblem;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.Judging;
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
import org.quorumsgd.schedule.Delay;
import org.quorumsgd.store.AgentStateFiles;
import org.quorumsgd.store.WatchedStore;
import org.quorumsgd.training.session.RoundDetail;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VersionedVector;
import scala.collection.JavaConverters;

final class ShardedEnsembleTest {
    /** Three slices for two tasks, the last one short. */
    private static final Problem PROBLEM = new WatchedProblem(
            new NoisyQuadratic(new RandomStreams(3), 2 * Slices.LENGTH + 1001, 1, 2, 8, 1, 0.25), CheapNoise::new);

    private static final AgentRules NESTEROV = new AgentRules(new Nesterov(0.9), new ConstantSchedule(0.05));
    private static final QuorumRules EASGD =
            QuorumRules.of(new EqualGains(new ConstantSchedule(0.5)), new LowPassFilter());

    private static final AgentHeap LEAVES_ROOM = new AgentHeap(0, 0);

    private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

    private static final Map<String, Integer> STEPS = new ConcurrentHashMap<>();

    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final Semaphore CLOSED = new Semaphore(0);

    private static JavaSparkContext context;

    @BeforeAll
    static void start() {
        context = LocalSpark.context("local[2,2]");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    /** Those under which the driver asks most of the slices. */
    static Stream<QuorumRules> judged() {
        return SparkEnsembleTest.algorithms().filter(rules -> !rules.judging().equals(Judging.NEVER));
    }

    @ParameterizedTest
    @MethodSource("judged")
    void everyNumberOfARoundHasTheBitsOfTheOracle(QuorumRules rules) {
        assertSameBits(NESTEROV, rules);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("org.quorumsgd.engine.SparkEnsembleTest#algorithms")
    void everyFilterMatchesTheReference(QuorumRules rules) {
        assertSameBits(NESTEROV, rules);
    }

    @Test
    void slicesOnDiskMatchTheReference() {
        assertSameBits(PROBLEM, 5, NESTEROV, EASGD, AgentHeap.ALL);
    }

    /** The centre of one agent equals its position, but must outlive it. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, true"})
    void exchangesInPiecesMatchTheReference(int count, boolean inFiles) {
        assertSameBits(PROBLEM, count, NESTEROV, EASGD.piecewise(true), new AgentHeap(0, 0, inFiles));
    }

    /** Agents 0 and 2 are of the same task, and have given up their old vectors by then. */
    @Test
    void aRetriedTaskMatchesTheReference() {
        assertSameBits(failingOnce(), 5, NESTEROV, EASGD, LEAVES_ROOM);
        assertThat(HAS_FAILED).isTrue();
    }

    private static Problem failingOnce() {
        return new WatchedProblem(PROBLEM, (objective, agent) -> new ForwardingObjective(objective) {
            @Override
            public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
                if (agent == 4 && step == 3 && !HAS_FAILED.getAndSet(true)) {
                    throw new IllegalStateException("once");
                }
                return super.gradient(step, parameters, statistics, gradient);
            }
        });
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("org.quorumsgd.engine.SparkEnsembleTest#elasticAndOuter")
    void compressedMessagesMatchTheReference(QuorumRules rules) {
        assertSameBits(SparkEnsembleTest.COMPRESSING, rules);
    }

    /** Two agents are held on their slots, and five are not. The last round has no delay. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "5, false"})
    void delayedRoundsMatchTheReference(int count, boolean compresses) {
        AgentRules agents = compresses
                ? SparkEnsembleTest.COMPRESSING
                : new AgentRules(new Adam(0.9, 0.999, 1e-8), NESTEROV.learningRate());
        QuorumRules rules = UsedRows.DILOCO.delayedBy(new Delay(0.5, 8));
        Ensemble local = new LocalEnsemble(PROBLEM, count, agents, rules.coupled());
        QuorumLoop oracle = new QuorumLoop(local, agents, rules, 2);
        AgentQuestion<String> whole = (state, objective) -> state.step() + " "
                + Stream.of(state.position(), state.knownPosition(), state.velocity(), state.squares())
                        .map(each -> Arrays.hashCode(each.hostValues()))
                        .toList();
        try (Ensemble sharded = sharded(count, agents, rules)) {
            QuorumLoop loop = new QuorumLoop(sharded, agents, rules, 2);
            for (int round = 0; round < 4; round++) {
                assertThat(loop.advance())
                        .usingRecursiveComparison()
                        .comparingOnlyFields("trainLoss", "gradientNorm", "updateCosine")
                        .isEqualTo(oracle.advance());
                assertThat(loop.quorum().sameBits(oracle.quorum())).isTrue();
                assertThat(sharded.ask("state", whole)).isEqualTo(local.ask("state", whole));
            }
        }
    }

    /** The delayed step waits until the round has ended on the driver, which it could not if it were part of the round. */
    @Test
    void theExchangeDoesNotWaitForDelayedSteps() {
        STEPS.clear();
        QuorumRules rules = UsedRows.DILOCO.delayedBy(new Delay(0.5, 4));
        try (Ensemble sharded = sharded(waitingForTheExchange(), 2, UsedRows.ADAM, rules, LEAVES_ROOM)) {
            QuorumLoop loop = new QuorumLoop(sharded, UsedRows.ADAM, rules, 2);
            loop.advance();
            STEPS.put("exchanged", 1);
            loop.advance();
        }
        assertThat(STEPS).containsEntry("delayed", 2);
    }

    private static Problem waitingForTheExchange() {
        return new WatchedProblem(UsedRows.problem(1000), (objective, agent) -> new ForwardingObjective(objective) {
            @Override
            public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
                if (step == 1 && pause(() -> STEPS.containsKey("exchanged"), 30_000)) {
                    STEPS.merge("delayed", 1, Integer::sum);
                }
                return super.gradient(step, parameters, statistics, gradient);
            }
        });
    }

    @Tag("slow")
    @Test
    void innerAndOuterAdamMatchTheReference() {
        assertSameBits(
                new AgentRules(new Adam(0.9, 0.999, 1e-8), NESTEROV.learningRate()),
                QuorumRules.of(new EqualGains(new ConstantSchedule(0)), new OuterAdam(0.1, 0.9, 0.99, 1e-3)));
    }

    /** The first two slices have patches, and the third is dense. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void usedRowsAreFetchedAsPatchesAndGiveTheBitsOfTheOracle(boolean onHeap) throws InterruptedException {
        Problem problem = UsedRows.problem(2 * Slices.LENGTH / UsedRows.ROW);
        QuorumRules rules = UsedRows.DILOCO;
        QuorumLoop oracle =
                new QuorumLoop(new LocalEnsemble(problem, 3, UsedRows.ADAM, rules.coupled()), UsedRows.ADAM, rules, 2);
        try (Ensemble sharded = sharded(problem, 3, UsedRows.ADAM, rules, onHeap ? LEAVES_ROOM : AgentHeap.ALL)) {
            QuorumLoop loop = new QuorumLoop(sharded, UsedRows.ADAM, rules, 2);
            for (int round = 0; round < 3; round++) {
                assertThat(loop.advance().synchronization())
                        .isEqualTo(oracle.advance().synchronization());
                assertThat(loop.quorum().sameBits(oracle.quorum())).isTrue();
            }
            assertThat(sharded.ask("kind", (state, objective) -> state.squares() instanceof ResidentVector))
                    .containsOnly(onHeap);
            ShardedVector position =
                    (ShardedVector) sharded.position(loop.reports().get(1));
            GatheredSlice into = new GatheredSlice(Slices.LENGTH);
            BlockStatus fetched = blocks().getStatus(
                            position.cheapest(1, into, base -> into).block().block())
                    .get();
            assertThat(fetched.memSize() + fetched.diskSize()).isBetween(1L, Slices.LENGTH * Float.BYTES * 7L / 100);
            Vector afterTheRound = sharded.store()
                    .map(
                            "copy",
                            List.of(position),
                            (begin, slices) -> new SliceFunction.Result(
                                    List.of(slices.get(0).copy()), List.of()))
                    .vectors()
                    .get(0);
            assertThat(afterTheRound.sameBits(oracle.reports().get(1).positionVector()))
                    .isTrue();
        }
        awaitSlices(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNextRoundFreesPatchesAndTheirBaseUnlessItIsRetained(boolean retained) {
        try (Ensemble sharded = sharded(UsedRows.problem(1000), 2, UsedRows.ADAM, UsedRows.DILOCO, LEAVES_ROOM)) {
            QuorumLoop loop = new QuorumLoop(sharded, UsedRows.ADAM, UsedRows.DILOCO, 2);
            loop.advance();
            loop.retain(retained ? List.of(loop.quorum()) : List.of());
            ShardedVector position =
                    (ShardedVector) sharded.position(loop.advance().reports().get(0));
            List<Integer> patchesAndBase = position.groups().skip(1).toList();
            ShardedStore store = (ShardedStore) sharded.store();
            assertThat(patchesAndBase).hasSize(2).isSubsetOf(store.groups());

            sharded.round(new RoundPlan(2, 2, 0, 0, List.of(), true, null, 0), CommonSignal.of(loop.quorum()));

            assertThat(patchesAndBase).map(store.groups()::contains).containsExactly(false, retained);
        }
    }

    private static boolean pause(BooleanSupplier until, long millis) {
        long end = System.nanoTime() + millis * 1_000_000;
        while (!until.getAsBoolean() && System.nanoTime() < end) {
            LockSupport.parkNanos(1_000_000);
        }
        return until.getAsBoolean();
    }

    @Test
    void eachTaskOpensTheFileOfACheckpointOnce(@TempDir Path directory) throws IOException {
        Configuration hadoop = WatchedStore.installed();
        AgentState written = PROBLEM.start(0);
        AgentStateFiles.write(hadoop, "gs://" + directory, written);
        Vector stored = AgentStateFiles.read(hadoop, "gs://" + directory, 0, 0).position();

        try (Ensemble sharded = sharded(2, NESTEROV, EASGD)) {
            WatchedStore.EVENTS.clear();
            assertThat(sharded.store().hold(stored).sameBits(written.position()))
                    .isTrue();
            assertThat(WatchedStore.EVENTS).as("for three slices in two tasks").hasSize(2);

            WatchedStore.EVENTS.clear();
            int group = ((ShardedStore) sharded.store()).newGroups(1).get(0);
            assertThat(ShardedVector.leave(group, 0, stored).sameBits(written.position()))
                    .isTrue();
            assertThat(WatchedStore.EVENTS).as("for an agent's own vector").hasSize(1);
        }
    }

    @Test
    void anotherExecutorFetchesResidentMomentsAndTheChangesOfTheQuorum() {
        SliceBlocks.Holder here = SliceBlocks.Holder.here();
        SliceBlocks.Holder remote = new SliceBlocks.Holder("other", here.host(), here.port());
        ShardTasks workers = new ShardTasks(
                context, new JobLabels("changes", "test", 1), 2, DeadlineRule.WAIT, LEAVES_ROOM, new Residents(false));
        List<Integer> groups = List.of(workers.newGroup(), workers.newGroup());
        Vector before = PROBLEM.start(0).position();
        Vector after = before.copy();
        after.scale(2, Slices.LENGTH + 5, Slices.LENGTH + 9);
        after.scale(3, 2 * Slices.LENGTH, after.length());
        try {
            assertThat(new SliceRoom(0, false)
                            .during(() -> ResidentVector.leave(
                                    groups.get(0),
                                    0,
                                    VersionedVector.edit(after).finish())))
                    .isTrue();
            assertThat(new ResidentVector(groups.get(0), 0, after.length(), remote).sameBits(after))
                    .isTrue();

            ShardedVector now = ShardedVector.leave(groups.get(0), 0, after);
            QuorumChanges changes = QuorumChanges.between(
                    ShardedVector.leave(groups.get(0), 1, before), now, groups.get(1), workers, Compression.NONE);
            SliceBlocks.remove(ShardedVector.block(groups.get(0), 0, after.length(), 1));
            assertThat(changes.holders()).containsOnlyKeys(0, 1);
            assertThat(changes.fetch(now, before).sameBits(after)).isTrue();
        } finally {
            workers.close(groups, context.broadcast(0), agent -> 0);
        }
    }

    @Test
    void aRoundKeepsItsThreadUnlessSlotsAreShared() {
        Problem problem = new WatchedProblem(UsedRows.problem(100), (objective, agent) -> new ThreadWitness(objective));
        try (Ensemble sharded = sharded(problem, 2, NESTEROV, EASGD, LEAVES_ROOM)) {
            assertThat(new QuorumLoop(sharded, NESTEROV, EASGD, 2).advance().trainLoss())
                    .isEqualTo(1);
        }
        assertThat(new SharedSlots<Integer, Turn>(Set.of("driver"), (agent, turn) -> turn).apply(0))
                .isEqualTo(Turn.GRADIENT);
    }

    /** Nine agents are two questions of gradients, and enough pairs for a rough look. */
    @Tag("slow")
    @Test
    void metricsOfGradientsAndPairsMatchTheReference() {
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheNewestSlicesAreKeptAndNoneAfterTheRun(boolean onHeap) throws InterruptedException {
        try (Ensemble sharded = sharded(PROBLEM, 2, NESTEROV, EASGD, onHeap ? LEAVES_ROOM : AgentHeap.ALL)) {
            QuorumLoop loop = new QuorumLoop(sharded, NESTEROV, EASGD, 1);
            for (int round = 0; round < 3; round++) {
                assertThat(loop.advance().reports()).allMatch(report -> report.position().length == 0);
            }
            GradientMeasures.of(sharded, loop);
            awaitSlices(3 * (2 + 2 + 2)); // positions, velocities, centre and quorum
            assertThat(slices()).allMatch(slice -> blocks().memoryStore().contains(slice) == onHeap);
        }
        awaitSlices(0);
    }

    @Test
    void anAgentsOldVectorsGoAsSoonAsItHasNewOnes() throws InterruptedException {
        awaitSlices(0);
        try (Ensemble sharded = sharded(2, NESTEROV, EASGD)) {
            sharded.start();
            sharded.round(
                    new RoundPlan(0, 1, 0, 0, List.of(), false, null, 0),
                    new CommonSignal(HeapVector.zeros(0), HeapVector.zeros(0)));

            assertThat(slices()).hasSize(3 * (2 + 2));
        }
    }

    @Test
    void aRunWhoseThreadIsInterruptedClosesItsObjectives() throws InterruptedException {
        try (Ensemble sharded = sharded(tellingItsEnd(), 2, NESTEROV, EASGD, LEAVES_ROOM)) {
            new QuorumLoop(sharded, NESTEROV, EASGD, 1).advance();
            Thread.currentThread().interrupt();
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(CLOSED.tryAcquire(2, 1, TimeUnit.MINUTES)).isTrue();
        awaitSlices(0);
    }

    private static Problem tellingItsEnd() {
        return new WatchedProblem(PROBLEM, (objective, agent) -> new ForwardingObjective(objective) {
            @Override
            public void close() {
                CLOSED.release();
            }
        });
    }

    @Test
    void aSliceThatIsGoneIsSaidToBe() throws InterruptedException {
        awaitSlices(0);
        try (Ensemble sharded = sharded(2, NESTEROV, EASGD)) {
            QuorumLoop loop = new QuorumLoop(sharded, NESTEROV, EASGD, 1);
            slices().forEach(slice -> blocks().removeBlock(slice, false));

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

    /** All blocks of RDDs but the one of which the driver is told. */
    private static List<BlockId> slices() {
        return JavaConverters.seqAsJavaList(
                        blocks().getMatchingBlockIds(block -> SliceId.of(block).isPresent()))
                .stream()
                .distinct()
                .filter(block -> !blocks().master().contains(block))
                .toList();
    }

    private static BlockManager blocks() {
        return context.env().blockManager();
    }

    private static void assertSameBits(AgentRules agents, QuorumRules rules) {
        assertSameBits(PROBLEM, 5, agents, rules, LEAVES_ROOM);
    }

    private static void assertSameBits(
            Problem problem, int count, AgentRules agents, QuorumRules rules, AgentHeap heap) {
        QuorumLoop oracle =
                new QuorumLoop(new LocalEnsemble(PROBLEM, count, agents, rules.coupled()), agents, rules, 2);
        try (Ensemble sharded = sharded(problem, count, agents, rules, heap)) {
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
        return sharded(PROBLEM, count, agents, rules, LEAVES_ROOM);
    }

    private static Ensemble sharded(Problem problem, int count, AgentRules agents, QuorumRules rules, AgentHeap heap) {
        return new ShardedEnsemble(
                context,
                new JobLabels("sharded-" + RUNS.getAndIncrement(), "sharded", 4),
                problem,
                count,
                agents,
                rules.coupled(),
                DeadlineRule.WAIT,
                heap,
                new Residents(false));
    }

    /** Differs by agent, step and coordinate as a normal one does, whose draws would take most of these tests' time. */
    private static final class CheapNoise extends ForwardingObjective {
        private final int agent;

        CheapNoise(Objective objective, int agent) {
            super(objective);
            this.agent = agent;
        }

        @Override
        public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
            float[] values = parameters.hostValues().clone();
            int odd = new SplittableRandom(1000 * step + agent).nextInt() | 1;
            for (int j = 0; j < values.length; j++) {
                values[j] += (float) ((j + 1) * odd) * 0x1p-31f;
            }
            gradient.assign(values);
            return values[0];
        }
    }

    /** Its loss is 1 on the thread of the round, and 0 on any other. */
    private static final class ThreadWitness extends ForwardingObjective {
        ThreadWitness(Objective objective) {
            super(objective);
        }

        @Override
        public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
            boolean inRound = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().equals(AgentRound.class.getName())));
            return inRound ? 1 : 0;
        }
    }
}
