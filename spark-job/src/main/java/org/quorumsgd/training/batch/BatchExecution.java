package org.quorumsgd.training.batch;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.session.RunLauncher;
import org.quorumsgd.training.simulation.PlannedSimulation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the runs of a batch in one Spark context, in their order, so many at a time. */
public final class BatchExecution {
    /** Who is told of every run that has ended; one at a time. */
    @FunctionalInterface
    public interface Observer {
        void ended(BatchResult result) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(BatchExecution.class);

    private final RunLauncher launcher;
    private final Optional<Integer> parallel;
    private final Optional<Retraining> retraining;
    private final BatchFollower follower;

    /** @param parallel runs at a time; where it is not said, as many as their placement allows */
    BatchExecution(
            RunLauncher launcher, Optional<Integer> parallel, Optional<Retraining> retraining, BatchFollower follower) {
        this.follower = follower;
        this.retraining = retraining;
        this.launcher = launcher;
        this.parallel = parallel;
    }

    /**
     * Does the runs. One that diverges or fails does not stop the others; after an interruption no further run begins.
     *
     * @param plans of the runs to do
     */
    public void run(Map<Batch.Run, PlannedRun> plans, Observer observer) throws IOException, InterruptedException {
        Map<Boolean, Map<Batch.Run, PlannedRun>> oneTaskEach = new TreeMap<>();
        plans.forEach((run, plan) -> oneTaskEach
                .computeIfAbsent(plan.isOneTask(), alike -> new LinkedHashMap<>())
                .put(run, plan));
        for (Map<Batch.Run, PlannedRun> alike : oneTaskEach.values()) {
            run(alike, this::train, parallel.orElseGet(() -> atATime(alike.values())), observer);
        }
    }

    /** Does the same for simulations. A small one is a single task, so as many run at once as there are cores. */
    void simulate(Map<Batch.Run, PlannedSimulation> plans, Observer observer) throws IOException, InterruptedException {
        run(plans, this::simulate, parallel.orElseGet(launcher.context()::defaultParallelism), observer);
    }

    @FunctionalInterface
    private interface Launch<P> {
        BatchResult of(Batch.Run run, P plan) throws IOException;
    }

    private int atATime(Collection<PlannedRun> runs) {
        return runs.stream()
                .mapToInt(run -> run.atATime(launcher.context().getConf()))
                .min()
                .orElse(1);
    }

    private <P> void run(Map<Batch.Run, P> plans, Launch<P> launch, int atATime, Observer observer)
            throws IOException, InterruptedException {
        AtomicInteger lane = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(
                atATime, task -> new Thread(() -> inPool("lane-" + lane.incrementAndGet(), task)));
        try {
            CompletionService<BatchResult> results = new ExecutorCompletionService<>(threads);
            plans.forEach((run, plan) -> results.submit(() -> result(run, plan, launch)));
            for (int ended = 0; ended < plans.size(); ended++) {
                BatchResult result = results.take().get();
                if (result.status() != null) {
                    observer.ended(result);
                }
            }
        } catch (ExecutionException e) {
            // Whatever a single run may throw is in its result: this is no memory left, or worse.
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /** Of runs that go on at a time each gets its share of the cores, however many tasks another has waiting. */
    private void inPool(String pool, Runnable runs) {
        launcher.context().setLocalProperty("spark.scheduler.pool", pool);
        runs.run();
    }

    private <P> BatchResult result(Batch.Run run, P plan, Launch<P> launch) {
        if (launcher.interruption().requested() || launcher.context().sc().isStopped()) {
            return BatchResult.pending(run);
        }
        follower.running(run);
        BatchResult result;
        try {
            result = launch.of(run, plan);
        } catch (InvalidInputException e) {
            result = BatchResult.failed(run, String.join("; ", e.problems()));
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            LOG.error("Run {} failed", run.label(), e);
            result = BatchResult.failed(run, e.toString().lines().findFirst().orElse(""));
        }
        follower.returned(result);
        return result;
    }

    private BatchResult simulate(Batch.Run run, PlannedSimulation plan) throws IOException {
        plan.launch(launcher, Instant.now(), line -> {});
        return BatchResult.read(run, plan.existingDirectory());
    }

    private BatchResult train(Batch.Run run, PlannedRun plan) throws IOException {
        ExitCode end =
                retraining.isPresent() ? retraining.get().launch(launcher, plan) : launcher.launch(plan, Instant.now());
        if (end == ExitCode.INTERRUPTED && !plan.hasBegun()) {
            return BatchResult.pending(run);
        }
        BatchResult result = BatchResult.read(run, plan.existingDirectory());
        if (result.is(RunStatus.DONE) && end != ExitCode.DONE) {
            return end == ExitCode.INTERRUPTED
                    ? new BatchResult(run, RunStatus.INTERRUPTED, result.summary(), null)
                    : BatchResult.failed(run, "its final training has diverged");
        }
        return retraining.isPresent() && retraining.get().hasDiverged(result)
                ? new BatchResult(run, RunStatus.FAILED, result.summary(), result.failure())
                : result;
    }
}
