package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.workload.LoadedWorkload;

/**
 * What a run says before its first round: its description, and the warnings that are known by then.
 *
 * @param plan as it was announced, before its placement was revised
 */
record RunOpening(PlannedRun plan, LoadedWorkload loaded, RunConsole console, RunWarnings warnings) {
    void print(RunDirectory directory, Home home, ResumePoint from) {
        console.println(plan.experiment().sentence());
        plan.experiment()
                .workload()
                .split()
                .ifPresent(rule -> console.println(PlainLine.of("Split: " + describe(rule))));
        plan.experiment().workload().columnTreatments().forEach(console::println);
        console.println("Run directory " + directory.path());
        home.tab().ifPresent(console::println);
        if (from.rounds() > 0) {
            console.println("Resuming after round " + from.rounds());
        }
        plan.replay().ifPresent(replay -> console.println("Replaying the order of " + replay.run()));
    }

    void warn(Home home, ResumePoint from) throws IOException {
        if (!warnings.isNested()) {
            warnings.resume();
            keepFirstWarnings(home);
            loaded.task().ifPresent(this::tellPositiveClass);
        }
        warnings.addOfData(plan.experiment().workload().warnings(), loaded.warnings());
        from.continuation().ifPresent(terms -> terms.warnings().forEach(warnings::add));
        from.restartWarning().ifPresent(warnings::add);
        warnings.write();
    }

    private String describe(SplitRule rule) {
        boolean draws = rule.validationFraction() > 0 || rule.testFraction() > 0;
        return configuration()
                .value(Keys.DATA_SPLIT_COLUMN)
                .filter(column -> rule.by() != SplitBy.NONE)
                .map(column -> "by the column " + column + (draws ? ", and " + rule.description() : ""))
                .orElseGet(rule::description);
    }

    /** Whoever started the run has shown these. A run that is one task cannot judge the cluster. */
    private void keepFirstWarnings(Home home) {
        configuration().warnings().forEach(warnings::keep);
        (home instanceof DriverHome
                        ? plan.warnings()
                        : plan.experiment().workload().warnings())
                .forEach(warnings::keep);
        Notice.warnings(plan.experiment().workload().enable()).forEach(warnings::keep);
    }

    private void tellPositiveClass(Task task) {
        if (!(task instanceof Classification classification)
                || configuration().value(Keys.DATA_FORMAT) != DataFormat.TABLE) {
            return;
        }
        List<String> classes = task.classes();
        String key = Keys.DATA_POSITIVE_CLASS.name();
        if (classes.size() == 2) {
            String positive = classes.get(classification.positive());
            if (!Classification.conventional(classes).equals(Optional.of(positive))) {
                console.note(PlainLine.of("Positive class: " + positive + " (" + key + " sets it)"));
            }
        } else if (configuration().value(Keys.DATA_POSITIVE_CLASS).isPresent()) {
            warnings.add(key + " has no effect with " + classes.size() + " classes");
        }
    }

    private Configuration configuration() {
        return plan.experiment().configuration();
    }
}
