package org.quorumsgd.training.batch;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.report.GateVerdict;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.delivery.FinalCheck;
import org.quorumsgd.training.delivery.Objections;
import org.quorumsgd.training.gate.Gate;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.session.RunLauncher;
import org.slf4j.LoggerFactory;

/**
 * Lets a retrained run go on if the {@link Gate} has passed it, and delivers the model of its final training if the {@link FinalCheck} has.
 *
 * @param lastGood the run that it is compared with
 * @param notes further warnings that it gets when it has passed the gate
 */
record GateApproval(
        RunLauncher launcher,
        PlannedRun plan,
        Optional<RunDirectory> lastGood,
        Retraining.OnChange onChange,
        List<String> notes)
        implements RunLauncher.Approval {

    @FunctionalInterface
    private interface Check {
        Objections run() throws IOException;
    }

    @Override
    public boolean isGiven() throws IOException {
        Optional<List<String>> warnings = warningsUnlessRefused(
                () -> Gate.check(launcher.session(), plan, lastGood), "Since the last good night: ");
        if (warnings.isPresent()) {
            launcher.ended()
                    .release(
                            plan,
                            Stream.concat(warnings.get().stream(), notes.stream())
                                    .toList());
        }
        return warnings.isPresent();
    }

    @Override
    public boolean isGivenToFinalModel() throws IOException {
        Optional<List<String>> warnings = warningsUnlessRefused(
                () -> FinalCheck.of(launcher.session(), plan, lastGood), "After the final training: ");
        if (warnings.isPresent()) {
            launcher.ended().warn(plan, warnings.get());
        }
        return warnings.isPresent();
    }

    /** Returns nothing if it has refused the run. */
    private Optional<List<String>> warningsUnlessRefused(Check check, String beginning) throws IOException {
        launcher.context().setJobDescription("quorum · comparing " + plan.id() + " with the last good night");
        Objections found;
        String remedy =
                "Correct the data and repeat the command, or add " + Retraining.ACCEPT + " if the change is real.";
        try {
            found = check.run();
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            LoggerFactory.getLogger(GateApproval.class).error("The gate failed for {}", plan.id(), e);
            String cause = Secrets.masked(e.toString().lines().findFirst().orElse(""));
            found = Objections.of(
                    GateVerdict.BROKEN + ", which says nothing about the data or the model (" + cause + ")", true);
            remedy = "Repeat the command, or add " + Retraining.ACCEPT + " to deliver the model unchecked.";
        }
        if (!found.reasons().isEmpty() && onChange == Retraining.OnChange.REFUSE) {
            new HeldRun(plan.existingDirectory()).hold(); // so that a repeated night trains it anew
            String also = found.warnings().isEmpty() ? "" : "Also, " + String.join("; ", found.warnings()) + ". ";
            launcher.ended()
                    .refuse(plan, "Not delivered: " + String.join("; ", found.reasons()) + ". " + also + remedy);
            return Optional.empty();
        }
        return Optional.of(Stream.concat(
                        found.reasons().stream().map(reason -> "Accepted by " + Retraining.ACCEPT + ": " + reason),
                        found.warnings().stream().map(warning -> beginning + warning))
                .toList());
    }
}
