package org.quorumsgd.data.text;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.values.MissingValues;
import org.quorumsgd.values.WrittenNumbers;

/**
 * Where the table is in a CSV file or a worksheet: the names of its columns, and the rows around it that are not data.
 *
 * @param header whether a row gives the names; otherwise they are _c0, _c1 and so on
 * @param skipped the rows that are not data: titles, the header, units, totals and footnotes
 * @param notes one line for each skipped row other than the header
 * @param hasEmptyRows whether rows without any value belong to the layout, because they are found around the table
 * @param endsWithSeparator whether the last name was added, because every row has an empty value after those of the header
 */
public record TableLayout(
        List<String> names,
        boolean header,
        List<List<String>> skipped,
        List<String> notes,
        boolean hasEmptyRows,
        boolean endsWithSeparator)
        implements Serializable {
    private static final int MOST_TITLE_ROWS = 30;
    private static final int LONGEST_QUOTATION = 60;
    private static final Pattern TOTAL = Pattern.compile(
            "(?iu)((grand|overall) )?(totals?|totale?s?|sum|summe|gesamt(summe)?|insgesamt|totaal)( ?\\(.*\\))?:?");

    /** These words can be values, such as a rating, so they mark a summary only directly below a row of totals. */
    private static final Pattern AVERAGE = Pattern.compile("(?i)(average|mean):?");

    /** Copies the lists, because Kryo cannot read unmodifiable ones. */
    public TableLayout {
        skipped = skipped.stream().<List<String>>map(ArrayList::new).collect(Collectors.toCollection(ArrayList::new));
        notes = new ArrayList<>(notes);
    }

    /**
     * Finds the layout.
     *
     * @param head the first rows
     * @param tail the last rows
     * @param all reads the rows from the first on, which only a row of totals needs
     * @param header whether there is a header, if that is known
     * @param known the names, in lower case, that the header is expected to have
     * @param isScored whether a model will predict these rows
     */
    public static TableLayout of(
            List<List<String>> head,
            List<List<String>> tail,
            Supplier<Stream<List<String>>> all,
            Optional<Boolean> header,
            Set<String> known,
            boolean isScored) {
        int width = usualWidth(head);
        int at = header.orElse(true) ? headerRow(head, width, known) : 0;
        List<String> first = head.get(at);
        boolean hasDecimalCommas = first.stream().anyMatch(text -> text.matches("-?[\\d.]+,\\d+"));
        boolean isNamed =
                header.orElseGet(() -> at > 0 || matches(first, known) > 0 || !(isData(first) || hasDecimalCommas));
        List<List<String>> skipped = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (List<String> title : head.subList(0, at)) {
            skip(title, "above the header", skipped, notes);
        }
        List<List<String>> rows = head.subList(isNamed ? at + 1 : 0, head.size());
        List<String> names = new ArrayList<>(isNamed ? first : Collections.nCopies(first.size(), ""));
        if (isNamed && first.size() > 1) {
            skipped.add(first);
        }
        if (isNamed && isUnits(rows)) {
            skip(rows.get(0), "as a row of units", skipped, notes);
        }
        boolean endsWithSeparator = width == names.size() + 1
                && rows.stream()
                        .allMatch(
                                row -> row.size() == width && row.get(width - 1).isEmpty());
        if (endsWithSeparator) {
            names.add("");
        }
        IntPredicate isTotal = index -> {
            List<String> total = tail.get(index);
            // A row to score may be all missing, and each is expected to get a prediction.
            if (!isSummary(TOTAL, tail, index) || (isScored && total.stream().noneMatch(TableLayout::isNumber))) {
                return false;
            }
            List<String> numbers = total.stream().filter(TableLayout::isNumber).toList();
            Predicate<List<String>> isAlike = row -> row.stream().anyMatch(TOTAL.asMatchPredicate())
                    && row.stream().filter(TableLayout::isNumber).toList().equals(numbers);
            try (Stream<List<String>> data = all.get()) {
                return Totals.areSums(
                        total,
                        data.skip(at).takeWhile(isAlike.negate()).filter(row -> !(isNamed && row.equals(first))),
                        isScored);
            }
        };
        for (int last = tail.size() - 1; last > 1 && !tail.get(last).equals(first); last--) {
            List<String> row = tail.get(last);
            if (isTotal.test(last) || (isSummary(AVERAGE, tail, last) && isTotal.test(last - 1))) {
                skip(row, "as a row of totals", skipped, notes);
            } else if (isFootnote(row, tail.subList(0, last), names.size())) {
                skip(row, "below the table", skipped, notes);
            } else if (filled(row) > 0) {
                break;
            }
        }
        boolean endsEmpty =
                tail.size() > 2 && filled(tail.get(tail.size() - 1)) + filled(tail.get(tail.size() - 2)) == 0;
        boolean hasEmptyRows = at > 0 || !notes.isEmpty() || endsEmpty;
        if (hasEmptyRows
                && !known.isEmpty()
                && Stream.concat(rows.stream(), tail.stream().skip(at)).anyMatch(row -> filled(row) == 0)) {
            notes.add("rows without any value are left out"); // in new data, each row is expected to get a prediction
        }
        return new TableLayout(unique(names), isNamed, skipped, notes, hasEmptyRows, endsWithSeparator);
    }

    /** Returns the layout of a table that has only rows of data below its first line. */
    public static TableLayout plain(List<String> first, Optional<Boolean> header) {
        boolean isNamed = header.orElseGet(() -> !isData(first));
        return new TableLayout(
                unique(isNamed ? first : Collections.nCopies(first.size(), "")),
                isNamed,
                List.of(),
                List.of(),
                false,
                false);
    }

    /** Returns the layout in which each row begins with its name. That column is called as the index of a data frame is, and so is no feature. */
    TableLayout withRowNames() {
        List<String> all = new ArrayList<>(names.subList(0, names.size() - (endsWithSeparator ? 1 : 0)));
        int level = 0;
        while (all.contains("__index_level_" + level + "__")) {
            level++;
        }
        all.add(0, "__index_level_" + level + "__");
        return new TableLayout(all, header, skipped, notes, hasEmptyRows, false)
                .withNote("the header is one name short, so the first value of each row is read as its name, "
                        + all.get(0));
    }

    TableLayout withNote(String note) {
        List<String> all = Stream.concat(notes.stream(), Stream.of(note)).toList();
        return new TableLayout(names, header, skipped, all, hasEmptyRows, endsWithSeparator);
    }

    /** Returns the most frequent number of values in a row; of equally frequent ones the largest. */
    static int usualWidth(List<List<String>> rows) {
        return rows.stream().collect(Collectors.groupingBy(List::size, Collectors.counting())).entrySet().stream()
                .max(Map.Entry.<Integer, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .orElse(0);
    }

    /** Returns the index of the first row below any titles. */
    static int headerRow(List<List<String>> rows, int width, Set<String> known) {
        int end = Math.min(MOST_TITLE_ROWS, rows.size());
        for (int i = 0; i < end; i++) {
            if (2 * matches(rows.get(i), known) > known.size()) {
                return i;
            }
        }
        for (int i = 0; i < end; i++) {
            List<String> row = rows.get(i);
            boolean isFull = row.size() == width || (width > 2 && Math.abs(row.size() - width) == 1);
            if (isFull && 2 * filled(row) > width) {
                long numbers = row.stream().filter(TableLayout::isNumber).count();
                return numbers == 0 || (numbers > 2 && !isData(row)) ? i : 0;
            }
        }
        return 0;
    }

    private static long matches(List<String> row, Set<String> known) {
        return row.stream()
                .filter(name -> known.contains(ComposedText.of(name).toLowerCase(Locale.ROOT)))
                .count();
    }

    /** Numbers are names of columns only if they count up or down, as years and indices do. */
    private static boolean isData(List<String> row) {
        List<String> numbers =
                row.stream().map(String::strip).filter(WrittenNumbers::isPlain).toList();
        if (numbers.stream().anyMatch(number -> !number.matches("\\d{1,9}"))) {
            return true;
        }
        int step = 0;
        for (int i = 1; i < numbers.size(); i++) {
            int difference = Integer.parseInt(numbers.get(i)) - Integer.parseInt(numbers.get(i - 1));
            if (Math.abs(difference) != 1 || difference == -step) {
                return true;
            }
            step = difference;
        }
        return false;
    }

    /** A row of units has no number, and text above two columns of numbers, or above one and nothing above the other columns. */
    private static boolean isUnits(List<List<String>> rows) {
        if (rows.size() < 3 || rows.get(0).stream().anyMatch(TableLayout::isNumber)) {
            return false;
        }
        int units = 0;
        int others = 0;
        for (int i = 0; i < rows.get(0).size(); i++) {
            String text = rows.get(0).get(i);
            List<String> below = column(rows.subList(1, rows.size()), i)
                    .filter(value -> !MissingValues.isUsual(value))
                    .toList();
            if (!MissingValues.isUsual(text)) {
                long numbers = below.stream().filter(TableLayout::isNumber).count();
                boolean isUnit = numbers > 1 && !below.contains(text) && 10 * numbers >= 9L * (below.size() - 1);
                units += isUnit ? 1 : 0;
                others += isUnit || text.matches("[\\[(].*[\\])]") ? 0 : 1;
            }
        }
        return units > 1 || (units == 1 && others == 0);
    }

    /** A row of totals starts with a word such as "Total" that no other row has there, and has only numbers beside it. */
    private static boolean isSummary(Pattern word, List<List<String>> rows, int index) {
        List<String> row = rows.get(index);
        List<List<String>> above = rows.subList(0, index);
        List<String> texts = row.stream()
                .filter(text -> !MissingValues.isUsual(text) && !isNumber(text))
                .toList();
        return texts.size() == 1
                && word.matcher(texts.get(0)).matches()
                && row.subList(0, row.indexOf(texts.get(0))).stream().allMatch(String::isEmpty)
                && column(above, row.indexOf(texts.get(0))).noneMatch(texts.get(0)::equals);
    }

    /** A footnote is a single text, either alone on its line or set off from the table by an empty row. */
    private static boolean isFootnote(List<String> row, List<List<String>> above, int width) {
        if (width < 2 || filled(row) != 1 || row.get(0).isEmpty() || isNumber(row.get(0))) {
            return false;
        }
        int before = above.size() - 1;
        while (before > 0 && filled(above.get(before)) == 1 && width > 2) {
            before--;
        }
        return (row.size() == 1 && !row.get(0).contains(CsvDialect.QUOTE))
                || (width > 2 && filled(above.get(before)) == 0);
    }

    private static void skip(List<String> row, String why, List<List<String>> skipped, List<String> notes) {
        String text = row.stream().filter(value -> !value.isBlank()).collect(Collectors.joining(", "));
        if (!text.isEmpty()) {
            skipped.add(row);
            String shown = text.length() > LONGEST_QUOTATION ? text.substring(0, LONGEST_QUOTATION) + "..." : text;
            notes.add("\"" + shown + "\" is left out " + why);
        }
    }

    private static Stream<String> column(List<List<String>> rows, int index) {
        return rows.stream().filter(row -> index < row.size()).map(row -> row.get(index));
    }

    public static long filled(List<String> row) {
        return row.stream().filter(value -> !value.isBlank()).count();
    }

    private static boolean isNumber(String text) {
        return WrittenNumbers.withDecimalPoint(text) != null || WrittenNumbers.withDecimalComma(text) != null;
    }

    /** As in Spark, a column without a name is called _c0, and one of several with the same name gets its index appended. */
    private static List<String> unique(List<String> given) {
        Map<String, Long> counts = given.stream()
                .collect(Collectors.groupingBy(name -> name.toLowerCase(Locale.ROOT), Collectors.counting()));
        List<String> names = new ArrayList<>();
        for (String name : given) {
            boolean isShared = counts.getOrDefault(name.toLowerCase(Locale.ROOT), 0L) > 1;
            names.add(name.isEmpty() ? "_c" + names.size() : ComposedText.of(name) + (isShared ? names.size() : ""));
        }
        return names;
    }
}
