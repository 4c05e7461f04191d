package org.quorumsgd.table;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.random.RandomStreams;

/**
 * Which split a row belongs to: what its table or column says, else what its hash draws.
 *
 * @param testFraction of the rows of which nothing else is said
 * @param validationFraction of those that are not for test; 0 where the split column names validation rows
 */
record RowSplit(double testFraction, double validationFraction) implements Serializable {
    private static final List<String> FOR_VALIDATION = List.of("validation", "valid", "val", "dev");

    enum Part {
        TRAINING,
        VALIDATION,
        TEST,
        /** The column says something else. */
        UNKNOWN
    }

    private static final long TEST = 1;
    private static final long VALIDATION = 2;

    Part of(InternalRow row, long hash) {
        return switch (said(row)) {
            case "" -> uniform(hash, TEST) < testFraction ? Part.TEST : validated(hash);
            case "train", "training" -> validated(hash);

            case "test", "testing" -> Part.TEST;
            default -> FOR_VALIDATION.contains(said(row)) ? Part.VALIDATION : Part.UNKNOWN;
        };
    }

    /** Returns whether the split column among the selected ones names any row for validation. */
    static boolean namesValidationRows(Dataset<Row> selected) {
        return !selected.select(functions
                        .lower(functions.trim(functions.col("c" + SelectedColumns.SPLIT)))
                        .as("said"))
                .filter(functions.col("said").isInCollection(FOR_VALIDATION))
                .isEmpty();
    }

    /** What the column says; nothing where there is none. */
    static String said(InternalRow row) {
        if (row.isNullAt(SelectedColumns.SPLIT)) {
            return "null";
        }
        UTF8String said = row.getUTF8String(SelectedColumns.SPLIT);
        return said.numBytes() == 0 ? "" : said.toString().strip().toLowerCase(Locale.ROOT);
    }

    private Part validated(long hash) {
        return uniform(hash, VALIDATION) < validationFraction ? Part.VALIDATION : Part.TRAINING;
    }

    /** From 0 to 1, exclusive. */
    private static double uniform(long hash, long purpose) {
        return (RandomStreams.absorb(hash, purpose) >>> 11) * 0x1p-53;
    }
}
