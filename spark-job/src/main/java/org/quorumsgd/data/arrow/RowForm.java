package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How the rows that a worker gets differ from the table's.
 *
 * @param numbered the name of the vocabulary of each column of ids
 * @param sizes the number of indices of each vocabulary
 * @param group the column whose equal values stay together, or null; see {@link Groups}
 * @param order the column that sorts a group's rows, or null
 * @param groupRows the mean number of rows in a group of the training rows; 1 without groups
 */
public record RowForm(
        Map<String, String> numbered,
        Map<String, Integer> sizes,
        @Nullable String group,
        @Nullable String order,
        double groupRows)
        implements Serializable {
    public static final RowForm PLAIN = new RowForm(Map.of(), Map.of(), null, null, 1);

    public RowForm {
        numbered = new TreeMap<>(numbered);
        sizes = new TreeMap<>(sizes);
    }

    /** Returns how many groups make up a minibatch of about so many rows. Without groups, each row counts as one. */
    public int groupsFor(int rows) {
        return (int) Math.max(1, Math.round(rows / groupRows));
    }

    RowForm grouped(String column, @Nullable String orderColumn, double rows) {
        return new RowForm(numbered, sizes, column, orderColumn, rows);
    }
}
