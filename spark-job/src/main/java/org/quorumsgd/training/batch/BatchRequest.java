package org.quorumsgd.training.batch;

import java.io.IOException;
import java.time.LocalDate;
import java.util.Optional;
import java.util.function.Function;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Problems;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.store.BatchDirectory;

/**
 * A batch as the command line asks for it.
 *
 * @param name what the nights of the batch have in common
 * @param night the date of a scheduled batch
 * @param resumes whether it continues with what exists
 * @param parallel the runs that train at once, if that is stated
 * @param commands how to continue the batch, for a Spark master
 */
public record BatchRequest(
        Batch batch,
        String name,
        String output,
        String id,
        Optional<LocalDate> night,
        boolean resumes,
        Optional<Integer> parallel,
        Retraining.OnChange onChange,
        Function<String, BatchCommands> commands) {

    /** Returns the batch's directory, which holds those of its runs. */
    String directory() {
        return new org.apache.hadoop.fs.Path(output, id).toString();
    }

    /** Checks the batch's directory and {@link #onChange}, and returns the runs that replace a model, unless there are problems. Writes nothing. */
    Optional<Retraining> check(org.apache.hadoop.conf.Configuration hadoop, Problems problems) throws IOException {
        if (resumes) {
            BatchDirectory.checkResumed(hadoop, output, id, problems);
        } else {
            BatchDirectory.check(hadoop, output, id, problems);
        }
        if (!problems.isEmpty()) {
            return Optional.empty();
        }
        Optional<LastNight> nights = nights(hadoop);
        Optional<Retraining> retraining =
                nights.isPresent() ? Retraining.of(batch, nights.get(), onChange) : Optional.empty();
        if (retraining.isEmpty() && onChange == Retraining.OnChange.ACCEPT) {
            problems.invalid("option", Retraining.ACCEPT, "it only with --date and start.from = last-night");
        }
        return retraining;
    }

    Optional<LastNight> nights(org.apache.hadoop.conf.Configuration hadoop) {
        return night.map(date -> new LastNight(hadoop, output, name, date));
    }
}
