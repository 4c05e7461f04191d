package org.quorumsgd.training.session;

import java.util.Map;
import java.util.Optional;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.quorumsgd.engine.DriverLink;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.sharding.Residents;
import org.quorumsgd.platform.driver.Computing;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;

/** @param cluster as the driver knows it */
record TaskHome(Map<String, Object> cluster) implements Home {
    @Override
    public Map<String, String> computing() {
        return Computing.here();
    }

    @Override
    public Ensembles ensembles(JobLabels labels, PlannedRun plan, Residents residents) {
        return new PackedEnsembles(DriverLink::post, labels, plan.experiment());
    }

    @Override
    public boolean isLeaving(String executor) {
        return DriverLink.leaves();
    }

    @Override
    public Optional<String> tab() {
        return Optional.empty();
    }

    @Override
    public void post(SparkListenerEvent event) {
        DriverLink.post(event);
    }

    /** The driver does, which knows whom to tell. */
    @Override
    public void track(RunDirectory ended) {}

    @Override
    public int slots() {
        return 1;
    }
}
