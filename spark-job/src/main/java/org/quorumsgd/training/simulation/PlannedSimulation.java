package org.quorumsgd.training.simulation;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.UnbegunRun;
import org.quorumsgd.training.plan.RecordedRun;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.session.RunLauncher;

/**
 * A run of simulations that has been checked and can begin. It has no checkpoints, so one that is resumed starts again.
 *
 * @param before how an earlier attempt stands, if there is one
 */
public record PlannedSimulation(
        SimulatedModel model,
        org.apache.hadoop.conf.Configuration hadoop,
        Request request,
        Optional<RunStatus> before) {

    /** @throws InvalidInputException with these problems and all others */
    public static PlannedSimulation of(Request request, org.apache.hadoop.conf.Configuration hadoop, Problems problems)
            throws IOException {
        Configuration configuration = request.configuration();
        SimulatedModel.check(configuration, problems);
        Optional<RunStatus> before = Optional.empty();
        if (request.resumes() && RunDirectory.exists(hadoop, request.output(), request.id())) {
            Manifest manifest =
                    RunDirectory.open(hadoop, request.output(), request.id()).manifest();
            before = Optional.of(manifest.status());
            if (isOfSimulation(manifest)) {
                RecordedRun.check(manifest, configuration, RecordedRun.SAME, problems);
                configuration = RecordedRun.asBegun(manifest, configuration);
            } else if (manifest.status() != RunStatus.DONE) {
                problems.invalid(
                        "--resume", request.id(), "another --run-id, because that run has no problem = simulation");
            }
        } else if (!(request.resumes() && UnbegunRun.exists(hadoop, request.output(), request.id()))) {
            RunDirectory.check(hadoop, request.output(), request.id(), problems);
        }
        problems.throwIfAny();
        return new PlannedSimulation(SimulatedModel.of(configuration), hadoop, request, before);
    }

    public static boolean isOfSimulation(Manifest manifest) {
        return ProblemName.SIMULATION.label().equals(manifest.configuration().get(Keys.PROBLEM.name()));
    }

    public boolean is(RunStatus status) {
        return before.equals(Optional.of(status));
    }

    public List<Notice> announcements() {
        return model.configuration().warnings().stream().map(Notice::warning).toList();
    }

    public RunDirectory existingDirectory() throws IOException {
        return RunDirectory.open(hadoop, request.output(), request.id());
    }

    public ExitCode launch(RunLauncher launcher, Instant start, Consumer<String> console) throws IOException {
        RunDirectory directory = before.isPresent()
                ? existingDirectory()
                : request.resumes()
                        ? UnbegunRun.orNew(hadoop, request.output(), request.id())
                        : RunDirectory.create(hadoop, request.output(), request.id());
        return new SimulationRun(launcher.context(), model, directory, request.id(), start, console)
                .run(launcher.interruption());
    }
}
