package org.quorumsgd.engine;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;

/**
 * The loaded objectives (data and model) of a run's agents that live in this JVM, so that an agent loads once and not in every
 * round. Except for a {@link HeldAgent}, they carry no state of a run but a gradient begun early, which is checked before it is used: a missing one is opened anew and gives the same bits. A task takes its objective
 * out while it works, so a second attempt of the same agent in the same JVM opens its own.
 */
public final class ExecutorObjectives implements RunState.Part {
    /** An agent that has not been at work here for so many rounds lives elsewhere now. */
    private static final long ROUNDS_TO_FORGET = 20;

    private final Map<Integer, PrefetchingObjective> idle = new ConcurrentHashMap<>();
    private final Map<Integer, Long> lastRounds = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** How long an agent keeps a compute thread before another may have it. */
    public enum Turn {
        GRADIENT,
        ROUND
    }

    /** A result, and the seconds of work that it took. */
    public record Timed<R>(R value, double seconds) {}

    private ExecutorObjectives() {}

    private static ExecutorObjectives of(String runId) {
        return RunState.part(runId, ExecutorObjectives.class, ExecutorObjectives::new);
    }

    /** Lets an agent's objective work. One that failed is not used again: nobody knows what it left half done. */
    static <R> R use(String runId, int agent, Problem problem, Function<PrefetchingObjective, R> work) {
        ExecutorObjectives here = of(runId);
        return new Supervisor(runId, agent).retrying(() -> here.useOnce(agent, here.take(runId, agent, problem), work));
    }

    /** Does the same if the objective is loaded here. A lost one is not replaced, since the work needs the state that it held. */
    static <R> Optional<R> useLoaded(String runId, int agent, Function<PrefetchingObjective, Optional<R>> work) {
        AssignedGpu.ofTask();
        return RunState.find(runId, ExecutorObjectives.class)
                .flatMap(here -> Optional.ofNullable(here.idle.remove(agent))
                        .flatMap(objective -> here.useOnce(agent, objective, work)));
    }

    /** Lets an agent answer with its objective. */
    public static <R> R answer(String runId, Problem problem, AgentState state, AgentQuestion<R> question) {
        return use(runId, state.agent(), problem, objective -> question.answer(state, objective));
    }

    /** Computes an agent's round with its objective, and measures the work. */
    public static <R> Timed<R> timed(
            String runId, int agent, Problem problem, Turn turn, Function<Objective, R> round) {
        return use(runId, agent, problem, objective -> {
            objective.beginRound();
            long begin = System.nanoTime();
            R result =
                    turn == Turn.ROUND ? objective.onOneThread(() -> round.apply(objective)) : round.apply(objective);
            return new Timed<>(result, objective.workSeconds(System.nanoTime() - begin));
        });
    }

    private <R> R useOnce(int agent, PrefetchingObjective objective, Function<PrefetchingObjective, R> work) {
        boolean sound = false;
        try {
            R result = work.apply(objective);
            sound = true;
            return result;
        } finally {
            if (sound) {
                giveBack(agent, objective);
            } else {
                objective.close();
            }
        }
    }

    /** Frees the objectives of agents of a run that have moved away from this JVM. */
    public static void forgetTheMoved(String runId, int agent, long round) {
        forgetTheMoved(runId, agent, round, ROUNDS_TO_FORGET);
    }

    /** Does the same for agents that have missed so many rounds here. */
    public static void forgetTheMoved(String runId, int agent, long round, long missed) {
        ExecutorObjectives here = of(runId);
        here.lastRounds.put(agent, round);
        here.lastRounds.forEach((other, last) -> {
            if (last + missed < round && here.lastRounds.remove(other, last)) {
                here.free(other);
            }
        });
    }

    private PrefetchingObjective take(String runId, int agent, Problem problem) {
        AssignedGpu.ofTask();
        PrefetchingObjective loaded = idle.remove(agent);
        return loaded != null
                ? loaded
                : new PrefetchingObjective(new Supervisor(runId, agent).open(problem), ComputeThreads.executor());
    }

    private void giveBack(int agent, PrefetchingObjective objective) {
        if (idle.putIfAbsent(agent, objective) != null) {
            objective.close();
        } else if (isClosed) {
            free(agent);
        }
    }

    private void free(int agent) {
        Optional.ofNullable(idle.remove(agent)).ifPresent(PrefetchingObjective::close);
    }

    @Override
    public void close() {
        isClosed = true;
        idle.keySet().forEach(this::free);
    }

    /** Closes the {@link RunState} of a run in this JVM, and returns how many objectives that has freed. */
    public static int close(String runId) {
        SteadyHeap.release();
        int loaded = RunState.find(runId, ExecutorObjectives.class)
                .map(here -> here.idle.size())
                .orElse(0);
        RunState.close(runId);
        return loaded;
    }
}
