package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.select.Role;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.random.RandomStreams;

/**
 * A checksum of the labels with their weights and the split column, and one of each feature beside its label. They depend neither on the order of the rows,
 * nor on a drawn split, nor on the other features, so they tell whether runs with different settings have read the same table.
 */
final class ColumnChecksums implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Of a wider table, the features whose names have the smallest hashes are taken, so that two selections share many. */
    private static final int MOST_FEATURES = 32;

    private final int[] features;
    private final long[] sums;
    private long labels;

    ColumnChecksums(SelectedColumns selected) {
        features = IntStream.range(0, selected.features().size())
                .boxed()
                .sorted(Comparator.comparingLong(at -> RandomStreams.absorb(
                        0, selected.features().get(at).name().hashCode())))
                .limit(MOST_FEATURES)
                .mapToInt(Integer::intValue)
                .sorted()
                .toArray();
        sums = new long[features.length];
    }

    /** Takes in a row of {@link SelectedColumns#select}, with the hash of its label. */
    void add(InternalRow row, long label, SelectedColumns selected) {
        labels += withRoles(label, row, selected);
        for (int at = 0; at < features.length; at++) {
            int place = Role.placeOfFeature(features[at]);
            if (!row.isNullAt(place)) {
                sums[at] += selected.features().get(features[at]).kind().hash(label, row, place, true);
            }
        }
    }

    private static long withRoles(long label, InternalRow row, SelectedColumns selected) {
        long hash = row.isNullAt(Role.WEIGHT.place())
                ? label
                : RandomStreams.absorb(label, Float.hashCode(row.getFloat(Role.WEIGHT.place())));
        for (int further = 1; further < selected.labels().size(); further++) {
            hash = RandomStreams.absorb(hash, Float.hashCode((float) selected.number(row, further)));
        }
        return row.isNullAt(Role.SPLIT.place())
                ? hash
                : RandomStreams.absorb(
                        hash, row.getUTF8String(Role.SPLIT.place()).hashCode());
    }

    void add(ColumnChecksums other) {
        labels += other.labels;
        Arrays.setAll(sums, at -> sums[at] + other.sums[at]);
    }

    /** A feature's name is followed by a hash of how it was read, on which its checksum depends. */
    Map<String, String> byName(SelectedColumns selected) {
        Map<String, String> checksums = new LinkedHashMap<>(Map.of("labels", Long.toHexString(labels)));
        for (int at = 0; at < features.length; at++) {
            Feature feature = selected.features().get(features[at]);
            checksums.put(
                    feature.name() + " #"
                            + Integer.toHexString(feature.kind().toString().hashCode()),
                    Long.toHexString(sums[at]));
        }
        return checksums;
    }
}
