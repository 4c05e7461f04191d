package org.quorumsgd.model.features;

import java.time.LocalDate;

/** A number that is derived from a date, which is given as days since 1970-01-01 in the proleptic Gregorian calendar. */
public enum CalendarPart {
    /** The number itself, which need not be a date. */
    NONE,
    /** From 1 to 12. */
    MONTH,
    /** From 1 to 31. */
    DAY_OF_MONTH,
    /** From 0 for Monday to 6 for Sunday. */
    WEEKDAY,
    /** From 0 to 24, with the minutes as a fraction. */
    HOUR,
    /** The days since the last 1 March, from 0 to 365, so that a leap day moves no other. */
    DAY_OF_YEAR;

    /** Dates further from 1970 than this many days, about 10,000 years, have no parts. */
    public static final float FURTHEST_DAYS = 3.6e6f;

    /** Returns this part of a date, or NaN if the date is missing. */
    public float of(float days) {
        if (this == NONE) {
            return days;
        }
        if (!(Math.abs(days) < FURTHEST_DAYS)) {
            return Float.NaN;
        }
        long day = (long) Math.floor(days);
        return switch (this) {
            case MONTH -> LocalDate.ofEpochDay(day).getMonthValue();
            case DAY_OF_MONTH -> LocalDate.ofEpochDay(day).getDayOfMonth();
            case WEEKDAY -> Math.floorMod(day + 3, 7);
            case DAY_OF_YEAR ->
                day
                        - LocalDate.of(LocalDate.ofEpochDay(day).minusMonths(2).getYear(), 3, 1)
                                .toEpochDay();
            default -> (days - day) * 24;
        };
    }

    /** Returns whether this part recurs in a period of so many days. If not, a model would take what happened once for a season. */
    public boolean recursWithin(double days) {
        return days
                >= switch (this) {
                    case NONE -> 0;
                    case DAY_OF_YEAR -> 548;
                    case MONTH -> 396;
                    case DAY_OF_MONTH -> 180;
                    case WEEKDAY -> 13;
                    case HOUR -> 1.5;
                };
    }
}
