package org.quorumsgd.engine;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.NamedMeans;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.agent.SparseGradient;
import org.quorumsgd.agent.Split;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.vector.Vector;

/**
 * An objective that can begin an agent's next gradient before it is asked for, while the driver still gathers the agents: the
 * pull needs the common signal, the gradient does not.
 *
 * <p>A prefetched gradient is used if step, point and statistics are those asked for, to the bit; otherwise it is computed anew. So
 * prefetching changes no result. The objective behind works on one thread of {@code threads} at a time.
 */
final class PrefetchingObjective implements Objective {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Objective objective;
    private final Executor threads;
    private CompletableFuture<?> busy = CompletableFuture.completedFuture(null);
    private @Nullable Prefetched prefetched;
    private @Nullable CompletableFuture<Computed<RoundResult>> held;
    private long heldAt;
    private volatile @Nullable Thread holder;
    private volatile boolean closed;
    private long waitedNanos;
    private long computedNanos;

    PrefetchingObjective(Objective objective, Executor threads) {
        this.objective = objective;
        this.threads = threads;
    }

    /** Begins the gradient with which the next round of an agent in this state will begin. */
    void prefetch(AgentState state, Optimiser optimiser) {
        prefetch(state, optimiser, System::nanoTime);
    }

    /** Does the same in a Spark task. The exchange may take the gradient's core, so by the wall clock it would count as compute time. */
    void prefetchDuringExchange(AgentState state, Optimiser optimiser) {
        boolean usesThisCore = objective.residence() == Residence.HOST && THREADS.isCurrentThreadCpuTimeSupported();
        prefetch(state, optimiser, usesThisCore ? THREADS::getCurrentThreadCpuTime : System::nanoTime);
    }

    private void prefetch(AgentState state, Optimiser optimiser, LongSupplier nanos) {
        AgentState at = objective.residence().arrive(state);
        Vector point = optimiser.gradientPoint(at.position(), at.velocity());
        Vector gradient = point.zeros();
        Vector statistics = at.statistics().copy();
        CompletableFuture<Computed<Double>> loss =
                begin(() -> objective.gradient(at.step(), point, statistics, gradient), nanos);
        prefetched = new Prefetched(at, point, statistics, gradient, loss);
    }

    /**
     * Does many steps on one of the threads: woken anew for each gradient, they change cores and wait behind each other. After {@link #close} the
     * steps end at their next gradient.
     */
    <T> T onOneThread(Supplier<T> steps) {
        return compute(() -> asHolder(steps));
    }

    void release() {
        held = null;
    }

    private <T> T asHolder(Supplier<T> steps) {
        holder = Thread.currentThread();
        try {
            return steps.get();
        } finally {
            holder = null;
        }
    }

    /** Begins the rest of a round in the same way, without waiting for it. Other work follows it. */
    void hold(long sentAtStep, Supplier<RoundResult> rest) {
        heldAt = sentAtStep;
        held = begin(() -> asHolder(rest), System::nanoTime);
    }

    /** Waits for the result of {@link #hold} if it is of that step. Its time counts as work of the current round. */
    Optional<RoundResult> held(long sentAtStep) {
        return Optional.ofNullable(held)
                .filter(any -> heldAt == sentAtStep)
                .map(rest -> await(rest, System.nanoTime()));
    }

    /** Work from here on is this round's; what questions between the rounds took is not. */
    void beginRound() {
        waitedNanos = 0;
        computedNanos = 0;
    }

    /**
     * Seconds of work since the round began, on whatever thread: what a caller's clock shows without the time it waited here, and
     * the time spent computing for it. Moving vectors to and from a worker is no work.
     */
    double workSeconds(long callerNanos) {
        return Math.max(
                0,
                (callerNanos - waitedNanos + computedNanos) * 1e-9
                        - objective.residence().movingSeconds());
    }

    @Override
    public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        Prefetched ready = prefetched;
        prefetched = null;
        if (ready == null || !ready.answers(step, parameters, statistics)) {
            double loss = takeTurn(() -> objective.gradient(step, parameters, statistics, gradient));
            if (ready != null) {
                ready.free();
            }
            return loss;
        }
        double loss = await(ready.loss, System.nanoTime());
        gradient.assign(ready.gradient);
        statistics.assign(ready.statistics);
        ready.free();
        return loss;
    }

    @Override
    public SparseGradient sparseGradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        return prefetched == null
                ? takeTurn(() -> objective.sparseGradient(step, parameters, statistics, gradient))
                : Objective.super.sparseGradient(step, parameters, statistics, gradient);
    }

    @Override
    public double probe(Vector parameters, Vector statistics, Vector gradient) {
        return compute(() -> objective.probe(parameters, statistics, gradient));
    }

    @Override
    public EvaluationSums evaluate(Split split, Model model) {
        return compute(() -> objective.evaluate(split, model));
    }

    @Override
    public NamedMeans ownMetrics(Model model, long step) {
        return compute(() -> objective.ownMetrics(model, step));
    }

    @Override
    public <R> Optional<R> predicting(Split split, Model model, Function<Predictor, R> work) {
        return compute(() -> objective.predicting(split, model, work));
    }

    @Override
    public void predictTraining(Model model, Consumer<Predictor.Batch> consumer) {
        compute(() -> {
            objective.predictTraining(model, consumer);
            return model;
        });
    }

    @Override
    public Vector recalibratedStatistics(Model model) {
        return compute(() -> objective.recalibratedStatistics(model));
    }

    /** When the work in hand is done: a gradient begun early reads what gives way to another state. */
    @Override
    public Residence residence() {
        Residence residence = objective.residence();
        return residence == Residence.HOST ? residence : compute(() -> residence);
    }

    @Override
    public List<ParameterBlock> blocks() {
        return objective.blocks();
    }

    @Override
    public void abort() {
        objective.abort();
    }

    /** When the work in hand is done: at once if there is none. */
    @Override
    public void close() {
        closed = true;
        abort();
        busy.whenComplete((done, failure) -> objective.close());
    }

    /** A gradient that has a thread only for itself keeps that until its worker is done, or more agents would compute than there are cores. */
    private <T> T takeTurn(Supplier<T> gradient) {
        if (Thread.currentThread().equals(holder)) {
            return compute(gradient);
        }
        return compute(() -> {
            T result = gradient.get();
            objective.residence().awaitDevice();
            return result;
        });
    }

    private <T> T compute(Supplier<T> work) {
        if (Thread.currentThread().equals(holder)) {
            if (closed) {
                throw new CancellationException("The task was cancelled");
            }
            return work.get();
        }
        long begin = System.nanoTime();
        return await(begin(work, System::nanoTime), begin);
    }

    /** Work of one objective is done in the order in which it was begun. */
    private <T> CompletableFuture<Computed<T>> begin(Supplier<T> work, LongSupplier nanos) {
        CompletableFuture<Computed<T>> next = busy.handle((done, failure) -> null)
                .thenApplyAsync(
                        nothing -> {
                            long begin = nanos.getAsLong();
                            T value = work.get();
                            return new Computed<>(value, nanos.getAsLong() - begin);
                        },
                        threads);
        busy = next;
        return next;
    }

    /** @param begin since when the caller's clock shows this work, or the wait for it */
    private <T> T await(CompletableFuture<Computed<T>> work, long begin) {
        try {
            Computed<T> computed = work.get();
            waitedNanos += System.nanoTime() - begin;
            computedNanos += computed.nanos;
            return computed.value;
        } catch (InterruptedException e) {
            throw Interrupted.cancelled("The task was cancelled", e);
        } catch (ExecutionException e) {
            throw unchecked(e.getCause());
        }
    }

    static RuntimeException unchecked(@Nullable Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException failure ? failure : new IllegalStateException(cause);
    }

    private record Computed<T>(T value, long nanos) {}

    /**
     * @param at the state that the gradient was begun with
     * @param statistics moved on by the minibatch when {@code loss} is there
     */
    private record Prefetched(
            AgentState at, Vector point, Vector statistics, Vector gradient, CompletableFuture<Computed<Double>> loss) {
        boolean answers(long asked, Vector parameters, Vector current) {
            return at.step() == asked
                    && point.sameBits(parameters)
                    && at.statistics().sameBits(current);
        }

        /** What the residence does not own; to be called when the gradient is done. */
        void free() {
            gradient.free();
            statistics.free();
            if (point != at.position()) {
                point.free();
            }
        }
    }
}
