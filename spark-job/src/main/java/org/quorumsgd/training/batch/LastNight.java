package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.Keys;
import org.quorumsgd.report.nights.Nights;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.LastGoodLink;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.RecordedRun;

/**
 * Finds the run that {@code start.from = last-night} stands for.
 *
 * @param output the directory of the batch's nights
 * @param batch the name that they have in common
 * @param setAside the labels of tonight's runs that count as not begun, although their directories are still there
 */
public record LastNight(
        org.apache.hadoop.conf.Configuration hadoop,
        String output,
        String batch,
        LocalDate tonight,
        Set<String> setAside) {
    public LastNight(org.apache.hadoop.conf.Configuration hadoop, String output, String batch, LocalDate tonight) {
        this(hadoop, output, batch, tonight, Set.of());
    }

    /** Returns the day after the newest night in the output directory whose date has come, or tonight if that is later. */
    public LocalDate next() throws IOException {
        return nightsBefore(LocalDate.MAX).stream()
                .filter(night -> !isAhead(night, Instant.now()))
                .findFirst()
                .map(newest -> newest.plusDays(1))
                .filter(tonight::isBefore)
                .orElse(tonight);
    }

    LastNight withSetAside(Set<String> labels) {
        return new LastNight(hadoop, output, batch, tonight, labels);
    }

    /** Returns the newest earlier run with this label that has delivered its model. A run that has begun keeps its start. */
    public Optional<String> of(String label) throws IOException {
        if (hasBegun(label)) {
            return RecordedRun.of(RunDirectory.open(hadoop, directory(tonight), label))
                    .configuration()
                    .value(Keys.START_FROM);
        }
        return deliveredBefore(tonight, label).map(run -> run.files().path());
    }

    /** Returns the newest run with this label that was delivered before a date. */
    Optional<RunDirectory> deliveredBefore(LocalDate date, String label) throws IOException {
        for (LocalDate night : nightsBefore(date)) {
            Optional<RunDirectory> run = delivered(night, label);
            if (run.isPresent() && !isMisdated(night, label)) {
                return run;
            }
        }
        return Optional.empty();
    }

    Optional<RunDirectory> delivered(LocalDate night, String label) throws IOException {
        return RunDirectory.exists(hadoop, directory(night), label)
                        && RecordedRun.of(RunDirectory.open(hadoop, directory(night), label))
                                .isComplete()
                ? Optional.of(RunDirectory.open(hadoop, directory(night), label))
                : Optional.empty();
    }

    /** Returns whether a date is later than the day after an instant, which time zones and schedules may explain. */
    static boolean isAhead(LocalDate night, Instant now) {
        return night.isAfter(LocalDate.ofInstant(now, ZoneOffset.UTC).plusDays(1));
    }

    /** Returns whether tonight's run was delivered ahead of its date, which has now come. */
    boolean isPremature(String label) throws IOException {
        Optional<RunDirectory> run = delivered(tonight, label);
        return run.isPresent() && isAhead(tonight, run.get().manifest().start()) && !isAhead(tonight, Instant.now());
    }

    /** Returns whether tonight's run has begun from a model that was withdrawn since, and is not yet delivered. */
    boolean continuesWithdrawn(String label) throws IOException {
        Optional<String> start = hasBegun(label) && delivered(tonight, label).isEmpty() ? of(label) : Optional.empty();
        return start.isPresent() && HeldRun.isWithdrawn(HadoopDirectory.of(hadoop, start.get()));
    }

    /** Returns whether a night was delivered ahead of its date, and one with an earlier date was delivered after it. */
    private boolean isMisdated(LocalDate night, String label) throws IOException {
        Optional<RunDirectory> run = delivered(night, label);
        if (run.isEmpty() || !isAhead(night, run.get().manifest().start())) {
            return false;
        }
        Instant start = run.get().manifest().start();
        for (LocalDate earlier : nightsBefore(night)) {
            Optional<RunDirectory> other = delivered(earlier, label);
            if (other.isPresent() && other.get().manifest().start().isAfter(start)) {
                return true;
            }
        }
        return false;
    }

    LocalDate dateOf(RunDirectory run) {
        return Nights.date(run.path().getParent().getName(), RunIds.safe(batch)).orElseThrow();
    }

    /** Points a label's name at its newest delivered run, and returns that. */
    Optional<RunDirectory> publish(String label, PrintStream console) throws IOException {
        Optional<RunDirectory> newest = deliveredBefore(LocalDate.MAX, label);
        LastGoodLink link = link(label);
        if (newest.isPresent()) {
            link.pointTo(newest.get().path());
            console.println("Last good model: " + link.directory() + ", from "
                    + newest.get().path().getParent().getName());
        } else {
            Optional<Path> target = LastGoodLink.target(link.directory());
            if (target.isPresent()
                    && HeldRun.of(hadoop, target.get().getParent().toString(), label)
                            .isHeld()) {
                link.remove();
            }
            console.println("There is no last good model, because no night has delivered the run " + label);
        }
        return newest;
    }

    private List<LocalDate> nightsBefore(LocalDate date) throws IOException {
        HadoopDirectory nights = HadoopDirectory.of(hadoop, output);
        if (!nights.exists()) {
            return List.of();
        }
        return nights.subdirectories().stream()
                .flatMap(night -> Nights.date(night.name(), RunIds.safe(batch)).stream())
                .filter(date::isAfter)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    boolean hasBegun(String label) throws IOException {
        return !setAside.contains(label) && RunDirectory.exists(hadoop, directory(tonight), label);
    }

    LastGoodLink link(String label) throws IOException {
        return LastGoodLink.of(hadoop, output, batch, label);
    }

    HeldRun held(String label) {
        return HeldRun.of(hadoop, directory(tonight), label);
    }

    private String directory(LocalDate night) {
        return new Path(output, RunIds.ofNight(batch, night)).toString();
    }
}
