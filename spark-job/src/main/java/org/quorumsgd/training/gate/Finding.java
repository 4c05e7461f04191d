package org.quorumsgd.training.gate;

import java.util.List;
import java.util.Locale;
import org.quorumsgd.config.PlainLine;

/**
 * Something that looks like an accident. It either refuses the night or is a warning.
 *
 * @param lasting the changes that later nights may have too, if this one is delivered
 */
record Finding(boolean refuses, String text, List<Change> lasting) {
    static Finding refusal(String format, Object... values) {
        return warning(format, values).refusingIf(true);
    }

    static Finding warning(String format, Object... values) {
        return new Finding(false, PlainLine.of(String.format(Locale.ROOT, format, values)), List.of());
    }

    Finding refusingIf(boolean isSevere) {
        return new Finding(isSevere, text, lasting);
    }

    Finding lasting(Change change) {
        return new Finding(refuses, text, List.of(change));
    }
}
