package org.quorumsgd.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;

/** Looks after the successive workers of one agent in this JVM: it replaces a lost one, remembers why, and tells the run. */
public record Supervisor(String runId, int agent) {
    /** The agent of workers that compute before or after the training. */
    public static final int NO_AGENT = -1;

    private static final int MOST_DOUBLINGS = 2;
    private static final ThreadLocal<@Nullable Supervisor> OF_THREAD = new ThreadLocal<>();

    /** The last hang that has ended a task here. Spark's further attempts would each wait for it again. */
    private static volatile @Nullable GivenUp givenUp;

    /** What has happened to the workers of a run in this JVM. */
    private static final class History implements RunState.Part {
        final AtomicInteger doublings = new AtomicInteger();
        final Map<Integer, LostObjectiveException> losses = new ConcurrentHashMap<>();
    }

    private record GivenUp(String stage, LostObjectiveException hang) {}

    /** In local mode a later application has the same JVM, and numbers its stages from 0 again. */
    private static String stageOf(TaskContext task) {
        return SparkEnv.get().conf().getAppId() + "/" + task.stageId();
    }

    /** Returns the supervisor of the workers that this thread starts now. */
    public static Supervisor current() {
        return Optional.ofNullable(OF_THREAD.get()).orElseGet(() -> new Supervisor("", NO_AGENT));
    }

    Objective open(Problem problem) {
        return supervising(() -> problem.open(agent));
    }

    /** Makes this the {@link #current} one during some work. */
    public <R> R supervising(Supplier<R> work) {
        OF_THREAD.set(this);
        try {
            return work.get();
        } finally {
            OF_THREAD.remove();
        }
    }

    /** Does what {@link LostObjectiveException#retrying} does, and warns of each loss if that helps. */
    public <R> R retrying(Supplier<R> work) {
        TaskContext task = TaskContext.get();
        GivenUp before = givenUp;
        if (task != null && task.attemptNumber() > 0 && before != null && before.stage.equals(stageOf(task))) {
            throw before.hang;
        }
        List<LostObjectiveException> losses = new ArrayList<>();
        R result = LostObjectiveException.retrying(() -> {
            try {
                return work.get();
            } catch (LostObjectiveException e) {
                losses.add(e);
                if (task != null && e.isHang() && losses.size() == LostObjectiveException.ATTEMPTS) {
                    givenUp = new GivenUp(stageOf(task), e);
                }
                throw e;
            }
        });
        for (LostObjectiveException loss : losses) {
            history().losses.put(agent, loss);
            WorkerNotes.warn(runId, "A new worker has repeated the work of a lost one. " + loss.summary());
        }
        return result;
    }

    /** Returns, once, why the last worker had to be replaced. */
    public Optional<LostObjectiveException> takeLoss() {
        return RunState.find(runId, History.class).map(history -> history.losses.remove(agent));
    }

    /** Returns how often the time after which a worker counts as hung has been doubled, since a step may be merely slow. */
    public int doublings() {
        return RunState.find(runId, History.class)
                .map(history -> history.doublings.get())
                .orElse(0);
    }

    /** Doubles that time for the whole run, up to a limit, unless it has been doubled so often already. */
    public void doubleUpTo(int doublings) {
        if (doublings > 0) {
            history().doublings.accumulateAndGet(Math.min(MOST_DOUBLINGS, doublings), Math::max);
        }
    }

    /** @param stall where the worker is stuck; empty once it goes on */
    public void stalled(String stall) {
        WorkerNotes.stalled(runId, Math.max(0, agent), stall);
    }

    private History history() {
        return RunState.part(runId, History.class, History::new);
    }
}
