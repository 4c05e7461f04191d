package org.quorumsgd.model.features;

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
            record = columns[i].kind().codec.write(columns[i], row, i, record, at);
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
}
