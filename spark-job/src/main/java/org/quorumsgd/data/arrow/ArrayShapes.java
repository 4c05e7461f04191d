package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/** The lengths of a table's arrays, by column and depth. They decide once whether a column is a tensor or a list in every minibatch. */
final class ArrayShapes implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The arrays differ in length, or some are null. {@code columns.py} has the same constant. */
    private static final int RAGGED = -1;

    private static final int UNSEEN = -2;

    private final String[] names;
    private final int[][] lengths;

    ArrayShapes(StructType schema) {
        names = schema.fieldNames();
        lengths = new int[names.length][];
        for (int column = 0; column < names.length; column++) {
            lengths[column] = new int[depth(schema.fields()[column].dataType())];
            Arrays.fill(lengths[column], UNSEEN);
        }
    }

    private static int depth(DataType type) {
        return type instanceof ArrayType array ? 1 + depth(array.elementType()) : 0;
    }

    /** Takes in a row with the bytes of {@link KeyedRows#VALUES}. */
    void add(byte[] values) {
        UnsafeRow row = new UnsafeRow(names.length);
        row.pointTo(values, values.length);
        for (int column = 0; column < names.length; column++) {
            if (lengths[column].length > 0) {
                add(lengths[column], 0, row.isNullAt(column) ? null : row.getArray(column));
            }
        }
    }

    private static void add(int[] shape, int depth, @Nullable ArrayData array) {
        shape[depth] = merged(shape[depth], array == null ? RAGGED : array.numElements());
        for (int i = 0; array != null && depth + 1 < shape.length && i < array.numElements(); i++) {
            add(shape, depth + 1, array.isNullAt(i) ? null : array.getArray(i));
        }
    }

    void add(ArrayShapes other) {
        for (int column = 0; column < names.length; column++) {
            for (int depth = 0; depth < lengths[column].length; depth++) {
                lengths[column][depth] = merged(lengths[column][depth], other.lengths[column][depth]);
            }
        }
    }

    private static int merged(int one, int other) {
        return one == UNSEEN ? other : other == UNSEEN || one == other ? one : RAGGED;
    }

    /** Returns the shape of each column of arrays. */
    Map<String, List<Integer>> byName() {
        Map<String, List<Integer>> shapes = new TreeMap<>();
        for (int column = 0; column < names.length; column++) {
            for (int length : lengths[column]) {
                shapes.computeIfAbsent(names[column], name -> new ArrayList<>()).add(Math.max(RAGGED, length));
            }
        }
        return shapes;
    }
}
