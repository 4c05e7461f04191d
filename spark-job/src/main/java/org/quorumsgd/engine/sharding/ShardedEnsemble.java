package org.quorumsgd.engine.sharding;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.ErrorFeedback;
import org.quorumsgd.agent.GradientProbe;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.engine.DeadlineRule;
import org.quorumsgd.engine.ExecutorObjectives;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.Placement;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * Agents whose vectors never come to the driver: they lie in a {@link ShardedStore}, and reports are numbers. There is no lineage;
 * once an executor is lost, whatever needs its slices throws {@link ShardsLostException}.
 */
public final class ShardedEnsemble implements Ensemble {
    private static final Vector NONE = HeapVector.zeros(0);

    private final Residents residents;
    private final boolean isWorthHolding;
    private final boolean hasCommonStart;
    private final int count;
    private final int dimension;
    private final Coupled coupled;
    private final ShardTasks workers;
    private final ShardedStore store;
    private final ShardedAgents agents;

    /** In agent order; none before the start. */
    private List<AgentState> states = List.of();

    /** The agents' positions as the others know them. */
    private List<Vector> known = List.of();

    private List<ShardTasks.Done<ShardedAgents.Left>> last = List.of();

    /** The last round's quorum variable if its moves are rounded; the next one travels as a change of it. */
    private Vector lastSent = NONE;

    /** The round from which the changes of the quorum variable are looked at again. */
    private long nextLook;

    /** Prepares the agents; nothing runs yet. */
    public ShardedEnsemble(
            JavaSparkContext context,
            JobLabels labels,
            Problem problem,
            int agents,
            AgentRules rules,
            Coupled coupled,
            DeadlineRule deadline,
            AgentHeap heap,
            Residents residents) {
        this.residents = residents;
        this.hasCommonStart = agents > 1 && problem.hasOneStoredPosition();
        this.count = agents;
        this.dimension = problem.dimension();
        this.coupled = coupled;
        this.isWorthHolding = problem.movesAgents() && dimension >= LongRounds.LARGE;
        this.workers = new ShardTasks(
                context, labels, agents, deadline, problem.movesAgents() ? heap.withFiles() : heap, residents);
        this.store = new ShardedStore(workers);
        this.agents = new ShardedAgents(labels.runId(), context.broadcast(problem), rules, coupled);
    }

    /** Returns whether slots are missing now, and sharded agents would share the others instead of computing in two waves. */
    public static boolean wouldShareSlots(JavaSparkContext context, int agents, AgentHeap heap) {
        return SharedSlots.shortenRound(Placement.preview(context, agents), heap, ShardTasks.heapBytes(context));
    }

    @Override
    public List<AgentReport> start() {
        ShardedAgents sent = agents;
        List<Integer> groups = store.newGroups(ShardedAgents.groups(count));
        int hangs = residents.hangs();
        boolean isCommon = hasCommonStart;
        List<ShardTasks.Done<ShardedAgents.Left>> done =
                workers.run("start", count, agent -> sent.start(agent, groups, hangs, isCommon));
        // Every holder has all slices of a common position, so it serves as the first quorum variable without moving.
        Vector position = isCommon
                ? new ShardedVector(
                        groups.get(0),
                        0,
                        dimension,
                        done.stream().map(ShardTasks.Done::holder).toList())
                : NONE;
        states = IntStream.range(0, count)
                .mapToObj(agent -> new AgentState(agent, 0, position, NONE, NONE))
                .toList();
        return moved(groups, done, List.of());
    }

    @Override
    public List<AgentReport> round(RoundPlan plan, CommonSignal signal) {
        QuorumChanges changes = changesOf(signal.position(), plan.round());
        lastSent = agents.rules().compression().back().isNone() ? NONE : signal.position();
        freePatches();
        ShardedAgents sent = agents;
        List<Integer> groups = store.newGroups(ShardedAgents.groups(count));
        int messages = store.newGroups(1).get(0);
        boolean held = isHeld();
        boolean holds = (isWorthHolding || plan.delay() > 0) && coupled == Coupled.POSITION && workers.isSettled();
        ShardedAgents.Round round = new ShardedAgents.Round(plan, signal, changes, groups, messages, holds);
        List<ShardTasks.Done<ShardedAgents.Left>> done = workers.round(
                plan.round(),
                states.stream()
                        .map(state -> new ShardedAgents.Assignment(state, held))
                        .toList(),
                (assignment, turn) -> sent.round(assignment, round, turn));
        Compression compression = agents.rules().compression();
        if (compression.isNone()) {
            List<Vector> patched = signal.position() instanceof ShardedVector quorum
                    ? done.stream()
                            .map(each -> patchedPosition(each, groups, quorum, messages))
                            .toList()
                    : List.of();
            store.forgetUnused(List.of(messages), patched);
            return moved(groups, done, patched);
        }
        if (done.stream().anyMatch(each -> each.answer().report().divergence() != null)) {
            return moved(groups, done, List.of()); // its message is missing, and the run is over
        }
        ShardedMessages told = new ShardedMessages(
                compression,
                done.stream().map(ShardTasks.Done::holder).toList(),
                known.stream()
                        .map(each -> ErrorFeedback.base(plan, signal, each))
                        .toList(),
                messages,
                store.newGroups(1).get(0),
                workers.tasksFor(dimension));
        return moved(groups, done, told.receive(workers));
    }

    private boolean isHeld() {
        return last.get(0).answer().held();
    }

    /** The quorum variable can have changed little only if the agents have. Their patches keep its earlier value in the store. */
    private @Nullable QuorumChanges changesOf(Vector quorum, int round) {
        ShardedVector before = lastSent instanceof ShardedVector sent
                ? sent
                : known.get(0) instanceof ShardedVector position ? position.baseOfPatches() : null;
        if (round < nextLook || before == null || !(quorum instanceof ShardedVector now)) {
            return null;
        }
        QuorumChanges changes = QuorumChanges.between(
                before,
                now,
                store.newGroups(1).get(0),
                workers,
                agents.rules().compression().back());
        if (2 * changes.holders().size() < Slices.count(dimension)) {
            nextLook = 2L * round; // dense changes tend to stay so
        }
        return changes;
    }

    /** Frees the last round's patches and their base, which the next round does not read. */
    private void freePatches() {
        if (agents.rules().compression().isNone()) {
            known = states.stream().map(AgentState::knownPosition).toList();
            store.agentsKeepOnly(vectorsOfAgents());
        }
    }

    private List<Vector> vectorsOfAgents() {
        List<Vector> all = new ArrayList<>(known);
        all.add(lastSent);
        states.forEach(state -> all.addAll(ShardedAgents.vectors(state)));
        return all;
    }

    private Vector patchedPosition(
            ShardTasks.Done<ShardedAgents.Left> done, List<Integer> groups, ShardedVector quorum, int patches) {
        ShardedVector position =
                (ShardedVector) state(done.answer(), done.holder(), groups).knownPosition();
        return position.with(new SlicePatches(quorum, patches, done.answer().patched()));
    }

    /** @param received the positions that their messages or patches give; none where positions are read from the agents themselves */
    private List<AgentReport> moved(
            List<Integer> groups, List<ShardTasks.Done<ShardedAgents.Left>> done, List<Vector> received) {
        last = done;
        states = done.stream()
                .map(each -> state(each.answer(), each.holder(), groups))
                .toList();
        known = received.isEmpty()
                ? states.stream().map(AgentState::knownPosition).toList()
                : received;
        List<Vector> vectors = vectorsOfAgents();
        store.agentsHave(vectors);
        store.forgetUnused(groups, vectors);
        List<AgentReport> reports =
                done.stream().map(each -> each.answer().report()).toList();
        workers.seen(reports, !isHeld());
        return reports;
    }

    private AgentState state(ShardedAgents.Left left, SliceBlocks.Holder holder, List<Integer> groups) {
        int agent = left.report().agent();
        List<Vector> vectors = new ArrayList<>(ShardedAgents.vectors(states.get(agent)));
        for (int i = 0; i < vectors.size(); i++) {
            int length = left.renewed().get(i);
            if (length == 0) {
                vectors.set(i, NONE);
            } else if (length != ShardedAgents.AS_IT_WAS) {
                int group = ShardedAgents.group(groups, i, agent);
                vectors.set(
                        i,
                        left.resident().contains(i)
                                ? new ResidentVector(group, agent, length, holder)
                                : new ShardedVector(group, agent, length, List.of(holder)));
            }
        }
        return new AgentState(
                agent,
                left.step(),
                vectors.get(0),
                vectors.get(1),
                vectors.get(2),
                HeapVector.owning(left.report().statistics()),
                vectors.get(3),
                vectors.get(4));
    }

    @Override
    public <R> List<R> ask(String what, AgentQuestion<R> question) {
        return answers(what, question).stream().map(ShardTasks.Done::answer).toList();
    }

    private <R> List<ShardTasks.Done<R>> answers(String what, AgentQuestion<R> question) {
        ShardedAgents sent = agents;
        boolean held = isHeld();
        return workers.ask(what, states, state -> sent.answer(state, held, question));
    }

    @Override
    public List<Probed> probe(String what, AgentQuestion<GradientProbe.Answer> question) {
        int group = store.newGroups(1).get(0);
        List<ShardTasks.Done<double[]>> losses = answers(what, new LeftProbe(question, group));
        List<Probed> probed = new ArrayList<>();
        for (ShardTasks.Done<double[]> done : losses) {
            probed.add(new Probed(
                    new ShardedVector(group, probed.size(), dimension, List.of(done.holder())), done.answer()));
        }
        return probed;
    }

    @Override
    public VectorStore store() {
        return store;
    }

    @Override
    public Vector position(AgentReport report) {
        return known.get(report.agent());
    }

    @Override
    public Vector velocity(AgentReport report) {
        return coupled == Coupled.POSITION ? NONE : states.get(report.agent()).velocity();
    }

    @Override
    public void close() {
        String runId = agents.runId();
        workers.close(store.groups(), agents.problem(), agent -> {
            SpareArrays.dropAll();
            return ExecutorObjectives.close(runId);
        });
    }

    /** Leaves the gradient where it is made, and answers with the losses. */
    private record LeftProbe(AgentQuestion<GradientProbe.Answer> question, int group)
            implements AgentQuestion<double[]> {
        @Override
        public double[] answer(AgentState state, Objective objective) {
            GradientProbe.Answer answer = question.answer(state, objective);
            ShardedVector.leave(group, state.agent(), HeapVector.owning(answer.combination()));
            return answer.losses();
        }
    }
}
