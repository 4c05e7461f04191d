package org.quorumsgd.run;

import java.util.Locale;

/**
 * A run's return to a checkpoint by itself.
 *
 * @param cause one line
 * @param lostRounds completed rounds that had to be repeated
 * @param lostSeconds of training since that checkpoint
 */
public record Restart(int afterRound, String cause, int lostRounds, double lostSeconds) {
    /** Returns it as a warning. */
    public String sentence(long number) {
        return String.format(
                Locale.ROOT,
                "Restart %d returns to %s, which costs %d %s and %.0f s of work. %s",
                number,
                afterRound == 0 ? "the beginning" : "the checkpoint after round " + afterRound,
                lostRounds,
                lostRounds == 1 ? "round" : "rounds",
                lostSeconds,
                cause);
    }
}
