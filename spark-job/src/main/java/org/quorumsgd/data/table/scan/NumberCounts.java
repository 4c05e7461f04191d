package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.select.Role;
import org.quorumsgd.data.table.select.SelectedColumns;

/** How often some training rows have each number that may be a code. Which of them are codes is known only after the {@link StatisticsPass}. */
final class NumberCounts implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final long[] ONE = {1};
    private static final int MOST_ENTRIES = 1 << 18;

    /** By feature and element. */
    private final LongSums[][] counts;

    private int entries;

    NumberCounts(int features) {
        counts = new LongSums[features][0];
    }

    /** Takes in a row of {@link SelectedColumns#select}. */
    void add(InternalRow row, SelectedColumns columns) {
        for (int i = 0; i < counts.length; i++) {
            Feature feature = columns.features().get(i);
            int place = Role.placeOfFeature(i);
            if (feature.kind().hasNumbers() && !feature.isArray()) {
                add(feature, i, row, place, 1);
            } else if (feature.isArray() && !row.isNullAt(place)) {
                ArrayData array = row.getArray(place);
                add(feature, i, array, 0, array.numElements());
            }
        }
    }

    private void add(Feature feature, int index, SpecializedGetters values, int first, int length) {
        for (int element = 0; element < length; element++) {
            double x = feature.storage().number(values, first + element);
            if (Double.isFinite(x)
                    && (feature.stated().of(element).isCategorical()
                            || (x == Math.rint(x) && CodeDetection.looksAt(feature, element, length)))) {
                LongSums sums = of(index, element);
                entries -= sums.size();
                sums.add(feature.storage().key(values, first + element), ONE, 0);
                entries += sums.size();
            }
        }
    }

    private LongSums of(int feature, int element) {
        LongSums[] known = counts[feature];
        if (element >= known.length) {
            counts[feature] = IntStream.rangeClosed(0, 2 * element)
                    .mapToObj(j -> j < known.length ? known[j] : new LongSums(1))
                    .toArray(LongSums[]::new);
        }
        return counts[feature][element];
    }

    LongSums of(Slot slot) {
        return slot.element() < counts[slot.feature()].length
                ? counts[slot.feature()][slot.element()]
                : new LongSums(1);
    }

    boolean isFull() {
        return entries >= MOST_ENTRIES;
    }
}
