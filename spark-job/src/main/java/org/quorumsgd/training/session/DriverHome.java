package org.quorumsgd.training.session;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.ComputeThreads;
import org.quorumsgd.engine.Decommissioning;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.sharding.Residents;
import org.quorumsgd.engine.sharding.ShardedEnsemble;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.store.Checkpoints;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.preflight.ChosenPlacement;
import org.slf4j.LoggerFactory;

/** @param scratch where Spark may keep what it needs to replay a lost agent */
record DriverHome(JavaSparkContext context, String scratch) implements Home {
    /** A listener's queue holds 10,000, and several runs may post at the same time. */
    private static final int EVENTS_AT_ONCE = 250;

    private static final long PATIENCE_MILLIS = 500;

    @Override
    public Map<String, Object> cluster() {
        Map<String, Object> cluster = new LinkedHashMap<>();
        cluster.put("master", context.master());
        cluster.put("application_id", context.sc().applicationId());
        context.sc().applicationAttemptId().foreach(attempt -> cluster.put("application_attempt", attempt));
        cluster.put("default_parallelism", context.defaultParallelism());
        return cluster;
    }

    @Override
    public Map<String, String> computing() {
        return NativeSettings.of(context);
    }

    @Override
    public ChosenPlacement placement(PlannedRun plan, Path directory) {
        ChosenPlacement placement = plan.placement()
                .revised(
                        plan.experiment(),
                        context.getConf(),
                        () -> lacksSlots(plan.experiment()),
                        () -> isShared(directory));
        if (placement.equals(ChosenPlacement.SHARING_SLOTS)) {
            LoggerFactory.getLogger(DriverHome.class)
                    .warn("{} has fewer task slots than agents, so it is sharded and they share the slots", plan.id());
        }
        return placement;
    }

    @Override
    public Ensembles ensembles(JobLabels labels, PlannedRun plan, Residents residents) {
        String own = new Path(scratch, "lineage-" + UUID.randomUUID()).toString();
        return Ensembles.of(
                context,
                labels,
                plan.experiment(),
                plan.placement(),
                context.isLocal() ? Optional.empty() : Optional.of(own),
                residents);
    }

    private boolean isShared(Path directory) {
        try {
            OutputPlace.of("output directory", directory.toString(), context.hadoopConfiguration())
                    .requireShared(context);
            return true;
        } catch (InvalidInputException e) {
            return false;
        }
    }

    @Override
    public boolean shardsForMissingSlots(PlannedRun plan) {
        return ChosenPlacement.sharesSlots(plan.experiment(), context.getConf(), () -> lacksSlots(plan.experiment()));
    }

    private boolean lacksSlots(Experiment experiment) {
        return ShardedEnsemble.wouldShareSlots(
                context, experiment.agents(), ShardedEnsembles.heap(context, experiment));
    }

    @Override
    public boolean isLeaving(String executor) {
        return Decommissioning.hasBegun(context.sc(), executor);
    }

    @Override
    public Optional<String> tab() {
        return SparkContexts.tab(context);
    }

    @Override
    public void post(SparkListenerEvent event) {
        context.sc().listenerBus().post(event);
    }

    @Override
    public void postAll(List<? extends SparkListenerEvent> events) {
        for (int from = 0; from < events.size(); from += EVENTS_AT_ONCE) {
            events.subList(from, Math.min(events.size(), from + EVENTS_AT_ONCE)).forEach(this::post);
            try {
                context.sc().listenerBus().waitUntilEmpty(PATIENCE_MILLIS);
            } catch (TimeoutException e) { // other runs may keep the queues busy
                LoggerFactory.getLogger(DriverHome.class).debug("The listeners are behind", e);
            }
        }
    }

    @Override
    public void track(RunDirectory ended) {
        EndedRuns.track(ended);
    }

    @Override
    public int slots() {
        return context.isLocal()
                ? ComputeThreads.taskSlots(context.getConf(), 1)
                : ClusterSize.of(context.sc()).slots();
    }

    @Override
    public Checkpoints.Verifier verifier() {
        return context.isLocal() ? Checkpoints.Verifier.NONE : new VerifyingTasks(context);
    }
}
