package org.quorumsgd.gate;

import java.util.List;
import java.util.Locale;
import org.quorumsgd.config.PlainLine;

/**
 * Something that looks like an accident.
 *
 * @param check the name by which the next night recognises it
 */
record Finding(String check, Severity severity, String text) {
    enum Severity {
        REFUSAL,
        /** It lasts for many nights, so it is only a warning if the last good night had it too. */
        REFUSAL_IF_NEW,
        WARNING
    }

    static Finding refusal(String check, String format, Object... values) {
        return new Finding(check, Severity.REFUSAL, PlainLine.of(String.format(Locale.ROOT, format, values)));
    }

    Finding as(Severity other) {
        return new Finding(check, other, text);
    }

    /** @param accepted the checks that the last good night failed */
    boolean refuses(List<String> accepted) {
        return severity == Severity.REFUSAL || (severity == Severity.REFUSAL_IF_NEW && !accepted.contains(check));
    }
}
