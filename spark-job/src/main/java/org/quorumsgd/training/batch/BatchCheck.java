package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.ProblemsByRun;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.session.BatchWarnings;

/** Prints the {@link BatchPlan} that a {@link BatchSession} would make for the same request. It takes no lock and changes no file. */
public record BatchCheck(BatchRequest request, Planner planner, PrintStream console) {
    /**
     * Prints the plan.
     *
     * @param problems those of the options, which are reported with all others
     * @throws InvalidInputException if the batch would be rejected, or one of its runs could not begin
     */
    public void run(Problems problems) throws IOException {
        Optional<Retraining> retraining = request.check(planner.hadoop(), problems);
        if (retraining.isPresent()) {
            retraining = Optional.of(retraining.get().asIfSetAside());
        }
        if (problems.isEmpty()) {
            request.night()
                    .ifPresent(night -> console.println(
                            Secrets.masked("Planning the night of " + night + ", in " + request.directory())));
        }
        BatchPlan plan = BatchPlan.of(request, retraining, planner, problems, console);
        Set<String> setAside = retraining.map(each -> each.nights().setAside()).orElse(Set.of());

        TextTable table = new TextTable("run", "parameters", "rounds", "earlier attempt");
        Map<Batch.Run, PlannedRun> toDo = new LinkedHashMap<>();
        for (Map.Entry<Batch.Run, PlannedRun> entry : plan.runs().entrySet()) {
            Batch.Run run = entry.getKey();
            PlannedRun planned = entry.getValue();
            Optional<BatchResult> kept = BatchPlan.kept(plan.batch(), run, planned);
            if (kept.isEmpty()) {
                toDo.put(run, planned);
            }
            String fate =
                    setAside.contains(run.label()) ? "starts again" : planned.resumed() ? "resumes" : TextTable.NONE;
            table.add(
                    run.label(),
                    count(planned.experiment().workload().parameters()),
                    count(planned.experiment().plannedRounds()),
                    kept.map(result -> result.statusText() + ", kept").orElse(fate));
        }
        Set<Batch.Run> toSimulate = plan.toSimulate().keySet();
        plan.simulations()
                .forEach((run, planned) -> table.add(
                        run.label(),
                        count(planned.model().rules().loss().dimension()),
                        count(planned.model().rules().steps()),
                        planned.before().isEmpty()
                                ? TextTable.NONE
                                : toSimulate.contains(run) ? "starts again" : "kept"));
        checkData(plan, toDo);

        toDo.forEach(this::printStart);
        new BatchWarnings(console, plan.batch().runs().size()).announce(plan.announcements(toDo));
        plan.batch().notes().forEach(console::println);
        int runs = plan.runs().size() + plan.simulations().size();
        int open = toDo.size() + toSimulate.size();
        console.println(runs + (runs == 1 ? " run" : " runs") + (open < runs ? ", " + open + " to train" : ""));
        table.lines().forEach(console::println);
        plan.batch().contests().forEach(contest -> console.println(ContestExecution.sentence(contest)));
    }

    /** Reports what the batch would only report as failed runs. */
    private static void checkData(BatchPlan plan, Map<Batch.Run, PlannedRun> toDo) throws IOException {
        ProblemsByRun byRun = new ProblemsByRun(plan.batch().runs().size());
        for (BatchResult failed : plan.untrainable()) {
            byRun.addAll(failed.run().label(), InvalidInputException.of(String.valueOf(failed.failure())));
        }
        for (Map.Entry<Batch.Run, PlannedRun> entry : toDo.entrySet()) {
            try {
                entry.getValue().experiment().workload().verify();
            } catch (InvalidInputException e) {
                byRun.addAll(entry.getKey().label(), e);
            }
        }
        Problems problems = new Problems();
        byRun.addTo(problems);
        problems.throwIfAny();
    }

    /** The plan has already said which runs start cold. */
    private void printStart(Batch.Run run, PlannedRun planned) {
        if (run.configuration().startsFromLastNight()) {
            planned.experiment()
                    .configuration()
                    .value(Keys.START_FROM)
                    .ifPresent(from ->
                            console.println(PlainLine.of(Secrets.masked(run.label() + " starts from " + from))));
        }
    }

    private static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
