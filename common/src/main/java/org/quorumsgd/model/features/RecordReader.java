package org.quorumsgd.model.features;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns a record back into values that give the same record. Free text and sparse vectors are not restored. */
public final class RecordReader {
    private final Preprocessing preprocessing;
    private final RecordLayout layout;
    private final float[] record;

    public RecordReader(Preprocessing preprocessing, float[] record) {
        this.preprocessing = preprocessing;
        this.layout = preprocessing.layout();
        this.record = record;
    }

    /** Returns numbers, lists of numbers and texts by the columns' names, with null for what is missing. */
    public Map<String, @Nullable Object> row() {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        preprocessing.columns().forEach(column -> row.put(column.name(), value(column, row.size())));
        return row;
    }

    private @Nullable Object value(Column column, int index) {
        return column.kind().codec.read(column, element -> number(index, element));
    }

    /** Returns one of a column's numbers, or the index of its category, as exactly as the record has it; null if it is missing. */
    public @Nullable Number number(int column, int element) {
        double x = record[layout.begin(column, record, 0) + element];
        for (int i = 0; i < preprocessing.derived().size(); i++) {
            Derived derived = preprocessing.derived().get(i);
            float value = record[layout.begin(preprocessing.columns().size() + i, record, 0)];
            if (derived instanceof ShiftedNumber shifted
                    && shifted.source() == column
                    && shifted.element() == element) {
                x = shifted.origin() + value;
            } else if (derived instanceof Code code
                    && code.source() == column
                    && code.element() == element
                    && value >= 0) {
                long key = Long.parseLong(code.column().categories().get((int) value));
                if (!Code.isFraction(key)) {
                    return key;
                }
            }
        }
        return Double.isFinite(x) ? (Number) x : null;
    }
}
