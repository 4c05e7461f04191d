package org.quorumsgd.engine;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.optimise.Optimiser;

/**
 * An agent that lives in the driver's JVM: its data and model, which work for one thread at a time, in the order in which they are
 * asked.
 */
final class PackedAgent {
    private final Supervisor supervisor;
    private final Problem problem;
    private final Executor threads;
    /** The end of all that it was asked so far, well or not. */
    private CompletableFuture<?> idle = CompletableFuture.completedFuture(null);

    private volatile @Nullable PrefetchingObjective objective;
    private volatile boolean closed;
    /** That has it in hand. */
    private volatile @Nullable Thread at;

    PackedAgent(Supervisor supervisor, Problem problem, Executor threads) {
        this.supervisor = supervisor;
        this.problem = problem;
        this.threads = threads;
    }

    /** Agents 0 to p - 1 on the threads of this JVM that compute. */
    static List<PackedAgent> of(String runId, Problem problem, int agents) {
        Executor threads = ComputeThreads.ofRun();
        return IntStream.range(0, agents)
                .mapToObj(agent -> new PackedAgent(new Supervisor(runId, agent), problem, threads))
                .toList();
    }

    int index() {
        return supervisor.agent();
    }

    /** Lets it work once it has done what it was asked before; does not wait for it. */
    <R> CompletableFuture<R> let(Function<PrefetchingObjective, R> work) {
        CompletableFuture<R> next = idle.thenApplyAsync(nothing -> supervisor.retrying(() -> use(work)), threads);
        idle = next.handle((answer, failure) -> null);
        return next;
    }

    /** Lets it begin the gradient with which its next round will begin, once it stands where that begins. */
    void prefetch(Supplier<AgentState> state, Optimiser optimiser) {
        let(objective -> {
            objective.prefetch(state.get(), optimiser);
            return null;
        });
    }

    /** One that failed is not used again: nobody knows what it left half done. */
    private <R> R use(Function<PrefetchingObjective, R> work) {
        at = Thread.currentThread();
        boolean sound = false;
        try {
            R answer = work.apply(objective());
            sound = true;
            return answer;
        } finally {
            at = null;
            if (!sound) {
                free();
            }
        }
    }

    private PrefetchingObjective objective() {
        PrefetchingObjective loaded = objective;
        if (loaded == null) {
            if (closed) {
                throw new CancellationException("The run has ended");
            }
            loaded = new PrefetchingObjective(supervisor.open(problem), Runnable::run);
            objective = loaded;
        }
        return loaded;
    }

    /** What it does, in words. */
    String stage() {
        return LateAgents.stage(at);
    }

    /** Frees data and model when the work in hand is done: at once if there is none. */
    void close() {
        closed = true;
        RunState.close(supervisor.runId());
        PrefetchingObjective loaded = objective;
        if (loaded != null) {
            loaded.abort();
        }
        idle.thenRun(this::free);
    }

    private void free() {
        PrefetchingObjective loaded = objective;
        objective = null;
        if (loaded != null) {
            loaded.close();
        }
    }
}
