package org.quorumsgd.data.table.partition;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.FeatureCoder;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.data.table.scan.LabelName;
import org.quorumsgd.data.table.select.Role;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.task.RawLabels;

/** Turns training rows into the bytes that agents keep: little-endian floats of the {@link RecordHeader} and the row's record. */
@DefaultSerializer(JavaSerializer.class) // Kryo cannot read unmodifiable lists
final class RecordCoder implements Serializable {
    private static final long serialVersionUID = 1L;

    private static final int SAMPLED_LABELS = 1 << 15;

    private final RecordHeader header;
    private final Preprocessing preprocessing;

    private final SelectedColumns columns;
    private final FeatureCoder features;
    private final Map<String, Integer> classes = new HashMap<>();
    private final double[] classWeights;

    /** Where one-hot categories stand. Unseen ones are stored as missing. */
    private final int[] oneHot;

    /** @param classWeights by which a row's own weight is multiplied; none for no such weights */
    RecordCoder(SelectedColumns columns, RecordHeader header, Preprocessing preprocessing, List<Double> classWeights) {
        this.header = header;
        this.preprocessing = preprocessing;
        this.columns = columns;
        this.features = new FeatureCoder(
                preprocessing, columns.features().stream().map(Feature::storage).toList());
        this.classWeights =
                classWeights.stream().mapToDouble(Double::doubleValue).toArray();
        preprocessing.classes().forEach(name -> classes.put(name, classes.size()));
        IntStream.Builder places = IntStream.builder();
        int at = header.length();
        for (Column column : preprocessing.columns()) {
            if (column.transform() instanceof Transform.OneHot) {
                places.add(at);
            }
            at += column.numbers();
        }
        oneHot = places.build().toArray();
    }

    RecordHeader header() {
        return header;
    }

    /** Returns empty moments of the labels in one of so many pieces of the table. */
    LabelScaling labelScaling(int pieces) {
        return new LabelScaling(
                header, preprocessing, columns.roles().scalesRobustly() ? Math.max(2, SAMPLED_LABELS / pieces) : 0);
    }

    /** Decodes what {@link #bytes} returns. */
    static float[] floats(byte[] bytes) {
        float[] values = new float[bytes.length / Float.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(values);
        return values;
    }

    /** Encodes a row of {@link SelectedColumns#select} that has a label. */
    byte[] bytes(InternalRow row) {
        float[] values = features.record(row, Role.placeOfFeature(0), header.length());
        RawLabels labels = labels(row);
        for (int label = 0; label < header.labels(); label++) {
            header.put(values, label, preprocessing.task().read(labels, label));
        }
        double weight = row.getFloat(Role.WEIGHT.place());
        values[RecordHeader.WEIGHT] =
                (float) (classWeights.length == 0 ? weight : weight * classWeights[(int) values[0]]);
        if (header.timed()) {
            header.putTime(values, row.getDouble(Role.TIME.place()));
        }
        for (int place : oneHot) {
            values[place] = values[place] == Column.UNSEEN ? Float.NaN : values[place];
        }
        return bytes(values);
    }

    static byte[] bytes(float[] values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (float value : values) {
            bytes.putInt(Float.floatToIntBits(value + 0f)); // one 0 and one NaN, so that equal rows have equal bytes
        }
        return bytes.array();
    }

    private RawLabels labels(InternalRow row) {
        return new RawLabels() {
            @Override
            public double number(int label) {
                return columns.number(row, label);
            }

            @Override
            public int classIndex(int label) {
                Integer index = classes.get(LabelName.of(columns.label(row)));
                if (index == null) {
                    throw TableDealer.changedSource();
                }
                return index;
            }
        };
    }
}
