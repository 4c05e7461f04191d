package org.quorumsgd.data.text;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Decides whether a header is one name short because each row begins with its own name, as R's write.table writes it. */
public record RowNames(CsvDialect dialect, String head, ReaderOptions options) {
    /** The option that settles it. */
    public static final String OPTION = "rowNames";

    /** Returns the layout with a first column for the names of the rows, if the file has them. */
    public TableLayout in(TableLayout layout, List<List<String>> sample) {
        List<List<String>> rows = data(layout, sample);
        Optional<Boolean> stated = options.flag(OPTION);
        if (!layout.header() || rows.isEmpty() || stated.equals(Optional.of(false))) {
            return layout;
        }
        if (layout.endsWithSeparator()) {
            if (stated.isPresent()) {
                return layout.withRowNames();
            }
            return areNames(rows)
                    ? layout.withNote("the rows have one value more than the header, and the last is taken as empty;"
                            + " if they begin with row names, set the option " + OPTION + "=true")
                    : layout;
        }
        // The mode PERMISSIVE cuts off the last value of such rows.
        boolean cuts =
                options.get("mode").filter("PERMISSIVE"::equalsIgnoreCase).isPresent();
        return isShort(layout, sample) && (stated.isPresent() || (!cuts && areNames(rows) && !maySplitNumbers(rows)))
                ? layout.withRowNames()
                : layout;
    }

    /** Returns whether most rows have one value more than the layout has names, and none has as many. */
    public static boolean isShort(TableLayout layout, List<List<String>> sample) {
        List<List<String>> rows = data(layout, sample);
        int names = layout.names().size();
        return layout.header()
                && TableLayout.usualWidth(rows) == names + 1
                && rows.stream().noneMatch(row -> row.size() == names);
    }

    private static List<List<String>> data(TableLayout layout, List<List<String>> sample) {
        return sample.stream()
                .skip(1)
                .filter(row -> TableLayout.filled(row) > 0 && !layout.skipped().contains(row))
                .toList();
    }

    /** As in R, names are unique. Fractions are measurements. */
    private static boolean areNames(List<List<String>> rows) {
        List<String> first = rows.stream().map(row -> row.get(0)).toList();
        return first.stream().distinct().count() == first.size()
                && first.stream().noneMatch(String::isEmpty)
                && !first.stream().allMatch(name -> name.matches("-?\\d*[.,]\\d+"));
    }

    /** Returns whether the additional value may be the decimals of a number, as in {@code Lyon,1,5}. R would have quoted the name. */
    private boolean maySplitNumbers(List<List<String>> rows) {
        return dialect.separator().equals(",")
                && !head.contains("\n\"" + rows.get(0).get(0) + "\",")
                && rows.stream().flatMap(List::stream).noneMatch(value -> value.matches("-?\\d*\\.\\d+"))
                && IntStream.range(1, rows.get(0).size())
                        .anyMatch(i -> rows.stream()
                                .filter(row -> i < row.size())
                                .allMatch(row -> (row.get(i - 1) + "," + row.get(i)).matches("-?\\d+,\\d+")));
    }
}
