package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Notice;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.GateVerdict;
import org.quorumsgd.report.nights.Nights;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.store.BatchDirectory;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.LastGoodLink;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.training.session.ReportWriter;

/** Takes back the models that a night has delivered. Each step can be repeated, so a withdrawal that was killed is finished by the next one. */
public final class Withdrawal {
    private static final Pattern NIGHT = Pattern.compile("(.+)-(\\d{4}-\\d\\d-\\d\\d)");

    private final LastNight nights;
    private final List<String> labels;

    private Withdrawal(LastNight nights, List<String> labels) {
        this.nights = nights;
        this.labels = labels;
    }

    /**
     * Finds the delivered runs of a night.
     *
     * @param path the directory of the night, or of one of its runs
     * @throws InvalidInputException if there are none
     */
    public static Withdrawal of(org.apache.hadoop.conf.Configuration hadoop, String path) throws IOException {
        HadoopDirectory given =
                HadoopDirectory.of(hadoop, HadoopDirectory.of(hadoop, path).path());
        Optional<Path> linked = LastGoodLink.target(given);
        if (linked.isPresent()) {
            throw invalid(
                    path,
                    "a night by its date, so that repeating the command does no harm; this name stands for "
                            + linked.get());
        }
        boolean isRun =
                given.exists() && RunDirectory.exists(hadoop, given.parent().path(), given.name());
        Directory night = isRun ? given.parent() : given;
        Matcher name = NIGHT.matcher(night.name());
        Optional<LocalDate> date = name.matches() ? Nights.date(night.name(), name.group(1)) : Optional.empty();
        if (!given.exists() || date.isEmpty()) {
            throw invalid(path, "the directory NAME-DATE of a night, or one of its runs");
        }
        LastNight nights = new LastNight(hadoop, night.parent().path(), name.group(1), date.get());
        List<String> labels = new ArrayList<>();
        for (Directory run : isRun ? List.of(given) : night.subdirectories()) {
            if (nights.held(run.name()).isWithdrawn()
                    || (nights.link(run.name()).exists()
                            && nights.delivered(date.get(), run.name()).isPresent())) {
                labels.add(run.name());
            }
        }
        if (labels.isEmpty()) {
            throw invalid(path, "a night that has delivered a retrained model");
        }
        return new Withdrawal(nights, labels);
    }

    private static InvalidInputException invalid(String path, String expected) {
        return InvalidInputException.of("Invalid night: " + path + " (expected " + expected + ")");
    }

    /** Withdraws the runs, and returns whether MLflow's registry, if the environment names one, has followed. */
    public boolean run(PrintStream console) throws IOException {
        boolean isComplete = true;
        try (WriterLock lock = WriterLock.take(
                nights.hadoop(), nights.output(), nights.batch(), RunIds.ofNight(nights.batch(), nights.tonight()))) {
            for (String label : labels) {
                HeldRun run = nights.held(label);
                run.withdraw();
                Optional<RunDirectory> back = nights.publish(label, console);
                run.refuseWithdrawn();
                console.println("Withdrawn: " + run.run().path());
                if (back.isPresent() && nights.dateOf(back.get()).isAfter(nights.tonight())) {
                    console.println(
                            Notice.warning("Later nights may have continued the withdrawn model; withdraw them too,"
                                    + " or let the next one start cold with --set start.from=null"));
                }
                isComplete &= Registration.withdraw(run.run(), back, label, console);
                ReportWriter.tryWrite(run.run().files());
            }
            rewriteViews();
        }
        return isComplete;
    }

    /** Rewrites the night's tables and pages, which have shown its runs as delivered. */
    private void rewriteViews() throws IOException {
        BatchDirectory night =
                BatchDirectory.open(nights.hadoop(), nights.output(), RunIds.ofNight(nights.batch(), nights.tonight()));
        if (BatchRun.isIn(night.files())) { // a killed night may have none
            night.restate(
                    labels,
                    GateVerdict.WITHDRAWN,
                    HeldRun.WITHDRAWN.strip(),
                    Optional.of(BatchDirectory.cells(nights.batch(), nights.tonight())));
            ReportWriter.tryWrite(night.files());
            NightsWriter.tryWritePage(nights.hadoop(), nights.output(), nights.batch());
        }
    }
}
