package org.quorumsgd.generated;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How programs write CSV files. */
enum CsvStyle {
    PANDAS(",", "\n", "yyyy-MM-dd"),
    /** It quotes all texts, and writes NA for a missing amount. */
    R(",", "\n", "yyyy-MM-dd"),
    /** It has a byte order mark and decimal commas. */
    GERMAN_EXCEL(";", "\r\n", "dd.MM.yyyy");

    private final String separator;
    private final String lineEnd;
    private final String datePattern;

    CsvStyle(String separator, String lineEnd, String datePattern) {
        this.separator = separator;
        this.lineEnd = lineEnd;
        this.datePattern = datePattern;
    }

    void write(List<Column> table, Path file) throws IOException {
        StringBuilder text = new StringBuilder(this == GERMAN_EXCEL ? "\uFEFF" : "");
        text.append(table.stream()
                .map(column -> quoted(column.name()))
                .collect(Collectors.joining(separator, "", lineEnd)));
        for (int i = 0; i < table.get(0).values().size(); i++) {
            int row = i;
            text.append(table.stream()
                    .map(column -> field(column.values().get(row), column.kind()))
                    .collect(Collectors.joining(separator, "", lineEnd)));
        }
        Files.writeString(file, text);
    }

    private String field(@Nullable Object value, Kind kind) {
        if (value == null) {
            return this == R && (kind == Kind.MONEY || kind == Kind.MEASUREMENT) ? "NA" : "";
        } else if (value instanceof Boolean truth) {
            return this == PANDAS
                    ? (truth ? "True" : "False")
                    : truth.toString().toUpperCase(Locale.ROOT);
        } else if (value instanceof Double || value instanceof BigDecimal) {
            return this == GERMAN_EXCEL ? value.toString().replace('.', ',') : value.toString();
        } else if (value instanceof LocalDate date) {
            return DateTimeFormatter.ofPattern(datePattern, Locale.ROOT).format(date);
        } else if (value instanceof Instant time) {
            return DateTimeFormatter.ofPattern(datePattern + " HH:mm:ss", Locale.ROOT)
                    .format(time.atOffset(ZoneOffset.UTC));
        }
        return value instanceof String text ? quoted(text) : value.toString();
    }

    private String quoted(String text) {
        return this == R || text.contains(separator) || text.contains("\"") || text.contains("\n")
                ? '"' + text.replace("\"", "\"\"") + '"'
                : text;
    }
}
