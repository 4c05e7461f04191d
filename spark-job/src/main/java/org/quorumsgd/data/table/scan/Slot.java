package org.quorumsgd.data.table.scan;

import java.io.Serializable;

/** One value of a row: a feature column, and which element of it if it is an array. */
public record Slot(int feature, int element) implements Serializable {
    /** Returns a number that identifies it. */
    long id() {
        return (long) feature << Integer.SIZE | element;
    }
}
