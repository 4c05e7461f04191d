package org.quorumsgd.data.table.column;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.BinFitter;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ColumnCodec;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.random.RandomStreams;

/** A Spark ML vector that is too long to be made dense. Only its finite values other than 0 count. */
public record SparseKind() implements ColumnKind {
    /** Up to here every index is exact as a float. */
    private static final int LONGEST = 1 << 24;

    /** In Spark SQL, a vector has a type, a size, indices and values. A dense one has no size and no indices. */
    private static final int FIELDS = 4;

    @Override
    public boolean isOf(DataType type) {
        return ColumnCasts.isVector(type);
    }

    @Override
    public String expected() {
        return "a sparse vector";
    }

    @Override
    public List<StatedKinds.Kind> treatments() {
        return List.of(StatedKinds.Kind.NUMBER);
    }

    @Override
    public org.apache.spark.sql.Column select(StructField field) {
        return TableReading.quoted(field.name());
    }

    @Override
    public int length(InternalRow row, int place) {
        InternalRow vector = row.getStruct(place, FIELDS);
        return vector.getByte(0) == 0 ? vector.getInt(1) : vector.getArray(3).numElements();
    }

    @Override
    public float[] entries(InternalRow row, int place, Map<UTF8String, Integer> unused) {
        InternalRow vector = row.getStruct(place, FIELDS);
        ArrayData indices = vector.getByte(0) == 0 ? vector.getArray(2) : null;
        ArrayData values = vector.getArray(3);
        return ColumnCodec.nonZero(
                values.numElements(), j -> indices == null ? j : indices.getInt(j), values::getDouble);
    }

    @Override
    public long hash(long hash, InternalRow row, int place, boolean exact) {
        float[] entries = entries(row, place, Map.of());
        long all = RandomStreams.absorb(hash, length(row, place));
        for (int at = 0; at < entries.length; at += 2) {
            all = NumberStorage.hash(RandomStreams.absorb(all, (long) entries[at]), entries[at + 1]);
        }
        return all;
    }

    @Override
    public void scan(InternalRow row, int place, boolean training, ColumnScan scan) {
        scan.addVector(length(row, place), training ? entries(row, place, Map.of()).length / 2 : 0);
    }

    @Override
    public double sample(InternalRow row, int place) {
        return meanMagnitude(entries(row, place, Map.of()));
    }

    /** Returns NaN if there are no entries. */
    static float meanMagnitude(float[] entries) {
        double sum = 0;
        for (int at = 1; at < entries.length; at += 2) {
            sum += Math.abs(entries[at]);
        }
        return (float) (2 * sum / entries.length);
    }

    @Override
    public int sampleCost(ColumnScan scan) {
        return 1;
    }

    @Override
    public void check(ColumnScan scan, BiConsumer<String, String> invalid) {
        ColumnKind.super.check(scan, invalid);
        if (scan.length() > LONGEST) {
            invalid.accept("vectors of length " + scan.length(), "at most " + LONGEST);
        }
    }

    @Override
    public Column fit(Feature feature, Fitting fitting) {
        Transform entries = new Transform.Entries(
                fitting.scan().length(), scale(fitting.sample().get()));
        Column fresh = Column.of(feature.name(), Column.Kind.SPARSE, 0, entries);
        return fitting.earlier()
                .filter(was -> was.kind() == fresh.kind() && was.length() == fresh.length())
                .orElse(fresh);
    }

    /** Returns the median of the rows' mean magnitudes, or 1. */
    static float scale(float[] magnitudes) {
        return BinFitter.fit(0, CalendarPart.NONE, Arrays.copyOf(magnitudes, magnitudes.length + 1), 0)
                .map(BinnedNumber::median)
                .filter(median -> median > 0)
                .orElse(1f);
    }
}
