package org.quorumsgd.table;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.quorumsgd.data.Examples;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.FeatureWriter;
import org.quorumsgd.features.InputBatch;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.features.RecordLayout;

/**
 * Rows of a table as examples.
 *
 * @param meanWeight the mean weight of the training rows
 * @param rows gives the label, the weight and the record of the row at a position
 */
record TableRows(
        Preprocessing preprocessing, RecordLayout layout, float meanWeight, int size, IntFunction<float[]> rows)
        implements Examples {

    /** Returns the rows of several files, one file after another. */
    static TableRows of(Preprocessing preprocessing, float meanWeight, List<RecordFile> files) {
        RecordFile[] filled = files.stream().filter(file -> file.size() > 0).toArray(RecordFile[]::new);
        int[] firsts = new int[filled.length + 1];
        for (int i = 0; i < filled.length; i++) {
            firsts[i + 1] = Math.addExact(firsts[i], filled[i].size());
        }
        return new TableRows(preprocessing, preprocessing.layout(), meanWeight, firsts[filled.length], position -> {
            int found = Arrays.binarySearch(firsts, position);
            int file = found >= 0 ? found : -found - 2;
            return filled[file].read(position - firsts[file]);
        });
    }

    @Override
    public void write(int[] positions, InputBatch batch, float[] targets) {
        FeatureWriter writer = layout.writer(batch);
        for (int b = 0; b < positions.length; b++) {
            float[] row = rows.apply(positions[b]);
            writer.write(row, RecordCoder.HEADER);
            targets[b] = preprocessing.target(row[0]);
        }
    }

    @Override
    public float target(int position) {
        return preprocessing.target(rows.apply(position)[0]);
    }

    @Override
    public float weight(int position) {
        return rows.apply(position)[1] / meanWeight;
    }

    @Override
    public Examples select(int[] selected) {
        return new TableRows(
                preprocessing, layout, meanWeight, selected.length, position -> rows.apply(selected[position]));
    }

    @Override
    public List<String> columns() {
        return preprocessing.columns().stream().map(Column::name).toList();
    }

    @Override
    public Examples permuted(int column, int[] donors) {
        return new TableRows(
                preprocessing,
                layout,
                meanWeight,
                size,
                position ->
                        layout.mixed(rows.apply(position), rows.apply(donors[position]), column, RecordCoder.HEADER));
    }
}
