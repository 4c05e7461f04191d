package org.quorumsgd.vector;

/** Some coordinates of a vector, to be read: coordinate j is {@code values[offset + j]}. */
@SuppressWarnings("ArrayRecordComponent") // no one compares windows
public record Window(float[] values, int offset) {
    /** On all coordinates. */
    public static Window of(float[] values) {
        return new Window(values, 0);
    }

    float at(int j) {
        return values[offset + j];
    }

    /** A vector that shows a few coordinates at a time for less than it takes to give all. */
    public interface Source {
        /** On the coordinates from begin to end, that one not included; it holds until the next is asked for. */
        Window window(int begin, int end);
    }
}
