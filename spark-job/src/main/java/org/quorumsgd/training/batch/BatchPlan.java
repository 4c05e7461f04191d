package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.ProblemsByRun;
import org.quorumsgd.report.GateVerdict;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.plan.RecordedRun;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.simulation.PlannedSimulation;

/**
 * The plans of a batch's runs. Making it finds everything that can be wrong with any of them, and writes nothing.
 *
 * @param runs those that train
 * @param untrainable the retrained runs that cannot begin tonight
 */
public record BatchPlan(
        Batch batch,
        Map<Batch.Run, PlannedRun> runs,
        Map<Batch.Run, PlannedSimulation> simulations,
        List<BatchResult> untrainable) {

    @FunctionalInterface
    private interface Planning {
        /** Returns nothing if the run is left out. */
        Optional<PlannedRun> of(Batch.Run run) throws IOException;
    }

    /** @param problems those of the options and the output directory; if there are any, only the runs' data and models are checked */
    static BatchPlan of(
            BatchRequest request,
            Optional<Retraining> retraining,
            Planner planner,
            Problems problems,
            PrintStream console)
            throws IOException {
        Batch batch = request.batch();
        boolean isPossible = problems.isEmpty();
        Optional<LastNight> nights = retraining.map(Retraining::nights).or(() -> request.nights(planner.hadoop()));
        Set<String> setAside = nights.map(LastNight::setAside).orElse(Set.of());

        for (Batch.Run run : batch.runs()) { // before any of them reads its data
            if (isPossible && !run.configuration().simulates()) {
                planner.onDevice(request(request, setAside, run, run.configuration()));
            }
        }
        List<BatchResult> untrainable = new ArrayList<>();
        Map<Batch.Run, PlannedSimulation> simulations = new LinkedHashMap<>();
        Planning planning = run -> {
            Request asked = request(request, setAside, run, run.configuration());
            if (asked.configuration().simulates()) {
                if (isPossible) {
                    simulations.put(run, PlannedSimulation.of(asked, planner.hadoop(), new Problems()));
                }
                return Optional.empty();
            }
            try {
                Configuration given = started(nights, run.label(), run.configuration(), console);
                if (isPossible) {
                    return Optional.of(planner.amongOthers(planner.plan(request(request, setAside, run, given))));
                }
                Experiment.prepare(given, planner.hadoop());
            } catch (InvalidInputException e) {
                if (retraining.isEmpty() || !retraining.get().isDueToReplace(run.label()) || competes(batch, run)) {
                    throw e;
                }
                untrainable.add(BatchResult.failed(run, GateVerdict.NOT_TRAINED + String.join("; ", e.problems())));
            }
            return Optional.empty();
        };
        Map<Batch.Run, PlannedRun> plans = each(batch, planning, problems);
        warnOfReleases(plans.values(), console);
        return new BatchPlan(batch, plans, simulations, untrainable);
    }

    private static void warnOfReleases(Collection<PlannedRun> plans, PrintStream console) throws IOException {
        Set<String> others = new TreeSet<>();
        boolean trains = false;
        for (PlannedRun plan : plans) {
            trains |= !plan.isDone();
            if (plan.resumed()) {
                RecordedRun.otherRelease(plan.existingDirectory().manifest()).ifPresent(others::add);
            }
        }
        if (trains && !others.isEmpty()) {
            console.println(Notice.warning("This batch was begun with Quorum " + String.join(" and ", others)
                    + ". Its remaining runs follow the rules of " + RecordedRun.thisRelease()
                    + ", which may affect their comparison"));
        }
    }

    private static Map<Batch.Run, PlannedRun> each(Batch batch, Planning planning, Problems problems)
            throws IOException {
        ProblemsByRun byRun = new ProblemsByRun(batch.runs().size());
        Map<Batch.Run, PlannedRun> plans = new LinkedHashMap<>();
        for (Batch.Run run : batch.runs()) {
            try {
                Problems late = new Problems();
                planning.of(run).ifPresent(plan -> {
                    plans.put(run, plan);
                    batch.contests().stream()
                            .filter(contest -> contest.runs().contains(run))
                            .forEach(contest -> ContestExecution.check(contest, plan.experiment(), late));
                });
                late.throwIfAny();
            } catch (InvalidInputException e) {
                byRun.addAll(run.label(), e);
            }
        }
        byRun.addTo(problems);
        problems.throwIfAny();
        return plans;
    }

    /** A run that is yet to be set aside is planned in a directory that does not exist, as its own will not. */
    private static Request request(
            BatchRequest batch, Set<String> setAside, Batch.Run run, Configuration configuration) {
        String directory = setAside.contains(run.label()) ? batch.directory() + "/.vacant" : batch.directory();
        Request request = Request.of(configuration, directory, run.label());
        return batch.resumes() ? request.resuming() : request;
    }

    /** Resolves {@code start.from = last-night}. The batch keeps that word, so that a run has the same cell every night. */
    private static Configuration started(
            Optional<LastNight> nights, String label, Configuration given, PrintStream console) throws IOException {
        if (!given.startsFromLastNight() || nights.isEmpty()) {
            return given;
        }
        Optional<String> from = nights.get().of(label);
        if (from.isEmpty()) {
            console.println(label + " starts cold, because no earlier night has finished it");
        }
        return given.stated().with(Keys.START_FROM, from).beforeData();
    }

    /** Returns the result of an earlier attempt at the batch, or nothing if the run has to be trained. */
    static Optional<BatchResult> kept(Batch batch, Batch.Run run, PlannedRun plan) throws IOException {
        if (!plan.resumed() || (plan.isDone() && !plan.isComplete())) {
            return Optional.empty();
        }
        return Optional.of(BatchResult.read(run, plan.existingDirectory()))
                .filter(result -> result.is(RunStatus.DONE)
                        || result.is(RunStatus.DIVERGED)
                        || (competes(batch, run) && result.is(RunStatus.STOPPED)));
    }

    /** Returns the simulations that no earlier attempt has brought to an end. */
    Map<Batch.Run, PlannedSimulation> toSimulate() {
        Map<Batch.Run, PlannedSimulation> open = new LinkedHashMap<>(simulations);
        open.values().removeIf(plan -> plan.is(RunStatus.DONE) || plan.is(RunStatus.DIVERGED));
        return open;
    }

    /** Returns what these runs and the open simulations say before they begin, by their labels. */
    Map<String, List<Notice>> announcements(Map<Batch.Run, PlannedRun> toTrain) {
        Map<String, List<Notice>> notices = new LinkedHashMap<>();
        toTrain.forEach((run, plan) -> notices.put(run.label(), plan.announcements()));
        toSimulate().forEach((run, plan) -> notices.put(run.label(), plan.announcements()));
        return notices;
    }

    static boolean competes(Batch batch, Batch.Run run) {
        return batch.contests().stream().anyMatch(contest -> contest.runs().contains(run));
    }
}
