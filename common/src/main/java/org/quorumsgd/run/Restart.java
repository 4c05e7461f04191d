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
        String cost = lostRounds == 0 && lostSeconds == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        ", which costs %d %s and %.0f s of work",
                        lostRounds,
                        lostRounds == 1 ? "round" : "rounds",
                        lostSeconds);
        return "Restart " + number + " returns to "
                + (afterRound == 0 ? "the beginning" : "the checkpoint after round " + afterRound) + cost + ". "
                + cause;
    }
}
