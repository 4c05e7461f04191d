package org.quorumsgd.training.session;

import java.io.IOException;
import java.io.Serializable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.DriverLink;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.LocalProperties;
import org.quorumsgd.engine.TaskHadoop;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.store.Fence;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.SupersededException;
import org.quorumsgd.store.UnwrittenException;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.preflight.ChosenPlacement;

/**
 * A whole run as one task of a Spark job: its agents live together in an executor, which writes the run's directory. Where the executor is
 * lost, Spark tries the task again on another, and the run goes on from its newest checkpoint. If the first attempt is still alive, it
 * stops writing ({@link WriterLock}).
 *
 * @param output fully qualified
 * @param fence that of the driver
 * @param scratch that of the driver
 * @param start of the command
 * @param cluster as the driver knows it
 * @param talks whether somebody reads its lines
 * @param inBatch whether the driver prints its warnings with those of other runs
 */
record RunTask(
        Experiment experiment,
        String output,
        String id,
        Fence fence,
        String scratch,
        PlannedRun.Start found,
        long pauseAfter,
        ChosenPlacement placement,
        List<ChosenSetting> choices,
        Instant start,
        Map<String, Object> cluster,
        boolean talks,
        boolean inBatch)
        implements Function<Integer, RunTask.End> {
    /** @param lines what is wrong: thrown there, it would come back as a failure of Spark's and be tried again */
    record End(ExitCode code, List<String> lines) implements Serializable {}

    /** Waits for the run's end. */
    static ExitCode submit(RunLauncher launcher, PlannedRun run, Instant start) throws IOException {
        JavaSparkContext context = launcher.context();
        RunConsole console = launcher.console();
        DriverLink.listen(launcher.interruption()::requested, console::println, console::warn);
        Path output = new Path(run.output());
        RunTask task = new RunTask(
                run.experiment(),
                output.getFileSystem(run.hadoop()).makeQualified(output).toString(),
                run.id(),
                Fence.of(run.hadoop()),
                launcher.scratch(),
                run.start(),
                run.pauseAfter(),
                run.placement(),
                run.choices(),
                start,
                new DriverHome(context, launcher.scratch()).cluster(),
                !console.isSilent(),
                console.isOfBatch());
        try (LocalProperties restored = LocalProperties.save(context)) {
            new JobLabels(run.id(), run.id(), run.experiment().plannedRounds()).describe(context, "the whole run");
            context.setInterruptOnCancel(false);
            End end = context.parallelize(List.of(0), 1).map(task).collect().get(0);
            if (end.lines.isEmpty()) {
                return end.code;
            }
            if (end.code == ExitCode.INVALID_INPUT) {
                throw new InvalidInputException(end.lines);
            }
            throw new UnwrittenException(String.join("\n", end.lines));
        }
    }

    @Override
    public End call(Integer only) throws IOException {
        org.apache.hadoop.conf.Configuration hadoop = fence.copiedInto(TaskHadoop.configuration());
        boolean again = TaskContext.get().attemptNumber() > 0;
        try (WriterLock lock = WriterLock.forTask(
                        hadoop, scratch, output, id, TaskContext.get().taskAttemptId() + 1);
                Interruption interruption = Interruption.when(RunTask::stops)) {
            boolean begun = found == PlannedRun.Start.RESUMED || (again && RunDirectory.exists(hadoop, output, id));
            PlannedRun.Start now = begun ? PlannedRun.Start.RESUMED : again ? PlannedRun.Start.AGAIN : found;
            PlannedRun run = new PlannedRun(
                    experiment, hadoop, output, id, now, Optional.empty(), pauseAfter, placement, choices);
            if (!begun && interruption.requested()) {
                return new End(ExitCode.INTERRUPTED, new ArrayList<>());
            }
            experiment.workload().enable();
            ExitCode code = new RunAttempts(
                            new TaskHome(cluster), experiment.workload().loadHere(), interruption, console())
                    .launch(
                            run,
                            again ? Instant.now() : start,
                            again && begun ? Optional.of(DriverLink.whyRepeated()) : Optional.empty());
            return new End(code, new ArrayList<>());
        } catch (InvalidInputException e) {
            return new End(ExitCode.INVALID_INPUT, new ArrayList<>(e.problems()));
        } catch (UnwrittenException | SupersededException e) {
            return new End(ExitCode.FAILED, new ArrayList<>(List.of(String.valueOf(e.getMessage()))));
        } catch (LostObjectiveException e) {
            if (!e.isHang()) { // Another executor may have more luck, and to try takes little time.
                throw e;
            }
            return new End(ExitCode.FAILED, new ArrayList<>(List.of(String.valueOf(e.getMessage()))));
        } finally {
            DriverLink.awaitHeard();
        }
    }

    private RunConsole console() {
        if (inBatch) {
            return RunConsole.ofBatch(note -> {}, DriverLink::warn);
        }
        return talks ? RunConsole.told(DriverLink::println) : RunConsole.silent();
    }

    /** A task whose job was cancelled ends after its round, also in an application that lacks the plugin of {@link DriverLink}. */
    private static boolean stops() {
        TaskContext.get().killTaskIfInterrupted();
        return DriverLink.stops();
    }
}
