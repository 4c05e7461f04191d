package org.quorumsgd.score;

import java.io.Serializable;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.StructType;

/** Finds the floating-point numbers among the columns that a PyTorch model writes, also inside arrays. */
record PredictedNumbers(StructType written) implements Serializable {
    /** Leaves out a row that has no prediction at all. */
    void count(InternalRow predicted, PredictionSums sums) {
        if (IntStream.range(0, written.size()).allMatch(predicted::isNullAt)) {
            return;
        }
        DoubleStream.Builder numbers = DoubleStream.builder();
        for (int at = 0; at < written.size(); at++) {
            collect(predicted, at, written.fields()[at].dataType(), numbers);
        }
        sums.add(numbers.build().toArray());
    }

    private static void collect(SpecializedGetters values, int at, DataType type, DoubleStream.Builder numbers) {
        if (values.isNullAt(at)) {
            return;
        }
        if (type instanceof FloatType) {
            numbers.add(values.getFloat(at));
        } else if (type instanceof DoubleType) {
            numbers.add(values.getDouble(at));
        } else if (type instanceof ArrayType array) {
            ArrayData elements = values.getArray(at);
            for (int element = 0; element < elements.numElements(); element++) {
                collect(elements, element, array.elementType(), numbers);
            }
        }
    }
}
