package org.quorumsgd.data.reading;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Quirk;

/**
 * The cells of an xlsx workbook (ECMA-376) as text: numbers as they are stored, durations as days, dates as in ISO 8601, formulas by their
 * results.
 */
final class Workbook {
    private static final int MOST_ROWS = 1 << 20;
    private static final double SECONDS_PER_DAY = 86_400;

    /** Excel counts a 29 February 1900, which did not exist. */
    private static final int FALSE_LEAP_DAY = 60;

    private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");

    private final ReadableWorkbook book;
    private final boolean corrected;
    private final Map<Integer, Boolean> isDateFormat = new HashMap<>();

    Workbook(InputStream in, Set<Quirk> quirks) throws IOException {
        corrected = !quirks.contains(Quirk.RAW_WORKBOOK_VALUES);
        try {
            book = new ReadableWorkbook(
                    new ByteArrayInputStream(WorkbookArchive.repacked(in)), new ReadingOptions(true, true));
        } catch (RuntimeException e) {
            throw new IOException("it is not an xlsx workbook, or it has a password");
        }
        if (sheets().isEmpty()) {
            throw new IOException("it has no visible sheet");
        }
    }

    /** The names of the visible sheets, in their order. */
    List<String> sheets() {
        return book.getSheets()
                .filter(sheet -> sheet.getVisibility() == SheetVisibility.VISIBLE && sheet.getName() != null)
                .map(Sheet::getName)
                .toList();
    }

    /** Returns the rows of a sheet. An empty cell is an empty text, and a row ends with its last stored cell. */
    List<List<String>> rows(String sheet) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        try (Stream<Row> stored = book.findSheet(sheet).orElseThrow().openStream()) {
            stored.forEach(row -> {
                while (rows.size() < Math.min(row.getRowNum(), MOST_ROWS) - 1) {
                    rows.add(List.of());
                }
                rows.add(row.stream().map(this::text).toList());
            });
        } catch (RuntimeException e) {
            throw new IOException("the sheet " + sheet + " is damaged");
        }
        return rows;
    }

    private String text(@Nullable Cell cell) {
        if (cell == null || cell.getRawValue() == null) {
            return "";
        }
        String stored = cell.getRawValue().strip();
        if (cell.getValue() instanceof Boolean truth) {
            return truth.toString();
        }
        if (cell.getValue() instanceof Number number) {
            int format = Objects.requireNonNullElse(cell.getDataFormatId(), 0);
            return isDateFormat.computeIfAbsent(format, id -> isDate(id, cell.getDataFormatString()))
                    ? date(number.doubleValue())
                    : number(stored);
        }
        return corrected && stored.contains("_x") ? unescaped(stored).strip() : stored;
    }

    /** A date is a number whose format shows a day or a time, but no elapsed time such as {@code [h]}. Some formats have only a number. */
    private boolean isDate(int id, @Nullable String format) {
        if (format == null) {
            return (id >= 27 && id <= 36) || (id >= 50 && id <= 58);
        }
        String symbols = format.replaceAll("\"[^\"]*\"|[\\\\_*].", "");
        return !(corrected && symbols.matches("(?i).*\\[(h+|m+|s+)].*"))
                && symbols.replaceAll("\\[[^]]*]", "").matches("(?i).*[dmyh].*");
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
    }

    /** The added zero keeps 1.234 from being read as a thousand where cells of text have decimal commas. */
    private static String number(String value) {
        return value.matches("-?[1-9]\\d{0,2}\\.\\d{3}") ? value + "0" : value;
    }

    private String date(double days) {
        LocalDateTime dayZero = book.isDate1904()
                ? LocalDateTime.of(1904, 1, 1, 0, 0)
                : LocalDateTime.of(1899, 12, corrected && days < FALSE_LEAP_DAY ? 31 : 30, 0, 0);
        LocalDateTime time = dayZero.plusSeconds(Math.round(days * SECONDS_PER_DAY));
        if (days < 1) {
            return time.format(DateTimeFormatter.ISO_LOCAL_TIME);
        }
        return time.format(
                time.toLocalTime().equals(LocalTime.MIDNIGHT)
                        ? DateTimeFormatter.ISO_LOCAL_DATE
                        : DateTimeFormatter.ISO_LOCAL_DATE_TIME);
    }
}
