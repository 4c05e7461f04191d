package org.quorumsgd.training.gate;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Summary;

/** The checks that need only the runs' summaries, and so apply to every kind of model. */
final class SummaryChecks {
    private SummaryChecks() {}

    static Optional<Finding> notFinite(Summary tonight) {
        return Stream.<@Nullable Double>of(tonight.testLoss(), tonight.validationLoss())
                        .anyMatch(loss -> loss != null && !Double.isFinite(loss))
                ? Optional.of(Finding.refusal("the held-out loss is not finite"))
                : Optional.empty();
    }

    /** Compares the error or else the loss. The nights have different rows, so only a gross change counts. */
    static Optional<Finding> muchWorse(Summary tonight, Summary last) {
        double error = either(tonight.testError(), tonight.validationError());
        double lastError = either(last.testError(), last.validationError());
        double loss = either(tonight.testLoss(), tonight.validationLoss());
        double lastLoss = either(last.testLoss(), last.validationLoss());
        if (error > 1.5 * lastError && error > lastError + 0.1) {
            return Optional.of(Finding.refusal("the held-out error rose from %.3g to %.3g", lastError, error));
        }
        return Double.isNaN(error) && lastLoss > 0 && loss > 3 * lastLoss
                ? Optional.of(Finding.refusal("the held-out loss rose from %.3g to %.3g", lastLoss, loss))
                : Optional.empty();
    }

    private static double either(@Nullable Double test, @Nullable Double validation) {
        return test != null ? test : Objects.requireNonNullElse(validation, Double.NaN);
    }
}
