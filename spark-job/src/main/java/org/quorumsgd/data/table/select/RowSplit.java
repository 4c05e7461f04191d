package org.quorumsgd.data.table.select;

import java.io.Serializable;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.Part;
import org.quorumsgd.run.SplitRule;

/** Applies the split rule to the rows of {@link SelectedColumns#select}. */
public record RowSplit(SplitRule rule) implements Serializable {
    /** Stored runs depend on these salts. */
    private static final long TEST = 1;

    private static final long VALIDATION = 2;

    public Part of(InternalRow row, long hash) {
        return rule.part(said(row), RandomStreams.uniform(hash, TEST), RandomStreams.uniform(hash, VALIDATION));
    }

    /** Returns the number by which the rule has placed a row. */
    public double position(InternalRow row, long hash) {
        return rule.by() == SplitBy.FEATURES
                ? RandomStreams.uniform(hash, VALIDATION)
                : row.getDouble(Role.POSITION.place());
    }

    /** Returns the name of the part that the row has been given, or an empty text. */
    public static String said(InternalRow row) {
        return row.isNullAt(Role.SPLIT.place())
                ? "null"
                : row.getUTF8String(Role.SPLIT.place()).toString().strip();
    }
}
