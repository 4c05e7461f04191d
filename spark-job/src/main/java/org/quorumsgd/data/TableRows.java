package org.quorumsgd.data;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.features.InputBatch;

/**
 * Rows of one or more files as examples. A record is the label, as a class or a number, the row's weight, and its numbers.
 *
 * @param meanWeight of the training rows
 * @param positions those of all files' rows, one after another, that are meant; null for all
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares examples
record TableRows(TablePreparation preparation, float meanWeight, List<RecordFile> files, int @Nullable [] positions)
        implements Examples {
    /** Before a row's numbers. */
    static final int HEADER = 2;

    @Override
    public int size() {
        return positions != null
                ? positions.length
                : files.stream().mapToInt(RecordFile::size).reduce(0, Math::addExact);
    }

    @Override
    public void write(int position, InputBatch batch, int example) {
        float[] record = new float[HEADER + preparation.numbers()];
        int row = row(position);
        RecordFile file = file(row);
        file.read(row - first(file), record);
        preparation.copyFeatures(record, HEADER, batch.dense(), example * preparation.features());
    }

    @Override
    public float target(int position) {
        int row = row(position);
        RecordFile file = file(row);
        return (file.read(row - first(file), 0) - preparation.targetMean()) / preparation.targetDeviation();
    }

    @Override
    public float weight(int position) {
        int row = row(position);
        RecordFile file = file(row);
        return file.read(row - first(file), 1) / meanWeight;
    }

    private int row(int position) {
        return positions != null ? positions[position] : position;
    }

    private RecordFile file(int row) {
        int left = row;
        for (RecordFile file : files) {
            if (left < file.size()) {
                return file;
            }
            left -= file.size();
        }
        throw new IndexOutOfBoundsException("Invalid row: " + row);
    }

    private int first(RecordFile file) {
        int first = 0;
        for (RecordFile each : files) {
            if (each == file) {
                return first;
            }
            first += each.size();
        }
        throw new IllegalArgumentException("not one of the files");
    }

    @Override
    public Examples select(int[] selected) {
        int[] rows = new int[selected.length];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = row(selected[i]);
        }
        return new TableRows(preparation, meanWeight, files, rows);
    }
}
