package org.quorumsgd.data.text;

import com.univocity.parsers.common.TextParsingException;
import com.univocity.parsers.csv.CsvParser;
import com.univocity.parsers.csv.CsvParserSettings;
import com.univocity.parsers.csv.UnescapedQuoteHandling;
import java.io.BufferedReader;
import java.io.Serializable;
import java.io.StringReader;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.quorumsgd.values.WrittenNumbers;

/**
 * How a CSV file separates and quotes its values.
 *
 * @param escape what stands before a quote within quotes: a second quote as in RFC 4180, or a backslash as Spark writes it
 * @param multiLine whether values in quotes may contain line breaks
 */
public record CsvDialect(String encoding, String separator, String escape, boolean multiLine) implements Serializable {
    public static final String QUOTE = "\"";
    public static final String BACKSLASH = "\\";

    private static final List<String> SEPARATORS = List.of(",", ";", "\t", "|");
    private static final Pattern EXCEL_LINE = Pattern.compile("(?i)\"?sep=(.)\"?[,;\t]*\n");
    private static final Pattern DOUBLED = quoted("[^\"]++|\"\"");
    private static final Pattern ESCAPED = quoted("[^\"\\\\]++|\\\\.");
    private static final Pattern DOUBLED_QUOTE = Pattern.compile("(?<!\\\\)\"\"");
    /** Names in quotes with spaces between them, or one such name above a row that begins with its own. */
    private static final Pattern QUOTED_NAMES =
            Pattern.compile("\"[^\"\n]*+\"(?:(?: \"[^\"\n]*+\")++\n|\n\"[^\"\n]*+\" \\S)");

    private static final int MOST_COLUMNS = 20_480;

    /** Matches a whole value in quotes. */
    private static Pattern quoted(String part) {
        return Pattern.compile("(?<![^,;\t|\n]) *\"((?:" + part + ")*+)\" *(?![^,;\t|\n])");
    }

    /**
     * Detects what the user's options leave open.
     *
     * @param usual the escape and the line breaks to assume if the sample shows none
     * @param trained the separator of the training table, or an empty text
     * @param columns the number of columns that the model was trained with
     */
    public static CsvDialect of(
            TextSample sample, ReaderOptions options, Quoting usual, boolean basic, String trained, int columns) {
        String head = sample.head();
        boolean doubled = !basic
                && DOUBLED.matcher(head)
                        .results()
                        .anyMatch(value -> DOUBLED_QUOTE.matcher(value.group(1)).find());
        String escape = options.get("escape").orElse(doubled ? QUOTE : usual.escape());
        boolean breaks = !basic
                && (escape.equals(QUOTE) ? DOUBLED : ESCAPED)
                        .matcher(head)
                        .results()
                        .anyMatch(value -> value.group(1).contains("\n"));
        boolean multiLine =
                options.flag("multiLine").orElse(breaks || usual.multiLine() || TextSample.isWide(sample.encoding()));
        CsvDialect commas = new CsvDialect(sample.encoding().name(), ",", escape, multiLine);
        Matcher excel = EXCEL_LINE.matcher(head);
        return commas.with(options.get(ReaderOptions.SEPARATOR)
                .map(given -> given.replace("\\t", "\t").replace("\\\\", "\\"))
                .filter(given -> head.contains(given) || SEPARATORS.stream().noneMatch(head::contains))
                .or(() -> excel.lookingAt() ? Optional.of(excel.group(1)) : Optional.empty())
                .or(() -> Optional.of(trained)
                        .filter(known -> !known.isEmpty() && commas.with(known).splits(head, options, columns)))
                .orElseGet(() -> commas.separator(head, options, basic)));
    }

    /**
     * Returns the dialect with a space as its separator, as R's write.table has it, if the names are quoted in that way. Spaces also occur in
     * texts, so without quotes the first line must have no other separator, all rows one length, and some of them numbers.
     *
     * @param known the names, in lower case, that the header is expected to have
     */
    public CsvDialect orSpaces(String head, ReaderOptions options, Set<String> known) {
        List<List<String>> own = rows(head.substring(0, head.indexOf('\n') + 1), options);
        if (options.get(ReaderOptions.SEPARATOR).filter(head::contains).isPresent() || own.isEmpty()) {
            return this;
        }
        boolean isQuoted = QUOTED_NAMES.matcher(head).lookingAt();
        boolean isOneColumn = known.contains(own.get(0).get(0).toLowerCase(Locale.ROOT))
                || options.flag("header").equals(Optional.of(false))
                || known.contains("_c0");
        if (!isQuoted && (own.get(0).size() > 1 || isOneColumn)) {
            return this;
        }
        List<List<String>> rows;
        try {
            rows = with(" ").rows(head, options);
        } catch (TextParsingException tooManyWords) {
            return this;
        }
        List<List<String>> below = rows.stream().skip(1).toList();
        int width = TableLayout.usualWidth(below);
        if (width < 2 || !List.of(0, 1).contains(width - rows.get(0).size())) {
            return this;
        }
        boolean isEven = rows.get(0).size() > 1
                && below.stream().allMatch(row -> row.size() == width)
                && below.stream().flatMap(List::stream).anyMatch(WrittenNumbers::isPlain);
        return isQuoted || isEven ? with(" ") : this;
    }

    /** What only the rows in the middle of a file may show. */
    public record Quoting(String escape, boolean multiLine) implements Serializable {}

    private CsvDialect with(String other) {
        return new CsvDialect(encoding, other, escape, multiLine);
    }

    /** Whether the first line has as many values as most rows, and enough for the model's columns without the label. */
    private boolean splits(String head, ReaderOptions options, int columns) {
        List<List<String>> rows = rows(head, options);
        int width = TableLayout.usualWidth(rows);
        return width >= Math.max(2, columns - 1) && rows.get(0).size() == width;
    }

    /**
     * Prefers the separator that gives the first line the most names, and then the one that gives most rows one length. The comma loses
     * a tie, because it also occurs in numbers, except in the basic detection, which must repeat earlier runs.
     */
    private String separator(String head, ReaderOptions options, boolean basic) {
        String best = ",";
        long bestScore = 0;
        for (String each : SEPARATORS) {
            List<List<String>> rows = with(each).rows(head, options);
            int width = TableLayout.usualWidth(rows);
            int first = rows.isEmpty() ? 0 : rows.get(0).size();
            long even = rows.stream().filter(row -> row.size() == width).count();
            long score = first > 1 && Math.abs(first - width) <= 1 && width > 1
                    ? ((long) first << 32) + 2 * even + (basic || each.equals(",") ? 0 : 1)
                    : width > 1 ? 2 * even + (each.equals(",") ? 0 : 1) : 0;
            if (score > bestScore) {
                best = each;
                bestScore = score;
            }
        }
        return best;
    }

    /** Splits some lines of the file into values as Spark will; an empty value is an empty text. */
    public List<List<String>> rows(String lines, ReaderOptions options) {
        String text =
                options.get("lineSep").map(end -> lines.replace(end, "\n")).orElse(lines);
        return rows(new BufferedReader(new StringReader(text)), options).toList();
    }

    /** Does the same for a text of any length. */
    public Stream<List<String>> rows(BufferedReader text, ReaderOptions options) {
        CsvParserSettings settings = new CsvParserSettings();
        settings.getFormat().setDelimiter(separator);
        settings.getFormat().setLineSeparator("\n");
        settings.getFormat().setQuote(character(options.get("quote").orElse(QUOTE)));
        settings.getFormat().setQuoteEscape(character(escape));
        options.get("comment").ifPresent(comment -> settings.getFormat().setComment(character(comment)));
        settings.setCommentProcessingEnabled(options.get("comment").isPresent());
        settings.setIgnoreLeadingWhitespaces(
                options.flag("ignoreLeadingWhiteSpace").orElse(true));
        settings.setIgnoreTrailingWhitespaces(
                options.flag("ignoreTrailingWhiteSpace").orElse(true));
        settings.setUnescapedQuoteHandling(UnescapedQuoteHandling.STOP_AT_DELIMITER);
        settings.setNullValue("");
        settings.setEmptyValue("");
        settings.setMaxCharsPerColumn(-1);
        settings.setMaxColumns(mostColumns(options));
        settings.setReadInputOnSeparateThread(false);
        CsvParser parser = new CsvParser(settings);
        Stream<String[]> rows = multiLine
                ? StreamSupport.stream(parser.iterate(text).spliterator(), false)
                : text.lines().map(parser::parseLine).filter(Objects::nonNull);
        return rows.map(List::of)
                .filter(row -> row.size() > 1 || !String.join("", row).isBlank());
    }

    /** Returns the number of columns beyond which Spark's parser, like {@link #rows}, fails. */
    public static int mostColumns(ReaderOptions options) {
        return options.get("maxColumns").map(Integer::parseInt).orElse(MOST_COLUMNS);
    }

    private static char character(String option) {
        return option.isEmpty() ? '\0' : option.charAt(0);
    }

    /** Returns the options of Spark's reader that say the same. */
    public Map<String, String> options() {
        return Map.of(
                ReaderOptions.ENCODING,
                encoding,
                ReaderOptions.SEPARATOR,
                separator.replace("\\", "\\\\"),
                "escape",
                escape,
                "multiLine",
                String.valueOf(multiLine));
    }
}
