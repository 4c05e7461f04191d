package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;

/**
 * The loaded objectives (data and model) of the agents that live in this JVM, so that an agent loads once and not in every
 * round. Except for a {@link HeldAgent}, they carry no state of a run but a gradient begun early, which is checked before it is used: a missing one is opened anew and gives the same bits. A task takes its objective
 * out while it works, so a second attempt of the same agent in the same JVM opens its own.
 */
public final class ExecutorObjectives {
    /** An agent that has not been at work here for so many rounds lives elsewhere now. */
    private static final long ROUNDS_TO_FORGET = 20;

    private static final ConcurrentMap<Key, PrefetchingObjective> IDLE = new ConcurrentHashMap<>();
    private static final ConcurrentMap<Key, Long> LAST_ROUND = new ConcurrentHashMap<>();

    /** How long an agent keeps a compute thread before another may have it. */
    public enum Turn {
        GRADIENT,
        ROUND
    }

    /** A result, and the seconds of work that it took. */
    public record Timed<R>(R value, double seconds) implements Serializable {}

    private ExecutorObjectives() {}

    /** Lets an agent's objective work. One that failed is not used again: nobody knows what it left half done. */
    static <R> R use(String runId, int agent, Problem problem, Function<PrefetchingObjective, R> work) {
        return new Supervisor(runId, agent).retrying(() -> useOnce(runId, agent, take(runId, agent, problem), work));
    }

    /** Does the same if the objective is loaded here. A lost one is not replaced, since the work needs the state that it held. */
    static <R> Optional<R> useLoaded(String runId, int agent, Function<PrefetchingObjective, Optional<R>> work) {
        AssignedGpu.ofTask();
        return Optional.ofNullable(IDLE.remove(new Key(runId, agent)))
                .flatMap(objective -> useOnce(runId, agent, objective, work));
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

    private static <R> R useOnce(
            String runId, int agent, PrefetchingObjective objective, Function<PrefetchingObjective, R> work) {
        boolean sound = false;
        try {
            R result = work.apply(objective);
            sound = true;
            return result;
        } finally {
            if (sound) {
                giveBack(runId, agent, objective);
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
        LAST_ROUND.put(new Key(runId, agent), round);
        LAST_ROUND.forEach((key, last) -> {
            if (key.runId.equals(runId) && last + missed < round && LAST_ROUND.remove(key, last)) {
                PrefetchingObjective left = IDLE.remove(key);
                if (left != null) {
                    left.close();
                }
            }
        });
    }

    private static PrefetchingObjective take(String runId, int agent, Problem problem) {
        AssignedGpu.ofTask();
        PrefetchingObjective idle = IDLE.remove(new Key(runId, agent));
        return idle != null
                ? idle
                : new PrefetchingObjective(new Supervisor(runId, agent).open(problem), ComputeThreads.executor());
    }

    private static void giveBack(String runId, int agent, PrefetchingObjective objective) {
        if (IDLE.putIfAbsent(new Key(runId, agent), objective) != null) {
            objective.close();
        }
    }

    /** Frees all objectives of a run that live in this JVM; tells how many. */
    public static int close(String runId) {
        SteadyHeap.release();
        Supervisor.forget(runId);
        int closed = 0;
        LAST_ROUND.keySet().removeIf(key -> key.runId.equals(runId));
        for (Key key : IDLE.keySet()) {
            PrefetchingObjective objective = key.runId.equals(runId) ? IDLE.remove(key) : null;
            if (objective != null) {
                objective.close();
                closed++;
            }
        }
        return closed;
    }

    private record Key(String runId, int agent) {}
}
