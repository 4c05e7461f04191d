package org.quorumsgd.values;

import java.io.Serializable;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/**
 * How one column of a table is read.
 *
 * @param form how its values are written when they arrive as text
 * @param pattern the date format that the user has given, or an empty text
 * @param unit the currency, percent sign or unit that the numbers had in training, or an empty text
 * @param missing the texts that are missing values; columns of numbers and dates also accept the usual spellings
 * @param missingNumbers the codes such as -999 that are missing values in a column of numbers, however they are written
 * @param digits the length of codes such as 01234, to which numbers are padded; 0 for other columns
 * @param booleans how a column of text spells true and false, for when it arrives as a boolean column
 * @param trimmed whether a CSV file has left no text of the column empty or with white space around it, so that new texts are trimmed too
 */
public record ColumnReading(
        String name,
        ColumnType type,
        WrittenForm form,
        String pattern,
        String unit,
        List<String> missing,
        List<Double> missingNumbers,
        int digits,
        List<String> booleans,
        boolean trimmed)
        implements Serializable {
    private static final List<WrittenForm> UNAMBIGUOUS_DATES = List.of(WrittenForm.YEAR_FIRST, WrittenForm.MONTH_NAME);

    public ColumnReading {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(form, "form");
        Objects.requireNonNull(pattern, "pattern");
        Objects.requireNonNull(unit, "unit");
        missing = List.copyOf(missing);
        missingNumbers = List.copyOf(Objects.requireNonNullElse(missingNumbers, List.of())); // earlier files lack it
        booleans = List.copyOf(booleans);
    }

    /** Returns a reading without missing values or other particulars. */
    public static ColumnReading of(String name, ColumnType type, WrittenForm form) {
        return new ColumnReading(name, type, form, "", "", List.of(), List.of(), 0, List.of(), false);
    }

    /** Returns the values of those texts that are numbers. */
    public static List<Double> numbersAmong(List<String> texts) {
        return texts.stream()
                .filter(WrittenNumbers::isPlain)
                .map(Double::valueOf)
                .toList();
    }

    /** Returns the values that are missing in a source that stores numbers, which have no spelling. */
    public List<Double> storedMissingNumbers() {
        return numbersAmong(missing);
    }

    public ColumnReading withForm(WrittenForm other, String otherPattern) {
        return new ColumnReading(
                name, type, other, otherPattern, unit, missing, missingNumbers, digits, booleans, trimmed);
    }

    public ColumnReading withMissing(List<String> more) {
        List<String> added =
                more.stream().filter(text -> !missing.contains(text)).toList();
        List<String> texts = Stream.concat(missing.stream(), added.stream()).toList();
        List<Double> numbers = Stream.concat(missingNumbers.stream(), numbersAmong(added).stream())
                .toList();
        return new ColumnReading(name, type, form, pattern, unit, texts, numbers, digits, booleans, trimmed);
    }

    public ColumnReading withoutTrimming() {
        return new ColumnReading(name, type, form, pattern, unit, missing, missingNumbers, digits, booleans, false);
    }

    /** Returns the decimal separator that the column had in training. One of integers shows none, and has that of its table. */
    public WrittenForm decimalForm(boolean tableHasComma) {
        return form == WrittenForm.DECIMAL_COMMA || (form == WrittenForm.INTEGER && tableHasComma)
                ? WrittenForm.DECIMAL_COMMA
                : WrittenForm.DECIMAL_POINT;
    }

    /** Rows that have not been surveyed may have fractions and separators where the training rows had none. */
    public ColumnReading forUnseenRows(boolean tableHasComma) {
        return form == WrittenForm.INTEGER || form == WrittenForm.PLAIN_NUMBER
                ? withForm(decimalForm(tableHasComma), "")
                : this;
    }

    /**
     * Returns a Long or a Double, a Boolean, the days of a date or the microseconds of a time since 1970, a category, or null for a missing value.
     *
     * @param from the type of the value that was turned into this text
     * @param zone the time zone of times that name none
     * @throws InvalidInputException if the text is no value of this column
     */
    public @Nullable Object parse(@Nullable String text, ColumnType from, ZoneId zone) {
        if (text == null || isMissing(text)) {
            return null;
        }
        String written = text.strip();
        return switch (type) {
            case NUMBER -> unlessCode(form == WrittenForm.INTEGER ? (Number) integer(written) : number(written));
            case BOOLEAN -> truth(written);
            case DATE -> days(written, zone);
            case TIMESTAMP -> micros(written, zone);
            case TEXT, OTHER -> category(written, from);
        };
    }

    /** Returns whether a text is no value of this column's type. */
    public boolean isUnreadable(@Nullable String text, ZoneId zone) {
        try {
            (form == WrittenForm.INTEGER ? forUnseenRows(false) : this).parse(text, ColumnType.TEXT, zone);
            return false;
        } catch (InvalidInputException e) {
            return true;
        }
    }

    private @Nullable Number unlessCode(Number number) {
        return !missingNumbers.isEmpty() && missingNumbers.contains(number.doubleValue()) ? null : number;
    }

    private boolean isMissing(String text) {
        return missing.contains(text)
                || text.isBlank()
                || (!WrittenNumbers.isPlain(text) && MissingValues.isUsual(text));
    }

    private Long integer(String text) {
        if (WrittenForm.BOOLEAN.fits(text, "")) {
            return Boolean.parseBoolean(text) ? 1L : 0L;
        }
        String written = WrittenNumbers.isInteger(text) ? text : whole(text);
        try {
            return Long.valueOf(written);
        } catch (NumberFormatException e) {
            throw invalid(text);
        }
    }

    private Double number(String text) {
        Double number = form.number(text);
        if (number != null) {
            checkUnit(text);
            return number;
        }
        if (WrittenForm.BOOLEAN.fits(text, "")) {
            return Boolean.parseBoolean(text) ? 1.0 : 0.0;
        }
        throw invalid(text);
    }

    /** A number may omit the unit of training, but another unit would change its meaning. */
    private void checkUnit(String text) {
        String found = form == WrittenForm.TIME_OF_DAY || WrittenNumbers.isPlain(text) ? "" : WrittenNumbers.unit(text);
        if (!found.isEmpty() && !found.equals(unit)) {
            throw InvalidInputException.of("Invalid value of column " + name + ": " + text + " (expected a number "
                    + (unit.isEmpty() ? "without a unit" : "in " + unit.strip()) + ", as in training)");
        }
    }

    private Boolean truth(String text) {
        return switch (whole(text).toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "1" -> true;
            case "false", "f", "no", "0" -> false;
            default -> throw invalid(text);
        };
    }

    private @Nullable Integer days(String text, ZoneId zone) {
        ZonedDateTime time = time(text, zone);
        return time == null
                ? null
                : (int) time.withZoneSameInstant(zone).toLocalDate().toEpochDay();
    }

    private @Nullable Long micros(String text, ZoneId zone) {
        ZonedDateTime time = time(text, zone);
        return time == null ? null : time.toEpochSecond() * 1_000_000 + time.getNano() / 1000;
    }

    /** A day that its month does not have, such as 31 February, is a missing value. */
    private @Nullable ZonedDateTime time(String text, ZoneId zone) {
        ZonedDateTime time = form.time(text, pattern, zone);
        if (time != null || form.fits(text, pattern)) {
            return time;
        }
        for (WrittenForm other : UNAMBIGUOUS_DATES) {
            if (other.fits(text, "")) {
                return other.time(text, "", zone);
            }
        }
        throw invalid(text);
    }

    /** Restores the text of a category that another program has taken for a number or a boolean. */
    public String category(String text, ColumnType from) {
        if (from == ColumnType.BOOLEAN) {
            return booleans.stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
        }
        String code = from == ColumnType.NUMBER ? whole(text) : text;
        return WrittenNumbers.isInteger(code) ? "0".repeat(Math.max(0, digits - code.length())) + code : code;
    }

    /** Writes 12.0 as 12: pandas stores whole numbers as doubles when some are missing. */
    private static String whole(String text) {
        return text.matches("-?\\d+\\.\\d+(E\\d{1,2})?")
                ? new BigDecimal(text).stripTrailingZeros().toPlainString()
                : text;
    }

    public String expected() {
        if (form != WrittenForm.NONE) {
            return form.expected + (pattern.isEmpty() ? "" : " in the format " + pattern);
        }
        return switch (type) {
            case NUMBER -> WrittenForm.PLAIN_NUMBER.expected;
            case BOOLEAN -> WrittenForm.BOOLEAN.expected;
            default -> WrittenForm.ISO_DATE.expected;
        };
    }

    private InvalidInputException invalid(String text) {
        return InvalidInputException.of(
                "Invalid value of column " + name + ": " + text + " (expected " + expected() + ", as in training)");
    }
}
