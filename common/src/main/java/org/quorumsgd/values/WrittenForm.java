package org.quorumsgd.values;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The ways in which a text can stand for a value. If several fit all values of a column, the first one is preferred. */
public enum WrittenForm {
    INTEGER(ColumnType.NUMBER, "a whole number"),
    PLAIN_NUMBER(ColumnType.NUMBER, "a number"),
    DECIMAL_POINT(ColumnType.NUMBER, "a number"),
    DECIMAL_COMMA(ColumnType.NUMBER, "a number with a decimal comma, such as 1.234,5"),
    BOOLEAN(ColumnType.BOOLEAN, "true or false"),
    /** A date in the pattern of the option {@code dateFormat}. */
    DATE_FORMAT(ColumnType.DATE, "a date"),
    /** A time in the pattern of the option {@code timestampFormat}. */
    TIMESTAMP_FORMAT(ColumnType.TIMESTAMP, "a time"),
    ISO_DATE(ColumnType.DATE, "a date such as 2026-12-31", WrittenDates.YEAR_FIRST),
    YEAR_FIRST(ColumnType.TIMESTAMP, "a date such as 2026-12-31", WrittenDates.YEAR_FIRST),
    YEAR_MONTH(ColumnType.TIMESTAMP, "a month such as 2026-12", WrittenDates.YEAR_MONTH),
    DAY_FIRST(ColumnType.TIMESTAMP, "a date such as 31/12/2026", WrittenDates.DAY_FIRST),
    MONTH_FIRST(ColumnType.TIMESTAMP, "a date such as 12/31/2026", WrittenDates.MONTH_FIRST),
    MONTH_NAME(
            ColumnType.TIMESTAMP, "a date such as 31 Dec 2026", WrittenDates.DAY_AND_NAME, WrittenDates.NAME_AND_DAY),
    /** A time such as 18:00, which becomes the part of the day that has passed, 0.75. */
    TIME_OF_DAY(ColumnType.NUMBER, "a time of day such as 14:30", WrittenDates.TIME_OF_DAY),
    /** The column is text, or its source has types. */
    NONE(ColumnType.TEXT, "text");

    public final ColumnType type;
    public final String expected;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Pattern> patterns;

    WrittenForm(ColumnType type, String expected, Pattern... patterns) {
        this.type = type;
        this.expected = expected;
        this.patterns = List.of(patterns);
    }

    /** Whether the text has this form; {@code pattern} is that of the two forms that an option gives. */
    public boolean fits(String text, String pattern) {
        return switch (this) {
            case INTEGER -> WrittenNumbers.isInteger(text);
            case PLAIN_NUMBER, DECIMAL_POINT, DECIMAL_COMMA -> number(text) != null;
            case BOOLEAN -> text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false");
            case DATE_FORMAT, TIMESTAMP_FORMAT -> !pattern.isEmpty() && time(text, pattern, ZoneOffset.UTC) != null;
            case ISO_DATE -> WrittenDates.ISO_DATE.matcher(text).matches();
            default -> match(text) != null;
        };
    }

    /** Returns the number that the text stands for, or null if it does not have this form. */
    public @Nullable Double number(String text) {
        return switch (this) {
            case PLAIN_NUMBER -> WrittenNumbers.plain(text);
            case DECIMAL_COMMA -> WrittenNumbers.withDecimalComma(text);
            case TIME_OF_DAY -> {
                Matcher time = match(text);
                yield time == null ? null : WrittenDates.partOfDay(time);
            }
            default -> WrittenNumbers.withDecimalPoint(text);
        };
    }

    /** Returns the time that the text stands for, or null if it does not have this form or there is no such day. */
    public @Nullable ZonedDateTime time(String text, String pattern, ZoneId zone) {
        if (this == DATE_FORMAT || this == TIMESTAMP_FORMAT) {
            return WrittenDates.time(text, pattern, zone);
        }
        Matcher date = match(text);
        return date == null ? null : WrittenDates.time(date, zone);
    }

    public boolean isDate() {
        return type == ColumnType.DATE || type == ColumnType.TIMESTAMP;
    }

    private @Nullable Matcher match(String text) {
        for (Pattern pattern : patterns) {
            Matcher matcher = pattern.matcher(text);
            if (matcher.matches()) {
                return matcher;
            }
        }
        return null;
    }
}
