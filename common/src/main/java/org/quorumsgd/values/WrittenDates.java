package org.quorumsgd.values;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/** Parses dates and times as people write them. The patterns name their parts, so one method reads all of them. */
final class WrittenDates {
    private static final String DAY = "(?<day>0?[1-9]|[12]\\d|3[01])";
    private static final String MONTH = "(?<month>0?[1-9]|1[0-2])";
    private static final String YEAR = "(?<year>\\d{4})";
    private static final Map<String, Integer> MONTHS = monthNames();
    private static final String NAME = "(?<month>" + String.join("|", MONTHS.keySet()) + ")\\.?";

    private static final String CLOCK = "(?<hour>[01]?\\d|2[0-3]):(?<minute>[0-5]?\\d)"
            + "(?::(?<second>[0-5]?\\d)(?:\\.(?<fraction>\\d*))?)?(?: ?(?<half>[AP]M))?";
    private static final String TIME =
            "(?:(?:T|,? )" + CLOCK + " ?(?<zone>Z|UTC|GMT|(?:UTC|GMT)?[-+]\\d{1,2}(?::?\\d{2})?|\\w+/\\w+)?)?";

    static final Pattern ISO_DATE = Pattern.compile("\\d{4}-\\d{2}-\\d{2}");
    static final Pattern YEAR_FIRST = date(YEAR + "(?<gap>[-./])" + MONTH + "\\k<gap>" + DAY);
    static final Pattern YEAR_MONTH = date(YEAR + "-" + MONTH + "(?<day>)");
    static final Pattern DAY_FIRST = date(DAY + "(?<gap>[-./])" + MONTH + "\\k<gap>" + YEAR);

    /** With points between the numbers it is always the day that comes first. */
    static final Pattern MONTH_FIRST = date(MONTH + "(?<gap>[-/])" + DAY + "\\k<gap>" + YEAR);

    static final Pattern DAY_AND_NAME =
            date(DAY + "(?:\\.|st|nd|rd|th)?[-/ ]?" + NAME + ",?[-/ ]?(?<year>\\d{4}|\\d{2})");
    static final Pattern NAME_AND_DAY = date(NAME + "[- ]" + DAY + "(?:st|nd|rd|th)?,?[- ]" + YEAR);
    static final Pattern TIME_OF_DAY = Pattern.compile("(?=\\d+:\\d\\d)" + CLOCK, Pattern.CASE_INSENSITIVE);

    /** Years of two digits from this one on are in the 20th century, as in POSIX. */
    private static final int PIVOT_YEAR = 69;

    private static final Map<String, DateTimeFormatter> FORMATTERS = new ConcurrentHashMap<>();

    private WrittenDates() {}

    private static Pattern date(String day) {
        return Pattern.compile(day + TIME, Pattern.CASE_INSENSITIVE);
    }

    private static Map<String, Integer> monthNames() {
        Map<String, Integer> names = new TreeMap<>(Map.of("sept", 9));
        for (Month month : Month.values()) {
            String name = month.name().toLowerCase(Locale.ROOT);
            names.put(name, month.getValue());
            names.put(name.substring(0, 3), month.getValue());
        }
        return names;
    }

    /**
     * Returns the time that a match of one of the date patterns stands for, or null for a day that its month does not have.
     *
     * @param zone the time zone of a text that names none
     */
    static @Nullable ZonedDateTime time(Matcher date, ZoneId zone) {
        int year = Integer.parseInt(date.group("year"));
        if (date.group("year").length() == 2) {
            year += year < PIVOT_YEAR ? 2000 : 1900;
        }
        Integer named = MONTHS.get(date.group("month").toLowerCase(Locale.ROOT));
        try {
            LocalDate day =
                    LocalDate.of(year, named != null ? named : part(date, "month"), Math.max(1, part(date, "day")));
            String given = date.group("zone");
            return ZonedDateTime.of(day, clock(date), given == null ? zone : zone(given));
        } catch (DateTimeException e) {
            return null;
        }
    }

    private static ZoneId zone(String name) {
        return ZoneId.of(
                name.contains("/") ? name : name.toUpperCase(Locale.ROOT).replaceAll("([-+])(\\d):", "$10$2:"));
    }

    /** Returns the part of the day, from 0 to 1, that a match of {@link #TIME_OF_DAY} stands for. */
    static double partOfDay(Matcher time) {
        LocalTime clock = clock(time);
        return clock.getHour() / 24.0 + clock.getMinute() / (24.0 * 60) + clock.getSecond() / (24.0 * 60 * 60);
    }

    private static LocalTime clock(Matcher time) {
        int hour = part(time, "hour");
        if (time.group("half") != null) {
            hour = hour % 12 + (time.group("half").equalsIgnoreCase("PM") ? 12 : 0);
        }
        String micros = (Objects.toString(time.group("fraction"), "") + "000000").substring(0, 6);
        return LocalTime.of(hour, part(time, "minute"), part(time, "second"), 1000 * Integer.parseInt(micros));
    }

    private static int part(Matcher date, String name) {
        String digits = date.group(name);
        return digits == null || digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    /** Parses a text by a pattern such as dd/MM/yyyy, and returns null if it does not match. */
    static @Nullable ZonedDateTime time(String text, String pattern, ZoneId zone) {
        try {
            TemporalAccessor parts = formatter(pattern).parse(text);
            LocalDate day = parts.isSupported(ChronoField.EPOCH_DAY)
                    ? LocalDate.from(parts)
                    : LocalDate.of(
                            part(parts, ChronoField.YEAR, 1970),
                            part(parts, ChronoField.MONTH_OF_YEAR, 1),
                            part(parts, ChronoField.DAY_OF_MONTH, 1));
            return ZonedDateTime.of(
                    day,
                    Objects.requireNonNullElse(parts.query(TemporalQueries.localTime()), LocalTime.MIDNIGHT),
                    Objects.requireNonNullElse(parts.query(TemporalQueries.zone()), zone));
        } catch (DateTimeException e) {
            return null;
        }
    }

    private static int part(TemporalAccessor parts, ChronoField field, int otherwise) {
        return parts.isSupported(field) ? parts.get(field) : otherwise;
    }

    private static DateTimeFormatter formatter(String pattern) {
        return FORMATTERS.computeIfAbsent(pattern, unknown -> {
            try {
                // As in Spark, a fraction of a second may be shorter than its pattern.
                return new DateTimeFormatterBuilder()
                        .parseCaseInsensitive()
                        .appendPattern(pattern.replaceAll("S+", "[SSSSSSSSS][SSSSSS][SSSSS][SSSS][SSS][SS][S]"))
                        .toFormatter(Locale.US);
            } catch (IllegalArgumentException e) {
                throw InvalidInputException.of(
                        "Invalid date format: " + pattern + " (expected a pattern such as dd/MM/yyyy HH:mm)");
            }
        });
    }
}
