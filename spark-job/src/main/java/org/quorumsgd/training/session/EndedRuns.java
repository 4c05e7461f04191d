package org.quorumsgd.training.session;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.NightlyFiles;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.store.FinalModelFiles;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.SupersededException;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.store.mlflow.MlflowTracking;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.RecordedData;
import org.quorumsgd.training.workload.Workload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes how a run has ended, and lets others see it.
 *
 * @param scratch that of the {@link WriterLock} under which the runs are written
 */
public record EndedRuns(JavaSparkContext context, RunConsole console, String scratch) {
    private static final Logger LOG = LoggerFactory.getLogger(EndedRuns.class);

    /** Ends a run that waits in its checkpoint; it can still be resumed. */
    public void stop(PlannedRun plan, String why) throws IOException {
        end(plan, RunStatus.STOPPED, why);
    }

    /** Turns a finished run into a failed one, whose model nobody loads. */
    public void refuse(PlannedRun plan, String why) throws IOException {
        plan.existingDirectory()
                .write(NightlyFiles.REFUSED, out -> out.write((why + "\n").getBytes(StandardCharsets.UTF_8)));
        end(plan, RunStatus.FAILED, why);
    }

    /** Lets a held run be delivered, with further warnings. */
    public void release(PlannedRun plan, List<String> warnings) throws IOException {
        RunDirectory directory = plan.existingDirectory();
        warn(plan, warnings);
        new HeldRun(directory).release();
        tell(directory);
    }

    /** Adds warnings to a run that has ended. */
    public void warn(PlannedRun plan, List<String> warnings) throws IOException {
        RunWarnings added = new RunWarnings(
                plan, plan.existingDirectory(), console, new RunEvents(new DriverHome(context, scratch), plan.id()));
        warnings.forEach(added::add);
        added.write();
    }

    private void end(PlannedRun plan, RunStatus status, String why) throws IOException {
        RunDirectory directory = plan.existingDirectory();
        Manifest stopped = directory.manifest().ended(status, Instant.now(), why);
        directory.write(stopped);
        Optional<Summary> summary = directory.summary();
        if (summary.isPresent()) {
            directory.write(summary.get().with(status));
        }
        new RunEvents(new DriverHome(context, scratch), plan.id()).ended(stopped);
        tell(directory);
    }

    /**
     * Confirms that a run which is done was trained on today's data.
     *
     * @param context is started only if the run has data
     * @throws InvalidInputException if it was not, and so would pass for a model of them
     */
    public static void requireSameData(PlannedRun done, Supplier<JavaSparkContext> context, String scratch)
            throws IOException {
        Manifest manifest = done.existingDirectory().manifest();
        RecordedData data = new RecordedData(
                manifest, "with which the run " + done.id() + " has finished; other data need a run of another name");
        Workload workload = done.experiment().workload();
        if (data.needsNoLoading(workload)) {
            data.require(workload.tableSha256());
        } else if (!manifest.dataSha256().isEmpty()) {
            data.require(workload, workload.load(context.get(), scratch));
        }
    }

    /** Does what is left of a run that is done but whose driver was killed before it had told of it. */
    public static void finish(PlannedRun done) throws IOException {
        RunDirectory directory = done.existingDirectory();
        if (directory.hasCheckpoints()) {
            tell(directory);
            directory.clearCheckpoints();
        } else if (FinalModelFiles.areDelivered(directory.files())) {
            track(directory);
        }
    }

    /** Lets others see how a run has ended. */
    public static void tell(RunDirectory ended) {
        ReportWriter.tryWrite(ended.files());
        track(ended);
    }

    static void track(RunDirectory ended) {
        Optional<MlflowTracking> mlflow = MlflowTracking.of(System.getenv());
        try {
            if (mlflow.isPresent() && !FinalTraining.isIntermediate(ended)) {
                ended.checkWriter();
                mlflow.get().tryLog(ended.files());
            }
        } catch (IOException | SupersededException e) {
            LOG.warn("{} is not logged to MLflow: {}", ended.path(), e.getMessage());
        }
    }
}
