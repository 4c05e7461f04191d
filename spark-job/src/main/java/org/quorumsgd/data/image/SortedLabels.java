package org.quorumsgd.data.image;

import java.io.Serializable;
import java.util.List;

/**
 * Where the labels of a split begin whose images lie together by label.
 *
 * @param firstRows of each label, ascending; none where images of different labels alternate
 */
public record SortedLabels(List<Long> firstRows) implements Serializable {
    static final SortedLabels NONE = new SortedLabels(List.of());

    /** How many labels the first rows do without. */
    public long missingFrom(int rows) {
        return firstRows.stream().filter(first -> first >= rows).count();
    }
}
