package org.quorumsgd.model.features;

/** The numbers of a row before they are rounded to floats. A column that is no array has the element 0. */
@FunctionalInterface
public interface ExactNumbers {
    /** Returns a number, or NaN if it is missing. */
    double number(int column, int element);

    /** Returns the {@link Code#key} of a finite number. Rows that have 64-bit integers override it. */
    default long key(int column, int element) {
        return Code.key(number(column, element));
    }
}
