package org.quorumsgd.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.run.NightlyFiles;

/**
 * What became of a retrained model on its way to delivery.
 *
 * @param kind {@code pending}, {@code passed}, {@code accepted}, {@code refused} or {@code withdrawn}
 */
public record GateVerdict(String kind, String text) {
    /** The status of a run that was withdrawn after its delivery. */
    public static final String WITHDRAWN = "withdrawn";

    /** Begins the reason of a retraining whose data could not be trained on. */
    public static final String NOT_TRAINED = "Not trained: ";

    /** Marks a refusal that is not the data's fault. conf/k8s/cronjob.yaml knows these words, and retries. */
    public static final String BROKEN = "the gate itself has failed";

    private static final String PENDING = "pending";

    /** Returns nothing for a run that need not pass the gate. */
    public static Optional<GateVerdict> of(Directory run) throws IOException {
        if (run.has(NightlyFiles.REFUSED)) {
            String reason = new String(run.read(NightlyFiles.REFUSED), StandardCharsets.UTF_8).strip();
            return Optional.of(new GateVerdict(NightlyFiles.isWithdrawal(reason) ? WITHDRAWN : "refused", reason));
        }
        if (run.parent().has(NightlyFiles.held(run.name()))) {
            return Optional.of(new GateVerdict(PENDING, "The gate has not checked the model."));
        }
        if (!run.has("gate.json")) {
            return Optional.empty();
        }
        if (run.has("final/summary.json") && !run.has("final/delivered")) {
            return Optional.of(new GateVerdict(PENDING, "The gate has not checked the final model."));
        }
        List<String> accepted = WarningsFile.read(run).stream()
                .filter(warning -> warning.startsWith("Accepted by "))
                .toList();
        return Optional.of(
                accepted.isEmpty()
                        ? new GateVerdict("passed", "The gate has found no reason to refuse the model.")
                        : new GateVerdict("accepted", String.join("; ", accepted)));
    }

    public boolean isPending() {
        return kind.equals(PENDING);
    }

    public boolean isWithdrawn() {
        return kind.equals(WITHDRAWN);
    }
}
