package org.quorumsgd.predict;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.text.Normalizer;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ColumnCodec;
import org.quorumsgd.model.features.Spellings;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;
import org.quorumsgd.values.WrittenNumbers;

/** Converts Java's values to those of one column, as training read it. A value whose meaning is not certain is rejected. */
final class JavaColumn implements ColumnCodec.Conversions {

    private static final Pattern PADDING = Pattern.compile("^[ \t\r\n]+|[ \t\r\n]+$");

    private final Column column;
    private final ColumnReading reading;

    /** Reads texts as numbers, also in an array or in a text column that was stated to hold them. */
    private final ColumnReading parser;

    private final ZoneId zone;
    private final boolean hasLongCodes;
    private final List<Double> missingNumbers;
    private final Map<String, Integer> indices = new HashMap<>();
    private final Map<String, String> spellings;

    JavaColumn(Column column, boolean hasLongCodes, ColumnReading reading, ZoneId zone) {
        this.column = column;
        this.hasLongCodes = hasLongCodes;
        this.reading = reading;
        this.zone = zone;
        parser = reading.type() == ColumnType.TEXT || reading.type() == ColumnType.OTHER
                ? ColumnReading.of(name(), ColumnType.NUMBER, WrittenForm.PLAIN_NUMBER)
                        .withMissing(reading.missing())
                : reading;
        missingNumbers = column.kind() == Column.Kind.NUMBER ? reading.storedMissingNumbers() : List.of();
        column.categories().forEach(category -> indices.put(category, indices.size()));
        spellings = column.isCategory() ? Spellings.of(column) : Map.of();
    }

    String name() {
        return column.name();
    }

    /** Returns a Double, a BigInteger for a long code, the index of a category, a text, an array of doubles, entries, or null for a missing value. */
    @Nullable
    Object convert(Object value) {

        return column.kind().codec.convert(value, this);
    }

    @Override
    public @Nullable Integer category(Object value) {
        String text = text(value);
        return text == null ? null : indices.getOrDefault(text, (int) Column.UNSEEN);
    }

    @Override
    public @Nullable Number number(Object value) {
        if (value instanceof Boolean truth) {
            return truth ? 1.0 : 0.0;
        }
        if (parser.form() == WrittenForm.TIME_OF_DAY
                && (value instanceof LocalTime || value instanceof java.sql.Time)) {
            return number(value instanceof LocalTime time ? time.withNano(0).toString() : value.toString());
        }
        if (value instanceof String text) {
            Object parsed = parser.form() == WrittenForm.TIME_OF_DAY && WrittenNumbers.isPlain(text)
                    ? Double.valueOf(text)
                    : parser.parse(text, ColumnType.TEXT, zone);
            boolean hasLostDigits = hasLongCodes
                    && parsed instanceof Double x
                    && Math.abs(x) >= 0x1p53
                    && WrittenNumbers.isPlain(text.strip());
            return parsed == null ? null : number(hasLostDigits ? new BigDecimal(text.strip()) : parsed);
        }
        if (!(value instanceof Number number)) {
            throw invalid(value, "a number or a boolean");
        }
        for (double code : missingNumbers) {
            if (number.doubleValue() == (number instanceof Float ? (float) code : code)) {
                return null;
            }
        }
        boolean isExact = hasLongCodes
                && !(number instanceof Double || number instanceof Float)
                && number.doubleValue() == Math.rint(number.doubleValue());
        return isExact ? new BigDecimal(number.toString()).toBigInteger() : (Number) number.doubleValue();
    }

    @Override
    public @Nullable Double days(Object value) {
        if (value instanceof String written && !reading.isUnreadable(written, zone)) {
            return reading.parse(written, ColumnType.TEXT, zone) instanceof Number since
                    ? (Double) (since.doubleValue() / (reading.type() == ColumnType.DATE ? 1 : 86_400e6))
                    : null;
        }
        ZonedDateTime time;
        try {
            boolean isInstant = value instanceof java.util.Date && !(value instanceof java.sql.Date);
            String text = (isInstant ? ((java.util.Date) value).toInstant() : value)
                    .toString()
                    .strip()
                    .replace(' ', 'T');
            TemporalAccessor parsed = DateTimeFormatter.ISO_DATE_TIME.parseBest(
                    text.contains("T") ? text : text + "T00:00", ZonedDateTime::from, LocalDateTime::from);
            time = parsed instanceof ZonedDateTime zoned
                    ? zoned.withZoneSameInstant(zone)
                    : ((LocalDateTime) parsed).atZone(zone);
        } catch (DateTimeException e) {
            throw invalid(value, "a date or a time of java.time or java.sql, or text such as 2026-12-31 18:00:00");
        }
        long micros = time.toEpochSecond() * 1_000_000 + time.get(ChronoField.MICRO_OF_SECOND);
        return reading.type() == ColumnType.DATE ? (double) time.toLocalDate().toEpochDay() : micros / 86_400e6;
    }

    @Override
    public @Nullable String text(Object value) {
        String text = value instanceof Enum<?> constant ? constant.name() : value.toString();
        if (value instanceof Number number) {
            text = Spellings.shortest(number);
            if (text == null) {
                return null;
            }
            text = reading.category(text, ColumnType.NUMBER);
            text = spellings.getOrDefault(text, text);
        } else if (value instanceof Boolean) {
            text = reading.category(text, ColumnType.BOOLEAN);
        } else if (!(value instanceof CharSequence
                || value instanceof Character
                || value instanceof Enum
                || value instanceof UUID)) {
            throw invalid(value, "text");
        }
        text = reading.trimmed() && text.trim().length() < text.length()
                ? PADDING.matcher(text).replaceAll("")
                : text;
        return reading.missing().contains(text) || (reading.trimmed() && text.isEmpty())
                ? null
                : Normalizer.normalize(text, Normalizer.Form.NFC);
    }

    @Override
    public double[] array(Object value) {
        if (value instanceof double[] numbers) {
            return numbers;
        }
        return elements(value).stream()
                .map(element -> element == null ? null : number(element))
                .mapToDouble(number -> number == null ? Double.NaN : number.doubleValue())
                .toArray();
    }

    @Override
    public List<?> elements(Object value) {
        if (value instanceof List<?>
                || (value instanceof Collection<?> && column.kind().hasKeys())) {
            return new ArrayList<>((Collection<?>) value);
        }
        if (!value.getClass().isArray()) {
            throw invalid(value, "an array or a list of " + (column.kind().hasKeys() ? "ids" : "numbers"));
        }
        return IntStream.range(0, Array.getLength(value))
                .mapToObj(j -> Array.get(value, j))
                .toList();
    }

    @Override
    public InvalidInputException invalid(Object value, String expected) {
        return InvalidInputException.of("Invalid value of column " + name() + ": " + value + " of type "
                + value.getClass().getSimpleName() + " (expected " + expected + ")");
    }
}
