package org.quorumsgd.features;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.quorumsgd.config.InvalidInputException;

/** Turns rows into records (see {@link Column}), for training, scoring and serving alike. It is thread-safe. */
public final class RecordWriter {
    private final Column[] columns;
    private final RecordLayout layout;
    private final int numbers;
    private final int[] withLongCodes;
    private final boolean hasExactOffset;

    public RecordWriter(Preprocessing preprocessing) {
        columns = preprocessing.columns().toArray(Column[]::new);
        layout = preprocessing.layout();
        numbers = preprocessing.recordNumbers();
        withLongCodes = IntStream.range(0, columns.length)
                .filter(i -> preprocessing.hasLongCodes(columns[i].name()))
                .toArray();
        hasExactOffset = ExactOffset.of(preprocessing).isPresent();
    }

    /**
     * Returns the record of a row.
     *
     * @param header how many values to leave free before it
     * @throws InvalidInputException if an array has another length than in training, or a code has lost digits
     */
    public float[] record(RawRow row, int header) {
        float[] record = new float[header + numbers];
        int at = header;
        for (int i = 0; i < columns.length; i++) {
            switch (columns[i].kind()) {
                case NUMBER, DATE -> record[at] = (float) row.number(i, 0);
                case CATEGORY -> record[at] = row.category(i);
                case NUMBERS -> {
                    requireLength(row, i, columns[i].numbers());
                    for (int j = 0; j < columns[i].numbers(); j++) {
                        record[at + j] = (float) row.number(i, j);
                    }
                }
                case TEXT -> record = withEntries(record, ofWords(entries(i).words(row.text(i))));
                case SPARSE -> {
                    requireLength(row, i, entries(i).dimension());
                    record = withEntries(record, row.entries(i));
                }
            }
            at += columns[i].numbers();
        }
        for (int i : withLongCodes) {
            if (!row.isInteger(i) && Double.isFinite(row.number(i, 0)) && Math.abs(row.number(i, 0)) > 0x1p53) {
                throw InvalidInputException.of("Invalid value of column " + columns[i].name() + ": " + row.number(i, 0)
                        + " (expected an integer with all its digits, as in training)");
            }
        }
        layout.derive(record, header, row);
        return hasExactOffset ? ExactOffset.withRemainder(record, row.offset()) : record;
    }

    private Transform.Entries entries(int column) {
        return (Transform.Entries) columns[column].transform();
    }

    private static float[] ofWords(int[] words) {
        float[] entries = new float[2 * words.length];
        for (int i = 0; i < words.length; i++) {
            entries[2 * i] = words[i];
            entries[2 * i + 1] = HashedWords.value(words.length);
        }
        return entries;
    }

    private static float[] withEntries(float[] record, float[] entries) {
        float[] longer = Arrays.copyOf(record, record.length + 1 + entries.length);
        longer[record.length] = entries.length / 2f;
        System.arraycopy(entries, 0, longer, record.length + 1, entries.length);
        return longer;
    }

    private void requireLength(RawRow row, int column, int expected) {
        if (row.length(column) != 0 && row.length(column) != expected) {
            throw InvalidInputException.of("Invalid row: " + row.length(column) + " values in column "
                    + columns[column].name() + " (expected " + expected + " values, as in training)");
        }
    }
}
