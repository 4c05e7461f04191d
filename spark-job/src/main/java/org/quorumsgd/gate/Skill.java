package org.quorumsgd.gate;

import org.apache.commons.math3.util.FastMath;

/** The correlation of predictions and labels. Unlike a loss, it stays the same when a holiday or a trend moves all labels. */
record Skill(long rows, double correlation) {
    /** Returns whether less than a share of an earlier skill is left, by more than some standard errors of Fisher's z. */
    boolean isBelow(Skill earlier, double share, double standardErrors) {
        return Math.min(rows, earlier.rows) >= LabelRows.FEWEST
                && earlier.z() > standardErrors / Math.sqrt(earlier.rows - 3.0)
                && correlation < share * earlier.correlation
                && earlier.z() - z() > standardErrors * Math.sqrt(1.0 / (rows - 3) + 1.0 / (earlier.rows - 3));
    }

    boolean isInverted() {
        return z() < -3 / Math.sqrt(rows - 3.0);
    }

    /** A few rows of two classes are easily all right by chance, so a perfect correlation is not infinitely certain. */
    private double z() {
        return FastMath.atanh(Math.max(-0.9, Math.min(0.9, correlation)));
    }
}
