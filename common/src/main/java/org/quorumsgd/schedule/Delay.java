package org.quorumsgd.schedule;

/**
 * Says how many of a round's steps follow the sending of an agent's position: {@code exchange.delay}. The last round has none, so that the
 * delivered model has all steps.
 *
 * @param share of a round's steps, rounded down
 * @param steps the local steps of the whole run
 */
public record Delay(double share, long steps) {
    public static final Delay NONE = new Delay(0, 0);

    /** Returns the delay of a round of so many local steps that begins at a step. */
    public int of(long step, int localSteps) {
        return step + localSteps < steps ? (int) (share * localSteps) : 0;
    }
}
