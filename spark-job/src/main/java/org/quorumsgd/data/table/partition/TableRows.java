package org.quorumsgd.data.table.partition;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ColumnCells;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.FeatureWriter;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.learning.Examples;
import org.quorumsgd.model.task.Label;

/**
 * Rows of a table as examples.
 *
 * @param meanWeight the mean weight of the training rows
 * @param rows gives the header and the record of the row at a position
 */
record TableRows(
        Preprocessing preprocessing,
        RecordHeader header,
        RecordLayout layout,
        float meanWeight,
        int size,
        IntFunction<float[]> rows)
        implements Examples {

    /** Returns the rows of several files, one file after another. */
    static TableRows of(Preprocessing preprocessing, RecordHeader header, float meanWeight, List<RecordFile> files) {
        RecordFile[] filled = files.stream().filter(file -> file.size() > 0).toArray(RecordFile[]::new);
        int[] firsts = new int[filled.length + 1];
        for (int i = 0; i < filled.length; i++) {
            firsts[i + 1] = Math.addExact(firsts[i], filled[i].size());
        }
        return new TableRows(
                preprocessing, header, preprocessing.layout(), meanWeight, firsts[filled.length], position -> {
                    int found = Arrays.binarySearch(firsts, position);
                    int file = found >= 0 ? found : -found - 2;
                    return filled[file].read(position - firsts[file]);
                });
    }

    @Override
    public void write(int[] positions, InputBatch batch, float[] targets) {
        FeatureWriter writer = layout.writer(batch);
        List<Label> labels = preprocessing.task().labels();
        Optional<ExactOffset> offset = ExactOffset.of(preprocessing);
        for (int b = 0; b < positions.length; b++) {
            float[] row = rows.apply(positions[b]);
            writer.write(row, header.length());
            for (int label = 0; label < labels.size(); label++) {
                targets[b * labels.size() + label] = target(row, label, labels.get(label), offset);
            }
        }
    }

    @Override
    public int labels() {
        return header.labels();
    }

    @Override
    public float[] offsets(int[] positions) {
        return ExactOffset.of(preprocessing).isPresent() ? new float[0] : scaledOffsets(positions);
    }

    @Override
    public float[] bases(int[] positions) {
        return ExactOffset.of(preprocessing)
                .map(offset -> {
                    double scale = preprocessing.task().labels().get(0).scale();
                    float[] bases = new float[positions.length];
                    for (int b = 0; b < bases.length; b++) {
                        bases[b] = (float) (offset.base(rows.apply(positions[b]), header.length()) / scale);
                    }
                    return bases;
                })
                .orElseGet(() -> new float[0]);
    }

    private float[] scaledOffsets(int[] positions) {
        float[] offsets = new float[layout.hasOffset() ? positions.length : 0];
        for (int b = 0; b < offsets.length; b++) {
            offsets[b] = layout.offset(rows.apply(positions[b]), header.length());
        }
        return offsets;
    }

    @Override
    public float target(int position) {
        return target(rows.apply(position), 0, preprocessing.task().labels().get(0), ExactOffset.of(preprocessing));
    }

    private float target(float[] row, int label, Label scaling, Optional<ExactOffset> offset) {
        return offset.isPresent()
                ? scaling.target(header.label(row, label) - offset.get().base(row, header.length()))
                : scaling.target(header.label(row, label));
    }

    @Override
    public float weight(int position) {
        return rows.apply(position)[RecordHeader.WEIGHT] / meanWeight;
    }

    @Override
    public double time(int position) {
        return header.time(rows.apply(position));
    }

    @Override
    public Examples select(int[] selected) {
        return new TableRows(
                preprocessing, header, layout, meanWeight, selected.length, position -> rows.apply(selected[position]));
    }

    @Override
    public List<String> columns() {
        return preprocessing.columns().stream().map(Column::name).toList();
    }

    @Override
    public Examples permuted(int column, int[] donors) {
        return new TableRows(
                preprocessing,
                header,
                layout,
                meanWeight,
                size,
                position -> layout.mixed(rows.apply(position), rows.apply(donors[position]), column, header.length()));
    }

    @Override
    public float[][] cells(int column) {
        ColumnCells cells = new ColumnCells(preprocessing, layout, column);
        return IntStream.range(0, size)
                .mapToObj(position -> cells.of(rows.apply(position), header.length()))
                .toArray(float[][]::new);
    }

    @Override
    public Examples with(int column, float[] cell) {
        ColumnCells cells = new ColumnCells(preprocessing, layout, column);
        return new TableRows(
                preprocessing,
                header,
                layout,
                meanWeight,
                size,
                position -> cells.with(rows.apply(position), header.length(), cell));
    }
}
