package org.quorumsgd.quorum;

import org.quorumsgd.vector.Vector;

/**
 * The running mean y' = y + min(1/2, c / (t + c)) (x - y) of t values, which lags by 1 / (c + 1) of the run so far, however long that is (Shamir
 * &amp; Zhang 2013). It has single precision: differences below half a unit in the last place of y times t / c no longer count.
 *
 * @param order c, at least 1
 */
public record PolynomialAveraging(int order) implements Averaging {
    /** All values count equally (Polyak &amp; Juditsky 1992; Boffi &amp; Slotine 2020, Lemma 5.5). */
    public static final Averaging POLYAK = new PolynomialAveraging(1);

    /** It spans enough rare events to settle their rate, and little of the progress. */
    public static final Averaging RECENT = new PolynomialAveraging(10);

    /** For a filter that settles rare events itself. A longer average of its parameters, which wander quickly, would distort their rate. */
    public static final Averaging LATEST = new PolynomialAveraging(20);

    @Override
    public Vector next(Vector average, Vector value, long averaged) {
        Vector next = average.copy();
        next.moveTowards(value, (float) Math.min(0.5, (double) order / (averaged + order)));
        return next;
    }
}
