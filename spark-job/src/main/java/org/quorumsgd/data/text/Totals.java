package org.quorumsgd.data.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.values.WrittenNumbers;

/** Tells a row of totals from a row of data that begins with such a word, as that of the company Total does. */
final class Totals {
    /** A number that exceeds all of its column by this factor is no ordinary value. */
    private static final double FAR = 3;

    private static final List<Function<String, @Nullable Double>> FORMS =
            List.of(WrittenNumbers::withDecimalPoint, WrittenNumbers::withDecimalComma);

    private Totals() {}

    /** One cell of the row beside its column, with one decimal separator. */
    private static final class Column {
        private final int index;
        private final Function<String, @Nullable Double> form;
        private final double total;
        private double sum;
        private double magnitudes;
        private double largest;

        Column(int index, Function<String, @Nullable Double> form, double total) {
            this.index = index;
            this.form = form;
            this.total = total;
        }

        void add(List<String> row) {
            Double number = index < row.size() ? form.apply(row.get(index)) : null;
            if (number != null) {
                sum += number;
                magnitudes += Math.abs(number);
                largest = Math.max(largest, Math.abs(number));
            }
        }

        /** A spreadsheet sums the values before it rounds them. */
        boolean isSum() {
            return magnitudes > 0 && Math.abs(total - sum) <= 0.005 * Math.abs(sum) + 1e-4 * magnitudes;
        }

        boolean isFar() {
            return largest > 0 && Math.abs(total) > FAR * largest;
        }
    }

    /**
     * Returns whether a row's numbers are the sums of their columns: at least half of them, or one that is no ordinary value. The others may be means.
     *
     * @throws InvalidInputException if a row to learn from is neither that nor like the rows above
     */
    static boolean areSums(List<String> row, Stream<List<String>> above, boolean isScored) {
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < row.size(); i++) {
            for (Function<String, @Nullable Double> form : FORMS) {
                Double total = form.apply(row.get(i));
                if (total != null) {
                    columns.add(new Column(i, form, total));
                }
            }
        }
        above.forEach(each -> columns.forEach(column -> column.add(each)));
        if (2 * cells(columns.stream().filter(Column::isSum)) >= cells(columns.stream())
                || columns.stream().anyMatch(column -> column.isSum() && column.isFar())) {
            return true;
        }
        if (!isScored && columns.stream().anyMatch(Column::isFar)) {
            throw InvalidInputException.of(
                    "Invalid last row: " + PlainLine.of(String.join(", ", row))
                            + " (expected the sums of the rows above it, or values like theirs; remove the row, or move it up if it is data)");
        }
        return false;
    }

    private static long cells(Stream<Column> columns) {
        return columns.mapToInt(column -> column.index).distinct().count();
    }
}
