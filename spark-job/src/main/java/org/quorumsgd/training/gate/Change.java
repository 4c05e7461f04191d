package org.quorumsgd.training.gate;

/**
 * A difference between two profiles.
 *
 * @param column its name; empty for repeated rows
 * @param size in the unit of its kind
 * @param isBeyondChance whether two samples of one table would hardly differ so much
 */
record Change(String column, Kind kind, double size, boolean isBeyondChance, String text) {
    /**
     * Each kind has the size above which a change is notable, and that above which it is gross. Most changes must be
     * gross to refuse a night. In the rows that both nights have, most notable changes of a label refuse it too.
     */
    enum Kind {
        /** The growth in the share of the rows that repeat another one. */
        REPEATS(0.01, 0.1),
        /** The growth in the share of the rows without a value. */
        MISSING(0.1, 0.5),
        /** 1 if only one value is left. */
        CONSTANT(0.5, 0.5),
        /** The share of the rows whose values have vanished. */
        LOST(0, 0.01),
        /** The largest change in the share of one category, or of all rare and unknown ones. */
        MIX(0.1, 0.5),
        /** The distance of the means, in standard deviations. */
        SHIFT(0.25, Double.POSITIVE_INFINITY),
        /** The factor by which the absolute values, or the share of a class, have grown. */
        RISE(1.5, 8),
        /** The factor by which they have shrunk. */
        FALL(1.5, 8);

        private final double notable;
        private final double gross;

        Kind(double notable, double gross) {
            this.notable = notable;
            this.gross = gross;
        }
    }

    /** Returns whether it is both certain and large enough to report. */
    boolean isNotable() {
        return isBeyondChance && size > kind.notable;
    }

    boolean isGross() {
        return size > kind.gross;
    }

    /** Returns whether this gross change makes a later one usual. It may vary while it lasts, as it does between weekdays. */
    boolean excuses(Change later) {
        return isLike(later) && isGross() && 3 * size >= later.size;
    }

    boolean isLike(Change other) {
        return column.equals(other.column) && kind == other.kind;
    }
}
