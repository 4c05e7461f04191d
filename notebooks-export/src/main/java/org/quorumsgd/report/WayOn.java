package org.quorumsgd.report;

import java.util.Optional;

/** How a user goes on with a run that has ended early. The console, the tab and the report say the same. */
public final class WayOn {
    private WayOn() {}

    /** Returns a sentence, or nothing if the status calls for none. */
    public static Optional<String> of(String status, String runId, boolean isInBatch) {
        return switch (status) {
            case "interrupted" ->
                Optional.of(
                        isInBatch
                                ? "It continues from its checkpoint when its batch is resumed."
                                : "To continue from its checkpoint, repeat the command with --run-id "
                                        + ShellText.quoted(runId) + " --resume. A fit takes that id as resume.");
            case "diverged" ->
                Optional.of("If the data are right, lower the learning rate or coupling.gain, and train again.");
            default -> Optional.empty();
        };
    }
}
