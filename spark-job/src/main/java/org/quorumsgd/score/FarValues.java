package org.quorumsgd.score;

import org.quorumsgd.model.features.Column;

/** Tells a number that is far from all training values, as after a change of unit, from one that has only moved on. */
final class FarValues {
    /** A season that training has not seen lies within so many widths of the training range. */
    private static final double WIDTHS = 3;

    /** Whole numbers may count years, months or rows. */
    private static final double WIDTHS_OF_A_COUNTER = 10;

    /** A positive amount cannot get many widths below its range, so its ratio to the minimum counts too. */
    private static final double RATIO = 10;

    private static final int DAYS_OF_A_YEAR = 366;

    private FarValues() {}

    /** Returns false for a missing value, and for a number that was constant in training or has no saved range. */
    static boolean isFar(Column column, int element, float x) {
        if (element >= column.minimum().length || !Float.isFinite(x)) {
            return false;
        }
        double minimum = column.minimum()[element];
        double maximum = column.maximum()[element];
        if (!(minimum < maximum)) {
            return false;
        }
        boolean counts = isWhole(x) && isWhole(minimum) && isWhole(maximum);
        double reach = counts ? WIDTHS_OF_A_COUNTER * (maximum - minimum + 1) : WIDTHS * (maximum - minimum);
        // A day or a week of the year begins again at a small number.
        boolean restarts = counts && x > 0 && maximum <= DAYS_OF_A_YEAR;
        boolean isBelow = x < minimum - reach || (x >= 0 && x < minimum / RATIO);
        return x > maximum + reach || (isBelow && !restarts);
    }

    private static boolean isWhole(double x) {
        return x == Math.rint(x);
    }
}
