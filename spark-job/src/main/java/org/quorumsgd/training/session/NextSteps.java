package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.Optional;
import org.quorumsgd.report.Report;
import org.quorumsgd.report.ShellText;
import org.quorumsgd.store.HadoopDirectory;

/**
 * What a user can do with a run that has ended.
 *
 * @param report the path of the run's report, if it could be written
 * @param scoreCommand the command that applies the run's model to new rows
 */
public record NextSteps(Optional<String> report, String scoreCommand) {
    public static NextSteps of(HadoopDirectory run) {
        return new NextSteps(
                hasReport(run) ? Optional.of(Report.pathIn(run)) : Optional.empty(),
                "bin/quorum score " + ShellText.quoted(run.path()) + " --data NEW_ROWS --to scores");
    }

    /** A file system that fails now must not fail a run whose results are written. */
    private static boolean hasReport(HadoopDirectory run) {
        try {
            return run.has(Report.FILE);
        } catch (IOException e) {
            return false;
        }
    }
}
