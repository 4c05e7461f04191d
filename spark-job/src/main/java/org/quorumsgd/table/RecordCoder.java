package org.quorumsgd.table;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.features.Transform;

/** Turns training rows into the bytes that agents keep: little-endian floats of the label, the weight and the row's record. */
final class RecordCoder implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The number of values before the record. */
    static final int HEADER = 2;

    private final SelectedColumns columns;
    private final FeatureCoder features;
    private final Map<String, Integer> classes = new HashMap<>();
    private final double[] classWeights;

    /** Where one-hot categories stand. Unseen ones are stored as missing, which the data's SHA-256 in a manifest depends on. */
    private final int[] oneHot;

    /** @param classWeights by which a row's own weight is multiplied; none for no such weights */
    RecordCoder(SelectedColumns columns, Preprocessing preprocessing, List<Double> classWeights) {
        this.columns = columns;
        this.features = new FeatureCoder(preprocessing);
        this.classWeights =
                classWeights.stream().mapToDouble(Double::doubleValue).toArray();
        preprocessing.classes().forEach(name -> classes.put(name, classes.size()));
        IntStream.Builder places = IntStream.builder();
        int at = HEADER;
        for (Column column : preprocessing.columns()) {
            if (column.transform() instanceof Transform.OneHot) {
                places.add(at);
            }
            at += column.numbers();
        }
        oneHot = places.build().toArray();
    }

    /** Encodes a row of {@link SelectedColumns#select} that has a label. */
    byte[] bytes(InternalRow row) {
        float[] values = features.record(row, SelectedColumns.FIRST_FEATURE, HEADER);
        double weight = row.getFloat(SelectedColumns.WEIGHT);
        if (classes.isEmpty()) {
            values[0] = (float) row.getDouble(SelectedColumns.LABEL);
        } else {
            Integer index = classes.get(LabelName.of(columns.label(row)));
            if (index == null) {
                throw TableDealer.changedSource();
            }
            values[0] = index;
            weight *= classWeights.length == 0 ? 1 : classWeights[index];
        }
        values[1] = (float) weight;
        for (int place : oneHot) {
            values[place] = values[place] == Column.UNSEEN ? Float.NaN : values[place];
        }
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (float value : values) {
            bytes.putInt(Float.floatToIntBits(value + 0f)); // one 0 and one NaN, so that equal rows have equal bytes
        }
        return bytes.array();
    }
}
