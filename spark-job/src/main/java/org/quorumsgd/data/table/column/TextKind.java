package org.quorumsgd.data.table.column;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.random.RandomStreams;

/** A text, which is learnt as a category or as free text. */
public record TextKind() implements ColumnKind {
    private static final int FEWEST_WORD_BUCKETS = 1 << 10;
    private static final int MOST_WORD_BUCKETS = 1 << 18;
    private static final int FEWEST_NAMES = 20;

    @Override
    public boolean isOf(DataType type) {
        return type instanceof StringType;
    }

    /** In a text file, codes may look like numbers. */
    @Override
    public boolean accepts(DataType type) {
        return isOf(type) || type instanceof IntegralType;
    }

    @Override
    public String expected() {
        return "text";
    }

    @Override
    public List<StatedKinds.Kind> treatments() {
        return StatedKinds.Kind.scalarAnd(StatedKinds.Kind.TEXT);
    }

    @Override
    public ColumnKind as(StatedKinds.Kind stated, NumberStorage exact) {
        return stated.isPlainNumber() || stated.direction() != 0 ? new NumberKind(exact, false) : this;
    }

    @Override
    public org.apache.spark.sql.Column select(StructField field) {
        return ColumnCasts.text(TableReading.quoted(field.name()));
    }

    @Override
    public long hash(long hash, InternalRow row, int place, boolean exact) {
        return hash(hash, row.getUTF8String(place));
    }

    public static long hash(long hash, UTF8String text) {
        byte[] bytes = text.getBytes();
        long all = RandomStreams.absorb(hash, bytes.length);
        for (int begin = 0; begin < bytes.length; begin += Long.BYTES) {
            long word = 0;
            for (int i = begin; i < Math.min(bytes.length, begin + Long.BYTES); i++) {
                word = (word << Byte.SIZE) | (bytes[i] & 0xff);
            }
            all = RandomStreams.absorb(all, word);
        }
        return all;
    }

    @Override
    public void scan(InternalRow row, int place, boolean training, ColumnScan scan) {
        if (training) {
            scan.addText(row.getUTF8String(place));
        }
    }

    @Override
    public double sample(InternalRow row, int place) {
        return sample(row.getUTF8String(place));
    }

    public static double sample(UTF8String text) {
        return (double) (hash(0, text) >>> 11);
    }

    @Override
    public void check(ColumnScan scan, BiConsumer<String, String> invalid) {
        if (!scan.isOneHot()) {
            return;
        }
        int values = scan.counts().size();
        String expected = "at most " + ColumnScan.MOST_CATEGORIES + " categories";
        if (scan.present() >= FEWEST_NAMES && values == scan.present()) {
            invalid.accept("a different value in each row", expected);
        } else if (values > ColumnScan.MOST_CATEGORIES) {
            invalid.accept("more than " + ColumnScan.MOST_CATEGORIES + " distinct strings", expected);
        } else if (values == 0) {
            invalid.accept("no text in any training row", expected);
        }
    }

    /** A column is free text if most of its values are rare and they have several words. */
    @Override
    public Column fit(Feature feature, Fitting fitting) {
        long words = fitting.scan().words();
        Optional<Column> earlier =
                fitting.earlier().filter(was -> ColumnKind.of(was, storage()).equals(this));
        boolean isFreeText = feature.stated().of(0) != StatedKinds.Kind.DETECTED
                ? !feature.stated().of(0).isCategorical()
                : earlier.map(was -> !was.isCategory())
                        .orElseGet(() -> words >= 2 * fitting.scan().present()
                                && fitting.isMostlyRare().getAsBoolean());
        int buckets = (int) Math.max(FEWEST_WORD_BUCKETS, Math.min(MOST_WORD_BUCKETS, Long.highestOneBit(words / 4)));
        Transform hashed = new Transform.Entries(buckets, 1, true);
        return isFreeText
                ? earlier.filter(was -> !was.isCategory())
                        .orElse(Column.of(feature.name(), Column.Kind.TEXT, 0, hashed))
                : fitting.category().get();
    }
}
