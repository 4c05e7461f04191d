package org.quorumsgd.data.text;

import com.univocity.parsers.common.TextParsingException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorumsgd.data.text.CsvDialect.Quoting;

/** Reads a CSV file that fits in memory, without Spark. Its encoding, separator and layout are detected as those of any table. */
public final class CsvRows {
    /** A wider file, such as a table of pixels, would fill the memory with its cells. */
    private static final int MOST_COLUMNS = 512;

    private CsvRows() {}

    /**
     * Returns the rows as texts, without titles, totals, footnotes and empty rows. The first row is the header if the file has one, and its
     * repetitions are left out. A file that is not CSV, or too wide, has no rows.
     *
     * @param isData recognises rows that are data, whatever they look like
     */
    public static List<List<String>> of(byte[] file, Predicate<List<String>> isData) {
        List<List<String>> rows = parsed(TextSample.whole(file));
        if (rows.isEmpty()) {
            return rows;
        }
        int titles = TableLayout.headerRow(rows, TableLayout.usualWidth(rows), Set.of());
        List<String> first = rows.get(rows.subList(0, titles).stream().anyMatch(isData) ? 0 : titles);
        List<List<String>> skipped =
                TableLayout.of(rows, rows, rows::stream, Optional.of(true), Set.of(), false).skipped().stream()
                        .filter(isData.negate())
                        .toList();
        return Stream.concat(
                        Stream.of(first), rows.stream().filter(row -> !row.equals(first) && !skipped.contains(row)))
                .filter(row -> TableLayout.filled(row) > 0)
                .toList();
    }

    private static List<List<String>> parsed(TextSample text) {
        ReaderOptions options = new ReaderOptions(Map.of("maxColumns", String.valueOf(MOST_COLUMNS)));
        String escape = text.head().contains("\\\"") ? CsvDialect.BACKSLASH : CsvDialect.QUOTE;
        try {
            return CsvDialect.of(text.shortened(), options, new Quoting(escape, true), false, "", 0)
                    .rows(text.head(), options);
        } catch (TextParsingException noTable) {
            return List.of();
        }
    }
}
