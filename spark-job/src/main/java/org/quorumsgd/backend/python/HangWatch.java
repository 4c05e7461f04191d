package org.quorumsgd.backend.python;

import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.spark.SparkEnv;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.engine.Supervisor;
import org.quorumsgd.ensemble.RoundDeadline;

/**
 * Watches a worker while this JVM waits for it. It reports where one without progress is stuck, in time for the round's deadline, and gives it up
 * after ten times the deadline's floor. It counts its own looks, so a pause of the whole machine is no hang.
 */
final class HangWatch implements AutoCloseable {
    private static final int LOOKS_PER_FLOOR = 10;
    private static final double FLOOR_OF_IMPORTS_SECONDS = 20;
    private static final double SHORTEST_LOOK_SECONDS = 0.05;
    private static final double LONGEST_LOOK_SECONDS = 3600;

    final Supervisor supervisor = Supervisor.current();

    /** Between two looks, here and in the worker. */
    final double lookSeconds;

    private final WorkerProcess process;
    private final double floorSeconds;

    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param hung is told before the worker is killed */
    HangWatch(
            WorkerProcess process,
            Configuration configuration,
            BooleanSupplier isAwaited,
            Consumer<LostObjectiveException> hung) {
        this.process = process;
        this.floorSeconds = configuration.value(Keys.DEADLINE_FLOOR_SECONDS);
        this.lookSeconds =
                Math.min(LONGEST_LOOK_SECONDS, Math.max(SHORTEST_LOOK_SECONDS, floorSeconds / LOOKS_PER_FLOOR));

        Thread thread = new Thread(() -> watch(isAwaited, hung), "quorum-python-watch");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the words that name the agent and its executor, after a space. */
    String whose() {
        String executor = SparkEnv.get().executorId();
        return (supervisor.agent() == Supervisor.NO_AGENT ? "" : " of agent " + supervisor.agent())
                + (executor.equals("driver") ? "" : " on executor " + executor);
    }

    private void watch(BooleanSupplier isAwaited, Consumer<LostObjectiveException> hung) {
        long seen = 0;
        long looks = 0;
        String reported = "";
        while (sleeps()) {
            long progress = process.look();
            looks = progress == seen && isAwaited.getAsBoolean() ? looks + 1 : 0;
            seen = progress;
            double floor =
                    Math.max(floorSeconds, progress > 0 ? LOOKS_PER_FLOOR * lookSeconds : FLOOR_OF_IMPORTS_SECONDS);
            String stall = 2 * looks * lookSeconds >= floor ? process.stall(looks) : "";
            int doublings = supervisor.doublings();
            double limit = floor * (RoundDeadline.LONG * (1 << doublings));
            if (looks * lookSeconds >= limit) {
                supervisor.doubleUpTo(doublings + 1);
                hung.accept(new Hang(String.format(
                        Locale.ROOT,
                        "The worker%s made no progress for %.0f s: %s\nIf it is merely slow, raise %s.",
                        whose(),
                        limit,
                        stall,
                        Keys.DEADLINE_FLOOR_SECONDS.name())));
                process.killAll();
                break;
            }
            if (!stall.equals(reported)) {
                reported = stall;
                supervisor.stalled(stall);
            }
        }
        if (!reported.isEmpty()) {
            supervisor.stalled("");
        }
    }

    private boolean sleeps() {
        try {
            return !closed.await((long) (lookSeconds * 1e6), TimeUnit.MICROSECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private static final class Hang extends LostObjectiveException {
        private static final long serialVersionUID = 1L;

        Hang(String message) {
            super(message);
        }

        @Override
        public boolean isHang() {
            return true;
        }
    }
}
