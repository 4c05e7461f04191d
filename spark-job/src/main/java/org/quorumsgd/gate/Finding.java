package org.quorumsgd.gate;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorumsgd.config.PlainLine;

/**
 * Something that looks like an accident.
 *
 * @param check the name by which the next night recognises it
 * @param size grows with the accident, and is comparable between nights
 */
record Finding(String check, Severity severity, String text, double size) {
    /** An accepted change may vary by this factor, as it does between weekdays. */
    private static final double ACCEPTED_FACTOR = 3;

    /** What later nights know of a finding. */
    record Failure(String check, double size) {}

    enum Severity {
        REFUSAL,
        /** It lasts for many nights, so it is only a warning if the last good night had it at a similar size. */
        REFUSAL_IF_NEW,
        WARNING
    }

    static Finding refusal(String check, String format, Object... values) {
        return new Finding(check, Severity.REFUSAL, PlainLine.of(String.format(Locale.ROOT, format, values)), 1);
    }

    Finding as(Severity other) {
        return new Finding(check, other, text, size);
    }

    Finding sized(double other) {
        return new Finding(check, severity, text, other);
    }

    /** @param accepted the checks that the last good night failed */
    boolean refuses(List<Failure> accepted) {
        return severity == Severity.REFUSAL
                || (severity == Severity.REFUSAL_IF_NEW && excuse(accepted).isEmpty());
    }

    /** An excused finding keeps the size that was accepted, so that the excuse cannot grow from night to night. */
    Failure remembered(List<Failure> accepted) {
        return excuse(accepted).orElse(new Failure(check, size));
    }

    private Optional<Failure> excuse(List<Failure> accepted) {
        return accepted.stream()
                .filter(earlier -> earlier.check().equals(check) && size <= ACCEPTED_FACTOR * earlier.size())
                .findFirst();
    }
}
