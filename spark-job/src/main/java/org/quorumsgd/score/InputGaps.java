package org.quorumsgd.score;

import java.io.Serializable;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Counts the values that are null, NaN or empty in the rows that a PyTorch model gets.
 *
 * @param read the columns that its {@code predict} reads
 */
record InputGaps(StructType given, List<String> read) implements Serializable {
    void count(InternalRow values, Tally tally) {
        for (int at = 0; at < given.size(); at++) {
            StructField field = given.fields()[at];
            if (isMissing(values, at, field.dataType()) && read.contains(field.name())) {
                tally.gaps.merge(field.name(), 1L, Long::sum);
            }
        }
    }

    private static boolean isMissing(InternalRow values, int at, DataType type) {
        return values.isNullAt(at)
                || (type instanceof FloatType && Float.isNaN(values.getFloat(at)))
                || (type instanceof DoubleType && Double.isNaN(values.getDouble(at)))
                || (type instanceof StringType && values.getUTF8String(at).numBytes() == 0)
                || (type instanceof ArrayType && values.getArray(at).numElements() == 0);
    }
}
