package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.TaskContext$;
import org.apache.spark.util.ThreadUtils;
import org.quorumsgd.engine.ExecutorObjectives.Turn;
import org.quorumsgd.engine.Failures;
import org.quorumsgd.engine.Placement;

/**
 * A round in which the two agents of a task work side by side, where other slots of the executor would otherwise idle during the second one.
 * Their gradients take turns on the executor's compute threads, so c + 1 agents on c slots need (c + 1) / c of the time instead of twice.
 *
 * @param executors those on which that is done
 */
record SharedSlots<T, R>(Set<String> executors, Round<T, R> round) implements Order.Work<T, R> {
    /** One agent's round. */
    @FunctionalInterface
    interface Round<T, R> extends BiFunction<T, Turn, R>, Serializable {}

    /** The share of the heap that all agents of an executor may take, beside the slices. */
    private static final double HEAP_SHARE = 0.25;

    private static final ExecutorService THREADS = ThreadUtils.newDaemonCachedThreadPool("quorum-shared-slot");

    /** Returns the executors with between one and two agents per slot that have room for all of them at work. */
    static Set<String> crowded(List<Placement.Team> teams, AgentHeap agent, double heapBytes) {
        Set<String> crowded = new HashSet<>();
        teams.stream().collect(Collectors.groupingBy(Placement.Team::executor)).forEach((executor, own) -> {
            int agents = own.stream().mapToInt(team -> team.agents().size()).sum();
            if (agents > own.size()
                    && agents < 2 * own.size()
                    && agents * agent.atWorkBytes() <= HEAP_SHARE * heapBytes) {
                crowded.add(executor);
            }
        });
        return crowded;
    }

    /** Returns whether some agents lack a slot of their own, and all of these can share one. */
    static boolean shortenRound(List<Placement.Team> teams, AgentHeap agent, double heapBytes) {
        Set<String> crowded = crowded(teams, agent, heapBytes);
        return !crowded.isEmpty()
                && teams.stream().allMatch(team -> team.agents().size() == 1 || crowded.contains(team.executor()));
    }

    @Override
    public R apply(T input) {
        return round.apply(input, isCrowded() ? Turn.GRADIENT : Turn.ROUND);
    }

    private boolean isCrowded() {
        return executors.contains(SparkEnv.get().executorId());
    }

    @Override
    public List<R> applyToAll(List<T> inputs) {
        TaskContext task = TaskContext.get();
        if (inputs.size() != 2 || !isCrowded() || !task.resourcesJMap().isEmpty()) {
            return Order.Work.super.applyToAll(inputs);
        }
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        try {
            // Waits for both even if one fails, so that no work outlives the attempt.
            List<Future<R>> both = THREADS.invokeAll(
                    List.of(() -> within(task, classes, inputs.get(0)), () -> within(task, classes, inputs.get(1))));
            return List.of(both.get(0).get(), both.get(1).get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The task was cancelled");
        } catch (ExecutionException e) {
            throw Failures.unchecked(e.getCause());
        }
    }

    private R within(TaskContext task, ClassLoader classes, T input) {
        Thread.currentThread().setContextClassLoader(classes);
        TaskContext$.MODULE$.setTaskContext(task);
        try {
            return apply(input);
        } finally {
            TaskContext$.MODULE$.unset();
        }
    }
}
