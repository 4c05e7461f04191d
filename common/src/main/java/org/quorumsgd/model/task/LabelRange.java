package org.quorumsgd.model.task;

/** The labels that a loss is defined for. */
public enum LabelRange {
    ANY("", "numbers"),
    COUNTS("below 0", "counts"),
    NOT_NEGATIVE("below 0", "numbers of at least 0"),
    POSITIVE("0 or less", "numbers above 0"),
    PROBABILITY("below 0 or above 1", "numbers from 0 to 1");

    private final String outside;
    private final String expected;

    LabelRange(String outside, String expected) {
        this.outside = outside;
        this.expected = expected;
    }

    public boolean contains(double label) {
        return switch (this) {
            case ANY -> true;
            case COUNTS, NOT_NEGATIVE -> label >= 0;
            case POSITIVE -> label > 0;
            case PROBABILITY -> label >= 0 && label <= 1;
        };
    }

    /** Describes the labels outside of the range, for a message. */
    public String outside() {
        return outside;
    }

    /** Describes the labels inside of it. */
    public String expected() {
        return expected;
    }
}
