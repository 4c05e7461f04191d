package org.quorumsgd.data.split;

import java.util.Locale;
import java.util.Optional;
import org.quorumsgd.run.SplitRule;

/** Compares the sizes of a split's parts with the shares that were asked for. */
final class SplitShares {
    private static final double RATIO = 4.0 / 3;

    /** In a small table, chance alone misses that ratio. */
    private static final double STANDARD_ERRORS = 4;

    private SplitShares() {}

    /** Returns a sentence if a part is far from its share. A part without a share may have been given by the table itself. */
    static Optional<String> warning(SplitRule rule, long training, long validation, long test) {
        long all = training + validation + test;
        long askedTest = rule.testFraction() > 0 ? Math.round(rule.testFraction() * all) : test;
        long askedValidation =
                rule.validationFraction() > 0 ? Math.round(rule.validationFraction() * (all - askedTest)) : validation;
        long askedTraining = all - askedTest - askedValidation;
        if (!isFar(training, askedTraining) && !isFar(validation, askedValidation) && !isFar(test, askedTest)) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                Locale.ROOT,
                "The split %s is far from its shares: it has %,d rows for training, %,d for validation and %,d for the test, instead of about %,d, %,d and %,d",
                rule.description(),
                training,
                validation,
                test,
                askedTraining,
                askedValidation,
                askedTest));
    }

    private static boolean isFar(long rows, long asked) {
        return Math.max(rows, asked) > RATIO * Math.min(rows, asked)
                && (rows == 0 || Math.abs(rows - asked) > STANDARD_ERRORS * Math.sqrt((double) asked));
    }
}
