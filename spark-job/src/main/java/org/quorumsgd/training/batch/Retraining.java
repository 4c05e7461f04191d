package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.report.ShellText;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.gate.Gate;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.session.RunLauncher;

/** The runs of a night that replace a model: each must pass the {@link Gate}, and the newest that has is the last good one. */
public final class Retraining {
    /** The option that delivers a model although the gate objects. */
    public static final String ACCEPT = "--accept-change";

    /** What follows when the gate objects. */
    public enum OnChange {
        REFUSE,
        ACCEPT
    }

    private final LastNight nights;
    private final List<String> labels;
    private final OnChange onChange;

    private Retraining(LastNight nights, List<String> labels, OnChange onChange) {
        this.nights = nights;
        this.labels = labels;
        this.onChange = onChange;
    }

    /** Finds the runs that start from last night, or have done so before and start cold tonight. A batch of experiments has none. */
    public static Optional<Retraining> of(Batch batch, LastNight nights, OnChange onChange) throws IOException {
        List<String> labels = new ArrayList<>();
        for (Batch.Run run : batch.runs()) {
            if (run.configuration().startsFromLastNight()
                    || nights.link(run.label()).exists()
                    || nights.held(run.label()).isHeld()) {
                labels.add(run.label());
            }
        }
        return labels.isEmpty() ? Optional.empty() : Optional.of(new Retraining(nights, labels, onChange));
    }

    /** Lets a repeated night train anew what it could not deliver, because the data may have been corrected. */
    public void setAsideUndelivered(PrintStream console) throws IOException {
        for (String label : labels) {
            if (startsAgain(label)) {
                HeldRun run = nights.held(label);
                if (nights.isPremature(label)) {
                    run.hold();
                    nights.publish(label, console);
                }
                console.println(label + " starts again; its earlier files are now in " + run.setAside());
            }
        }
    }

    /** Returns the retraining as it would be after {@link #setAsideUndelivered}, and changes no file. */
    Retraining asIfSetAside() throws IOException {
        Set<String> again = new HashSet<>();
        for (String label : labels) {
            if (startsAgain(label)) {
                again.add(label);
            }
        }
        return new Retraining(nights.withSetAside(again), labels, onChange);
    }

    LastNight nights() {
        return nights;
    }

    private boolean startsAgain(String label) throws IOException {
        return nights.held(label).hasEndedUndelivered()
                || nights.isPremature(label)
                || nights.continuesWithdrawn(label);
    }

    /** Does a run of the batch, with the gate if it is one of these. A resumed final training reads the table anew, so it is checked again. */
    ExitCode launch(RunLauncher launcher, PlannedRun plan) throws IOException {
        HeldRun run = nights.held(plan.id());
        Configuration configuration = plan.experiment().configuration();
        if (labels.contains(plan.id())) {
            run.hold();
        }
        if (!run.isHeld()) {
            return launcher.launch(plan, Instant.now());
        }
        LastGoodNames names = new LastGoodNames(nights);
        Optional<RunDirectory> reference = names.reference(plan.id(), configuration, labels);
        List<String> notes = new ArrayList<>(doubtOfDate(plan.id()).stream().toList());
        newName(plan.id(), reference, names).ifPresent(notes::add);
        return launcher.launch(plan, Instant.now(), new GateApproval(launcher, plan, reference, onChange, notes));
    }

    /** Says with what a run is compared that has no last good model, in a batch whose other runs have one. */
    private Optional<String> newName(String label, Optional<RunDirectory> reference, LastGoodNames names)
            throws IOException {
        if (reference.isPresent()) {
            return reference
                    .map(run -> run.path().getName())
                    .filter(other -> !other.equals(label))
                    .map(other -> "The run " + label
                            + " is new, so the gate has compared it with the last good model of " + other);
        }
        for (String other : names.labels()) {
            if (nights.deliveredBefore(nights.tonight(), other).isPresent()) {
                return Optional.of(
                        "The run " + label + " is new, and the gate has no earlier model to compare it with");
            }
        }
        return Optional.empty();
    }

    private Optional<String> doubtOfDate(String label) throws IOException {
        if (LastNight.isAhead(nights.tonight(), Instant.now())) {
            return Optional.of("The date " + nights.tonight()
                    + " lies in the future. The next night that is delivered replaces this one, whatever its date");
        }
        Optional<RunDirectory> newest = nights.deliveredBefore(LocalDate.MAX, label);
        return newest.isPresent()
                        && nights.dateOf(newest.get()).isAfter(nights.tonight())
                        && !LastNight.isAhead(
                                nights.dateOf(newest.get()),
                                newest.get().manifest().start())
                ? Optional.of("This night does not become the last good one, because that of "
                        + nights.dateOf(newest.get())
                        + " is later. If that date was mistyped, run: bin/quorum withdraw "
                        + ShellText.quoted(newest.get().path().getParent().toString()))
                : Optional.empty();
    }

    /** Returns whether one of these runs has diverged. In an experiment that is a result, but here it leaves the night without a model. */
    boolean hasDiverged(BatchResult result) throws IOException {
        return result.is(RunStatus.DIVERGED)
                && nights.held(result.run().label()).isHeld();
    }

    /** Points each name at its newest delivered run, which also makes up for a night that was killed before it did so. Returns the runs by alias. */
    public Map<String, RunDirectory> publish(PrintStream console) throws IOException {
        Map<String, RunDirectory> published = new LinkedHashMap<>();
        for (String label : labels) {
            nights.publish(label, console).ifPresent(run -> published.put(alias(label), run));
        }
        return published;
    }

    /** Returns whether a run has yet to begin tonight and has a last good night, so that invalid data are an accident and not a wrong setup. */
    public boolean isDueToReplace(String label) throws IOException {
        return labels.contains(label)
                && !nights.hasBegun(label)
                && nights.deliveredBefore(nights.tonight(), label).isPresent();
    }

    /** Returns a warning if other runs have joined the only one that earlier nights delivered, which changes its alias. */
    Optional<String> aliasChange() throws IOException {
        List<String> delivered = new ArrayList<>();
        for (String label : labels) {
            nights.deliveredBefore(nights.tonight(), label).ifPresent(run -> delivered.add(label));
        }
        return labels.size() > 1 && delivered.size() == 1
                ? Optional.of(
                        "MLflow's alias last-good is not updated, because the batch now retrains several runs; use "
                                + alias(delivered.get(0)))
                : Optional.empty();
    }

    private String alias(String label) {
        return labels.size() == 1 ? Registration.ALIAS : Registration.aliasAmongSeveral(label);
    }
}
