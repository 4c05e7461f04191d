package org.quorumsgd.report;

import java.util.Arrays;

/** Points that are joined by straight lines. The values of x rise. */
@SuppressWarnings("ArrayRecordComponent") // nobody compares or changes them
record Polyline(double[] x, double[] y) {
    /** A value that was converted to epochs and back may miss its round by this share. */
    private static final double ROUNDING = 1e-9;

    boolean isEmpty() {
        return x.length == 0;
    }

    /** Returns the last x, or 0 if there is none. */
    double end() {
        return isEmpty() ? 0 : x[x.length - 1];
    }

    /** Returns NaN outside the points. */
    double at(double place) {
        int found = Arrays.binarySearch(x, place * (1 - ROUNDING));
        int next = found < 0 ? -found - 1 : found;
        if (next < x.length && x[next] <= place * (1 + ROUNDING)) {
            return y[next];
        }
        return next == 0 || next == x.length
                ? Double.NaN
                : y[next - 1] + (y[next] - y[next - 1]) * (place - x[next - 1]) / (x[next] - x[next - 1]);
    }

    /** Does the same for a clock, which is proportional to x outside the points. Returns NaN if there are none. */
    double clockAt(double place) {
        double inside = at(place);
        if (!Double.isNaN(inside) || isEmpty()) {
            return inside;
        }
        int nearest = place < x[0] ? 0 : x.length - 1;
        return y[nearest] * place / x[nearest];
    }

    /** Swaps the axes of a clock. */
    Polyline inverse() {
        return new Polyline(y, x);
    }
}
