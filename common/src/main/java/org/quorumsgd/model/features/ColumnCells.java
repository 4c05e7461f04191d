package org.quorumsgd.model.features;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Moves the value of a column that holds a single one between records. A <em>cell</em> consists of all numbers of a record that depend on the
 * column. Its first number tells values apart: the index of a code, or else the shifted number, or else the column's own.
 */
public final class ColumnCells {
    private final RecordLayout layout;
    private final int column;
    private final int[] places;

    public ColumnCells(Preprocessing preprocessing, RecordLayout layout, int column) {
        this.layout = layout;
        this.column = column;
        List<Column> all = preprocessing.allColumns();
        int first = exact(preprocessing, column)
                .map(derived -> all.indexOf(derived.column()))
                .orElse(column);
        places = IntStream.concat(IntStream.of(first), IntStream.range(0, all.size()))
                .distinct()
                .filter(each -> layout.dependsOn(each, column))
                .flatMap(each ->
                        IntStream.range(0, all.get(each).numbers()).map(j -> layout.begin(each, new float[0], 0) + j))
                .toArray();
    }

    /** Returns the derived column that a cell begins with, if there is one. */
    static Optional<Derived> exact(Preprocessing preprocessing, int column) {
        List<Derived> own = preprocessing.derived().stream()
                .filter(each -> each.sources().contains(column))
                .toList();
        return own.stream()
                .filter(Code.class::isInstance)
                .findFirst()
                .or(() -> own.stream().filter(ShiftedNumber.class::isInstance).findFirst());
    }

    /** Returns the cell of the record that begins at {@code from}. */
    public float[] of(float[] record, int from) {
        float[] cell = new float[places.length];
        for (int j = 0; j < cell.length; j++) {
            cell[j] = record[from + places[j]];
        }
        return cell;
    }

    /** Returns the first number of that cell. */
    public float first(float[] record, int from) {
        return record[from + places[0]];
    }

    /** Returns a copy of a record with the value of a cell. Statistics of pairs are looked up again. */
    public float[] with(float[] record, int from, float[] cell) {
        float[] donor = record.clone();
        for (int j = 0; j < cell.length; j++) {
            donor[from + places[j]] = cell[j];
        }
        return layout.mixed(record, donor, column, from);
    }
}
