package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.SparkEnv;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.engine.ExecutorObjectives;
import org.quorumsgd.engine.ExecutorObjectives.Timed;
import org.quorumsgd.engine.ExecutorObjectives.Turn;
import org.quorumsgd.engine.HeldAgent;
import org.quorumsgd.engine.PlacedResult;
import org.quorumsgd.engine.Supervisor;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * What tasks do for the agents of a sharded run, whose states have sharded vectors. It may be done again, and anywhere: the same
 * comes of it, or a {@link ShardsLostException}.
 */
record ShardedAgents(String runId, Broadcast<Problem> problem, AgentRules rules, Coupled coupled)
        implements Serializable {
    /** Position, velocity, squares, estimate. */
    private static final int OF_EQUAL_LENGTH = 4;

    /** Those and the optimiser's own state. */
    static final int VECTORS = OF_EQUAL_LENGTH + 1;

    static final int AS_IT_WAS = -1;

    /**
     * An agent's report, without long vectors.
     *
     * @param renewed for each of these, its length if it lies in the task's group now, {@link #AS_IT_WAS}, or 0 if no group has it
     * @param resident which of the renewed ones are a {@link ResidentVector}
     * @param patched see {@link SlicePatches}; may be empty if there are none
     * @param held whether it is a {@link HeldAgent} now, of which a group has only the known position
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares them
    record Left(
            AgentReport report,
            long step,
            List<Integer> renewed,
            List<Integer> resident,
            boolean[] patched,
            boolean held)
            implements Serializable {}

    static List<Vector> vectors(AgentState state) {
        return List.of(state.position(), state.velocity(), state.squares(), state.estimate(), state.optimiserState());
    }

    /** Returns how many groups the states of so many agents take. The states of optimisers differ in length, so each has its own. */
    static int groups(int agents) {
        return OF_EQUAL_LENGTH + agents;
    }

    /** Returns the group of one of an agent's {@link #vectors}. */
    static int group(List<Integer> groups, int vector, int agent) {
        return groups.get(vector < OF_EQUAL_LENGTH ? vector : OF_EQUAL_LENGTH + agent);
    }

    /**
     * @param hangs of the run's workers so far, on any executor
     * @param isCommon whether each executor keeps one position for all its agents, as the only member of the first group
     */
    Left start(int agent, List<Integer> groups, int hangs, boolean isCommon) {
        new Supervisor(runId, agent).doubleUpTo(hangs);
        RoundInHand.forget(runId); // of an earlier application, whose groups had the same numbers

        AgentState state = problem.value().storedStart(agent);
        if (isCommon) {
            return started(resolved(state, ShardedVector.leaveOnce(groups.get(0), state.position())), groups);
        }
        // Initial values on the driver belong to no group of this run.
        boolean isRemote = problem.value().movesAgents() && state.position() instanceof FileVector.Source;
        try (FileVector fetched = isRemote ? FileVector.of(state.position()) : null) {
            return started(fetched == null ? state : resolved(state, fetched), groups);
        }
    }

    private Left started(AgentState state, List<Integer> groups) {
        return leave(new Timed<>(RoundResult.ofStart(state), Double.NaN), false, groups, new boolean[0]);
    }

    /**
     * What is the same for all agents in a round.
     *
     * @param groups those of the new states
     * @param messages the group of compressed messages or patches
     * @param holds whether the agents are held after it
     */
    record Round(
            RoundPlan plan,
            CommonSignal signal,
            @Nullable QuorumChanges changes,
            List<Integer> groups,
            int messages,
            boolean holds)
            implements Serializable {}

    record Assignment(AgentState stored, boolean held) implements Serializable {}

    /** @param turn how long the agent keeps a compute thread */
    Left round(Assignment assignment, Round round, Turn turn) {
        RoundInHand inHand = RoundInHand.of(runId, round.groups.get(0));
        return inHand.once(assignment.stored.agent(), () -> {
            Vector quorum = round.signal.position();
            if (!round.plan.fromQuorum() && round.plan.strength() == 0) {
                return towards(quorum, assignment, round, turn);
            }
            if (problem.value().movesAgents() && quorum instanceof ShardedVector sharded) {
                try (FileVector file = RoundInHand.quorumFile(runId).of(sharded, round.changes)) {
                    return towards(file, assignment, round, turn);
                }
            }
            return towards(inHand.quorum(quorum, round.changes), assignment, round, turn);
        });
    }

    private Left towards(Vector quorum, Assignment assignment, Round round, Turn turn) {
        AgentState stored = assignment.stored;
        CommonSignal received = new CommonSignal(quorum, round.signal.velocity());
        if (assignment.held || round.holds || problem.value().movesAgents()) {
            return conclude(stored, advanceHeld(assignment, round, received, turn), round, received);
        }
        return advance(stored, round, received, turn);
    }

    private Left advance(AgentState stored, Round round, CommonSignal received, Turn turn) {
        int agent = stored.agent();
        RoundPlan plan = round.plan;
        ExecutorObjectives.forgetTheMoved(runId, agent, plan.round());
        float[] position = SpareArrays.FLOATS.take(stored.position().length());
        AgentState state = fetch(stored, position);
        Timed<RoundResult> done = ExecutorObjectives.timed(
                runId,
                agent,
                problem.value(),
                plan.localSteps() > 1 ? turn : Turn.GRADIENT,
                objective -> AgentRound.run(state, plan, received, rules, objective));
        Left left = conclude(stored, done, round, received);
        SpareArrays.FLOATS.giveBack(position);
        return left;
    }

    private Timed<RoundResult> advanceHeld(Assignment assignment, Round round, CommonSignal received, Turn turn) {
        AgentState stored = assignment.stored;
        ExecutorObjectives.forgetTheMoved(runId, stored.agent(), round.plan.round(), 1);
        AgentState from = assignment.held
                ? null
                : problem.value().movesAgents()
                        ? stored
                        : fetch(stored, new float[stored.position().length()]);
        Timed<RoundResult> done = withHeld(
                stored, assignment.held, agent -> agent.round(from, round.plan, received, rules, round.holds, turn));
        RoundResult result = done.value();
        if (result.divergence() != null) { // The run is over, and the worker's files may be closed.
            result = new RoundResult(
                    stored,
                    result.trainLoss(),
                    result.gradientNorm(),
                    result.updateNorm(),
                    result.divergence(),
                    result.deviceBytes());
        }
        return new Timed<>(result, done.seconds());
    }

    /** @param isHeld whether a failure of the worker takes the agent's only state with it */
    private <R> R withHeld(AgentState stored, boolean isHeld, Function<HeldAgent, Optional<R>> work) {
        try {
            Optional<R> result = work.apply(new HeldAgent(runId, problem.value(), stored.agent(), stored.step()));
            Optional<LostObjectiveException> replaced = new Supervisor(runId, stored.agent()).takeLoss();
            return result.orElseThrow(() -> replaced.map(ShardsLostException::new)
                    .orElseGet(() -> new ShardsLostException("The state of agent " + stored.agent()
                            + " is lost with a task that has failed or had to move")));
        } catch (LostObjectiveException e) {
            throw isHeld ? new ShardsLostException(e) : e;
        }
    }

    private Left conclude(AgentState stored, Timed<RoundResult> done, Round round, CommonSignal received) {
        int agent = stored.agent();
        RoundResult result = done.value();
        ShardedMessages.leave(round.messages, agent, stored.position().length(), result.message());
        boolean[] patched = round.plan.fromQuorum() && rules.compression().isNone() && result.divergence() == null
                ? SlicePatches.leave(
                        round.messages,
                        agent,
                        received.position(),
                        result.state().knownPosition())
                : new boolean[0];
        Left left = leave(done, round.holds, round.groups, patched);
        removeReplaced(stored, left);
        return left;
    }

    /** Fetches the position before the round, because its way here is not compute. Other slices are read where the round needs them. */
    private static AgentState fetch(AgentState stored, float[] position) {
        return resolved(stored, ((ShardedVector) stored.position()).copyInto(position));
    }

    private static AgentState resolved(AgentState stored, Vector position) {
        return new AgentState(
                stored.agent(),
                stored.step(),
                position,
                ResidentVector.resolve(stored.velocity()),
                ResidentVector.resolve(stored.squares()),
                stored.statistics(),
                stored.estimate(),
                stored.optimiserState());
    }

    /** Their room is the next agent's, unless compressed messages will be added to them or Spark is apt to repeat the task elsewhere. */
    private void removeReplaced(AgentState before, Left left) {
        if (!rules.compression().isNone()
                || ShardTasks.mayRepeatElsewhere(SparkEnv.get().conf())) {
            return;
        }
        for (int i = 0; i < VECTORS; i++) {
            if (left.renewed.get(i) != AS_IT_WAS && vectors(before).get(i) instanceof HeldVector replaced) {
                replaced.removeIfHere();
            }
        }
    }

    <R> R answer(AgentState state, boolean held, AgentQuestion<R> question) {
        if (question instanceof ModelQuestion) {
            return ExecutorObjectives.answer(runId, problem.value(), state, question);
        }
        // A checkpoint reads by slices, each of which would fetch a whole resident vector from where a moved agent has
        // been.
        boolean hasMoved = vectors(state).stream()
                .anyMatch(each -> each instanceof ResidentVector resident
                        && !resident.holder().equals(SliceBlocks.Holder.here()));
        return held
                ? withHeld(state, true, agent -> agent.answer(question))
                : ExecutorObjectives.answer(
                        runId, problem.value(), hasMoved ? resolved(state, state.position()) : state, question);
    }

    private Left leave(Timed<RoundResult> done, boolean held, List<Integer> groups, boolean[] patched) {
        RoundResult result = done.value();
        AgentState state = result.state();
        List<Integer> renewed = new ArrayList<>();
        List<Integer> resident = new ArrayList<>();
        for (Vector own : vectors(state)) {
            Vector vector = !held || own instanceof ShardedVector
                    ? own
                    : renewed.isEmpty() ? state.knownPosition() : HeapVector.zeros(0);
            boolean isNew = vector.length() > 0 && !(vector instanceof ShardedVector);
            int group = group(groups, renewed.size(), state.agent());
            // Coupled velocities are read slice by slice.
            if (coupled == Coupled.POSITION && ResidentVector.leave(group, state.agent(), vector)) {
                resident.add(renewed.size());
            } else if (isNew) {
                ShardedVector.leave(group, state.agent(), vector);
            }
            renewed.add(vector instanceof ShardedVector ? AS_IT_WAS : vector.length());
        }
        AgentReport report = AgentReport.withoutPosition(result, done.seconds(), PlacedResult.here(problem.value()));
        return new Left(report, state.step(), renewed, resident, patched, held);
    }
}
