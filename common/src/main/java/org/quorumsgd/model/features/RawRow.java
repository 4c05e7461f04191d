package org.quorumsgd.model.features;

/** The values of a row, by the index of their column in a {@link Preprocessing}. Dates are numbers of days since 1970. */
public interface RawRow extends ExactNumbers {
    /** Returns the index of a category, {@link Column#UNSEEN}, or NaN if it is missing. */
    float category(int column);

    /** Returns a free text, which is empty if it is missing. */
    String text(int column);

    /** Returns the length of an array or a vector, which is 0 if it is missing. */
    int length(int column);

    /** Returns the index and the value of each finite entry that is not 0, of a sparse vector or of keys. A key's index is that of a {@link #category}. */
    float[] entries(int column);

    /** Returns the offset with all its digits. */
    double offset();

    /** Returns whether a number is stored as an integer, whose {@link #key} is exact. */
    boolean isInteger(int column);
}
