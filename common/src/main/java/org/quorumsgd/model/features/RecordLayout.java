package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Where the values of each column stand in a record (see {@link Column}), and where its features go. It is immutable. */
public final class RecordLayout {
    private final List<Column> columns;
    private final Transform[] transforms;
    /** For a column with entries, -1 minus the number of such columns before it. */
    private final int[] begins;

    private final int[] firstLookups;
    private final int[] withOwnInput;
    private final int numbers;
    private final byte[] links;

    private final List<Derived> derived;

    /** The number of the table's own columns. */
    private final int given;

    /** For each of those, the index of its code if it is a single number with one, and otherwise its own. */
    private final int[] categorical;

    RecordLayout(Preprocessing preprocessing) {
        columns = preprocessing.allColumns();
        derived = preprocessing.derived();
        given = preprocessing.columns().size();
        categorical = IntStream.range(0, given).toArray();
        for (int i = 0; i < derived.size(); i++) {
            if (derived.get(i) instanceof Code code
                    && columns.get(code.source()).numbers() == 1) {
                categorical[code.source()] = given + i;
            }
        }
        transforms = columns.stream().map(Column::transform).toArray(Transform[]::new);
        begins = new int[transforms.length];
        firstLookups = new int[transforms.length + 1];
        int next = 0;
        int withEntries = 0;
        for (int i = 0; i < transforms.length; i++) {
            begins[i] = columns.get(i).kind().hasEntries() ? -1 - withEntries++ : next;
            next += columns.get(i).numbers();
            firstLookups[i + 1] = firstLookups[i] + transforms[i].lookups();
        }
        numbers = next;
        links = new byte[firstLookups[transforms.length]];
        for (int i = 0; i < transforms.length; i++) {
            transforms[i].link(links, firstLookups[i]);
        }
        withOwnInput = IntStream.range(0, transforms.length)
                .filter(i -> transforms[i].ownInput("").isPresent())
                .toArray();
    }

    /** Returns a writer that fills the batch from its first example on. */
    public FeatureWriter writer(InputBatch batch) {
        return new FeatureWriter(this, batch);
    }

    /** Returns whether the last column is an offset. */
    public boolean hasOffset() {
        return given > 0 && transforms[given - 1] instanceof Transform.Offset;
    }

    /** Returns what is added to the outputs for the record that begins at {@code from}. There must be an offset. */
    public float offset(float[] record, int from) {
        return ((Transform.Offset) transforms[given - 1]).of(record[from + begins[given - 1]]);
    }

    /** Writes the derived columns of a record that begins at {@code from} and has all others. */
    public void derive(float[] record, int from, ExactNumbers row) {
        for (int i = 0; i < derived.size(); i++) {
            int at = from + begins[given + i];
            if (derived.get(i) instanceof ShiftedNumber shifted) {
                record[at] = shifted.of(row);
            } else if (derived.get(i) instanceof Code code) {
                record[at] = code.of(row);
            } else if (derived.get(i) instanceof Day day) {
                record[at] = day.index(record[from + begins[day.source()]]);
            } else if (derived.get(i) instanceof Cell cell) {
                record[at] = cell.index(record[from + begins[cell.source()] + cell.element()]);
            } else if (derived.get(i) instanceof LabelStatistics statistics) {
                statistics.write(statistics.key(this, record, from), record, at);
            }
        }
    }

    /** Returns a training row's record with the label statistics that it would get as a new row. */
    public float[] asNew(float[] training) {
        float[] record = training.clone();
        for (int i = 0; i < derived.size(); i++) {
            if (derived.get(i) instanceof LabelStatistics statistics) {
                statistics.write(statistics.key(this, record, 0), record, begins[given + i]);
            }
        }
        return record;
    }

    /** Returns the record of a row that consists of numbers, which are given one column after another. */
    public float[] record(double[] values) {
        float[] record = new float[numbers];
        for (int j = 0; j < values.length; j++) {
            record[j] = (float) values[j];
        }
        derive(record, 0, (column, element) -> values[begins[column] + element]);
        return record;
    }

    /** Returns whether a column is another one, or is derived from it. */
    public boolean dependsOn(int column, int source) {
        if (column < given) {
            return column == source;
        }
        for (int each : derived.get(column - given).sources()) {
            if (dependsOn(each, source)) {
                return true;
            }
        }
        return false;
    }

    /** Compares a column's value in the record that begins at {@code from} with the training rows. */
    public Column.Status status(int column, float[] record, int from) {
        Column.Status status = columns.get(column).status(record, begin(column, record, from));
        return categorical[column] > column && record[from + begins[categorical[column]]] == Column.UNSEEN
                ? Column.Status.UNSEEN
                : status;
    }

    /** Returns the categorical column that a column of the table is, or that its single number is a code of. */
    public Optional<Column> categories(int column) {
        return Optional.of(columns.get(categorical[column]))
                .filter(each -> each.isCategory() || each.kind().hasKeys());
    }

    /**
     * Returns a record that has one column's value from another record. Both records begin at {@code from}, and what stands before that is
     * taken from the first one.
     */
    public float[] mixed(float[] record, float[] other, int column, int from) {
        int begin = begin(column, record, from);
        int end = begin + length(column, record, begin);
        int otherBegin = begin(column, other, from);
        int otherLength = length(column, other, otherBegin);
        float[] mixed = Arrays.copyOf(record, begin + otherLength + record.length - end);
        System.arraycopy(other, otherBegin, mixed, begin, otherLength);
        System.arraycopy(record, end, mixed, begin + otherLength, record.length - end);
        for (int i = given; i < transforms.length; i++) {
            if (!dependsOn(i, column)) {
                continue;
            }
            int at = from + begins[i];
            if (derived.get(i - given) instanceof LabelStatistics pair
                    && pair.sources().size() > 1) {
                pair.write(pair.key(this, mixed, from), mixed, at);
            } else {
                System.arraycopy(other, at, mixed, at, columns.get(i).numbers());
            }
        }
        return mixed;
    }

    /** Returns the number of values of a column that begins at this place in a record. */
    public int length(int column, float[] record, int begin) {
        return begins[column] >= 0 ? columns.get(column).numbers() : 1 + 2 * (int) record[begin];
    }

    /** Returns where one of {@link Preprocessing#allColumns} stands in the record that begins at {@code from}. */
    public int begin(int column, float[] record, int from) {
        if (begins[column] >= 0) {
            return from + begins[column];
        }
        int begin = from + numbers;
        for (int skipped = begins[column]; skipped < -1; skipped++) {
            begin += 1 + 2 * (int) record[begin];
        }
        return begin;
    }

    int columns() {
        return transforms.length;
    }

    Transform transform(int column) {
        return transforms[column];
    }

    int firstLookup(int column) {
        return firstLookups[column];
    }

    /** Returns the {@link SparseRows#chain links} of the shared lookups. The caller must not write to them. */
    public byte[] links() {
        return links;
    }

    int[] withOwnInput() {
        return withOwnInput;
    }
}
