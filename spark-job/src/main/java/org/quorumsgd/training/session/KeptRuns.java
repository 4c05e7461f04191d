package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.report.RunFacts;
import org.quorumsgd.report.RunFiles;
import org.quorumsgd.report.WarningsFile;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.run.Summary;
import org.quorumsgd.training.plan.PlannedRun;
import org.slf4j.LoggerFactory;

/** Gives the runs that a resumed batch keeps their pages in this application's tab. */
public final class KeptRuns {
    /** The rounds that all of them share. */
    private static final int ROUNDS = 5_000;

    private final Home home;
    private final int roundsOfEach;

    public KeptRuns(RunLauncher launcher, Collection<PlannedRun> all) {
        this.home = new DriverHome(launcher.context(), launcher.scratch());
        this.roundsOfEach = Math.max(1, Math.min(RecalledRounds.MOST, ROUNDS / Math.max(1, all.size())));
    }

    /** Posts the events of one of them, and returns whether its files could be read. */
    public boolean recall(PlannedRun run) {
        try {
            RunFiles.readAll(
                    List.of(run.existingDirectory().files()),
                    (files, facts) -> Optional.ofNullable(files.orProblem(() -> post(run, files, facts))));
            return true;
        } catch (IOException | InvalidInputException e) { // the report warns of a damaged run
            LoggerFactory.getLogger(KeptRuns.class).debug("The tab has no page of {}", run.id(), e);
            return false;
        }
    }

    private RunFacts post(PlannedRun run, RunFiles files, RunFacts facts) throws IOException {
        RunEvents events = new RunEvents(home, run.id());
        events.started(run.id(), facts.manifest(), run.experiment(), facts.directory());
        Forecast forecast = files.forecast();
        if (forecast != null) {
            events.forecast(forecast);
        }
        WarningsFile.read(facts.directory()).forEach(events::warned);
        home.postAll(RecalledRounds.of(run.id(), files::forEach, roundsOfEach));
        Summary summary = facts.summary();
        if (summary != null) {
            events.summarized(summary, Optional.ofNullable(files.evaluation()));
        }
        events.ended(facts.manifest());
        return facts;
    }
}
