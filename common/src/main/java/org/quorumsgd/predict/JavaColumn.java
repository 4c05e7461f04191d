package org.quorumsgd.predict;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.math.BigDecimal;
import java.text.Normalizer;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.Spellings;

/** Converts Java's values to those of one column, as training read it. A value whose meaning is not certain is rejected. */
final class JavaColumn {
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d{1,3})?");
    private static final Pattern PADDING = Pattern.compile("^[ \t\r\n]+|[ \t\r\n]+$");

    private final Column column;
    private final JsonNode reading;
    private final ZoneId zone;
    private final boolean hasLongCodes;
    private final boolean hasDecimalComma;
    private final boolean isTrimmed;
    private final Set<String> missing = new HashSet<>();
    private final double[] missingNumbers;
    private final Map<String, Integer> indices = new HashMap<>();
    private final Map<String, String> spellings;

    /** @param table the run's {@code reading.json} */
    JavaColumn(Column column, boolean hasLongCodes, JsonNode table) {
        this.column = column;
        this.hasLongCodes = hasLongCodes;
        reading = StreamSupport.stream(table.path("columns").spliterator(), false)
                .filter(each -> each.path("name").asText().equals(column.name()))
                .findFirst()
                .orElse(MissingNode.getInstance());
        zone = ZoneId.of(table.path("zone").asText("UTC"));
        hasDecimalComma = table.path("decimalComma").asBoolean()
                || reading.path("form").asText().equals("DECIMAL_COMMA");
        isTrimmed = reading.path("trimmed").asBoolean();
        reading.path("missing").forEach(text -> missing.add(text.asText()));
        missingNumbers = missing.stream()
                .filter(text -> column.kind() == Column.Kind.NUMBER)
                .filter(NUMBER.asMatchPredicate())
                .mapToDouble(Double::parseDouble)
                .toArray();
        column.categories().forEach(category -> indices.put(category, indices.size()));
        spellings = Spellings.of(column);
    }

    String name() {
        return column.name();
    }

    /** Returns a Double, a BigInteger for a long code, the index of a category, a text, an array of doubles, or null for a missing value. */
    @Nullable
    Object convert(Object value) {
        boolean isMissingText = value instanceof String text && (missing.contains(text) || text.isBlank());
        return switch (column.kind()) {
            case NUMBER -> isMissingText ? null : number(value);
            case DATE -> isMissingText ? null : (Object) days(value);
            case NUMBERS, SPARSE -> array(value);
            case TEXT -> text(value);
            case CATEGORY -> {
                String text = text(value);
                yield text == null ? null : indices.getOrDefault(text, (int) Column.UNSEEN);
            }
        };
    }

    private @Nullable Number number(Object value) {
        if (value instanceof Boolean || value.equals("true") || value.equals("false")) {
            return value.toString().equals("true") ? 1.0 : 0.0;
        }
        if (value instanceof String text
                && NUMBER.matcher(text.strip()).matches()
                && !(hasDecimalComma && text.contains("."))) {
            return number(new BigDecimal(text.strip()));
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

    private double days(Object value) {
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
        return reading.path("type").asText().equals("DATE")
                ? (double) time.toLocalDate().toEpochDay()
                : micros / 86_400e6;
    }

    private @Nullable String text(Object value) {
        String text = value instanceof Enum<?> constant ? constant.name() : value.toString();
        if (value instanceof Number number) {
            if (!Double.isFinite(number.doubleValue())) {
                return null;
            }
            text = new BigDecimal(text).stripTrailingZeros().toPlainString();
            text = "0"
                            .repeat(
                                    text.contains(".")
                                            ? 0
                                            : Math.max(0, reading.path("digits").asInt() - text.length()))
                    + text;
            text = spellings.getOrDefault(text, text);
        } else if (value instanceof Boolean) {
            for (JsonNode spelt : reading.path("booleans")) {
                if (spelt.asText().equalsIgnoreCase(text)) {
                    return spelt.asText();
                }
            }
        } else if (!(value instanceof CharSequence
                || value instanceof Character
                || value instanceof Enum
                || value instanceof UUID)) {
            throw invalid(value, "text");
        }
        text = isTrimmed && text.trim().length() < text.length()
                ? PADDING.matcher(text).replaceAll("")
                : text;
        return missing.contains(text) || (isTrimmed && text.isEmpty())
                ? null
                : Normalizer.normalize(text, Normalizer.Form.NFC);
    }

    private double[] array(Object value) {
        if (value instanceof double[] numbers) {
            return numbers;
        }
        Object elements = value instanceof List<?> list ? list.toArray() : value;
        if (!elements.getClass().isArray()) {
            throw invalid(value, "an array or a list of numbers");
        }
        return IntStream.range(0, java.lang.reflect.Array.getLength(elements))
                .mapToDouble(j -> {
                    Object element = java.lang.reflect.Array.get(elements, j);
                    Number number = element == null ? null : number(element);
                    return number == null ? Double.NaN : number.doubleValue();
                })
                .toArray();
    }

    private InvalidInputException invalid(Object value, String expected) {
        return InvalidInputException.of("Invalid value of column " + name() + ": " + value + " of type "
                + value.getClass().getSimpleName() + " (expected " + expected + ")");
    }
}
