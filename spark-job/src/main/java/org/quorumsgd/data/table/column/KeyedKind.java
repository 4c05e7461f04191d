package org.quorumsgd.data.table.column;

import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.function.ObjDoubleConsumer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ColumnCodec;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.random.RandomStreams;

/** A column whose rows have any number of ids or words, in no order. Each frequent key gets a row of an embedding. */
public sealed interface KeyedKind extends ColumnKind permits ListKind, MapKind {
    /** Up to so many keys look up whole rows of the first layer, which each step pays for. More get a narrow embedding. */
    int MOST_LOOKUPS = 8192;

    /** Returns the keys of a value as they were selected, which may be null. */
    ArrayData keys(InternalRow row, int place);

    /** Returns the number of each key by its position. A key does not count if that is 0 or not finite. */
    IntToDoubleFunction numbers(InternalRow row, int place);

    Column.Kind stored();

    /** Visits the keys that count. */
    private void forEach(InternalRow row, int place, ObjDoubleConsumer<UTF8String> visitor) {
        ArrayData keys = keys(row, place);
        IntToDoubleFunction numbers = numbers(row, place);
        for (int j = 0; j < keys.numElements(); j++) {
            double number = numbers.applyAsDouble(j);
            if (!keys.isNullAt(j) && number != 0 && Double.isFinite(number)) {
                UTF8String key = keys.getUTF8String(j);
                visitor.accept(
                        key.numChars() == key.numBytes() ? key : UTF8String.fromString(ComposedText.of(key.toString())),
                        number);
            }
        }
    }

    @Override
    default List<StatedKinds.Kind> treatments() {
        return List.of(StatedKinds.Kind.LIST);
    }

    /** The order of the keys does not count, because {@code collect_list} may give another one at each reading. */
    @Override
    default long hash(long hash, InternalRow row, int place, boolean exact) {
        long[] sum = {0};
        forEach(row, place, (key, number) -> sum[0] += NumberStorage.hash(TextKind.hash(0, key), (float) number));
        return RandomStreams.absorb(hash, sum[0]);
    }

    @Override
    default void scan(InternalRow row, int place, boolean training, ColumnScan scan) {
        scan.addSize(length(row, place));
        Set<UTF8String> distinct = new HashSet<>();
        if (training) {
            forEach(row, place, (key, number) -> distinct.add(key));
        }
        scan.addKeys(distinct);
    }

    @Override
    default int length(InternalRow row, int place) {
        return keys(row, place).numElements();
    }

    @Override
    default float[] entries(InternalRow row, int place, Map<UTF8String, Integer> indices) {
        FloatBuffer entries = FloatBuffer.allocate(2 * length(row, place));
        forEach(
                row,
                place,
                (key, number) -> entries.put(indices.getOrDefault(key, (int) Column.UNSEEN))
                        .put((float) number));
        return Arrays.copyOf(entries.array(), entries.position());
    }

    /** A warm start keeps the scale and the kind of embedding, and its weights follow the keys by their names. */
    @Override
    default Column fit(Feature feature, Fitting fitting) {
        Map<String, Long> counts = fitting.frequent().get();
        Optional<Transform.Entries> earlier =
                fitting.earlier().filter(was -> was.kind() == stored()).map(was -> (Transform.Entries) was.transform());
        boolean shared = earlier.map(Transform.Entries::shared).orElse(counts.size() <= MOST_LOOKUPS);
        List<String> keys = counts.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(shared ? 2L * MOST_LOOKUPS : counts.size())
                .map(Map.Entry::getKey)
                .toList();
        long present = fitting.scan().present();
        long rare = present
                - keys.stream().mapToLong(key -> counts.getOrDefault(key, 0L)).sum();
        float scale = earlier.map(Transform.Entries::scale).orElseGet(() -> scale(fitting));
        Column column = new Column(
                feature.name(),
                stored(),
                0,
                keys,
                (double) rare / Math.max(1, present),
                new float[0],
                new float[0],
                new Transform.Entries(1 + Math.max(keys.size(), shared ? 0 : MOST_LOOKUPS), scale, false, shared));
        ((ColumnCodec.OfKeys) stored().codec).requireSize(column, fitting.scan().largestSize());
        return column;
    }

    default float scale(Fitting fitting) {
        return 1;
    }
}
