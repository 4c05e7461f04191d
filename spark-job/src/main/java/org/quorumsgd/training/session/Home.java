package org.quorumsgd.training.session;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.sharding.Residents;
import org.quorumsgd.store.Checkpoints;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.preflight.ChosenPlacement;

/** Where the loop of a run goes round: in the driver of a Spark application, or in one of its tasks. */
interface Home {
    /** Master, application and cores, by their names in the manifest. */
    Map<String, Object> cluster();

    /** What decides the bits where the agents compute, see {@link org.quorumsgd.platform.driver.Computing}. */
    Map<String, String> computing();

    /** Returns the plan's placement, revised for what is known once the output directory exists. */
    default ChosenPlacement placement(PlannedRun plan, Path directory) {
        return plan.placement();
    }

    Ensembles ensembles(JobLabels labels, PlannedRun plan, Residents residents);

    /** Returns whether an executor on which agents have computed is being decommissioned, or has been. */
    boolean isLeaving(String executor);

    /** Returns whether {@link #placement} would now shard the run because slots are missing. */
    default boolean shardsForMissingSlots(PlannedRun plan) {
        return false;
    }

    /** Where the tab is, for a reader; nothing where the driver says so itself. */
    Optional<String> tab();

    /** Returns how many agents can compute at a time. */
    int slots();

    /** Tells the driver's listeners. */
    void post(SparkListenerEvent event);

    /** Tells them of many events, at a pace at which their queues drop none. */
    default void postAll(List<? extends SparkListenerEvent> events) {
        events.forEach(this::post);
    }

    /** Tells others how a run has ended, where that is to be done here. */
    void track(RunDirectory ended);

    /** Returns what verifies the agents' files of a checkpoint. */
    default Checkpoints.Verifier verifier() {
        return Checkpoints.Verifier.NONE;
    }
}
