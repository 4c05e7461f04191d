package org.quorumsgd.report;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.run.DeliveredModel;

/** How a user goes on with a run that has ended early. The console, the tab and the report say the same. */
public final class WayOn {
    private WayOn() {}

    /** Returns it for the run in a directory. A final training goes on with the run that it belongs to. */
    public static Optional<String> of(String status, Directory directory) throws IOException {
        boolean isInner = List.of(DeliveredModel.TUNING, DeliveredModel.FINAL).contains(directory.name())
                && directory.parent().has(RunFiles.MANIFEST);
        Directory outer = isInner ? directory.parent() : directory;
        return of(status, outer.name(), outer.isInBatch());
    }

    /** Returns a sentence, or nothing if the status calls for none. */
    public static Optional<String> of(String status, String runId, boolean isInBatch) {
        return switch (status) {
            case "interrupted" ->
                Optional.of(
                        isInBatch
                                ? "It waits in its checkpoint until its batch continues it, or is resumed."
                                : "To continue from its checkpoint, repeat the command with --run-id "
                                        + ShellText.quoted(runId)
                                        + " --resume. In a fit, pass that id in the parameter resume.");
            case "diverged" ->
                Optional.of("If the data are right, lower the learning rate or coupling.gain, and train again.");
            default -> Optional.empty();
        };
    }
}
