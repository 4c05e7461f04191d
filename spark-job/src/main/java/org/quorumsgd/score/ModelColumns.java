package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.table.column.FeatureCoder;
import org.quorumsgd.data.table.column.NumberStorage;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;

/** The columns that a model reads, and how a task turns their values into the model's record. */
public record ModelColumns(List<Column> columns, Reader reader) {
    /** The fields of a Spark ML vector in Spark SQL: type, size, indices and values. */
    private static final int VECTOR_FIELDS = 4;

    /** Travels to the tasks. */
    @FunctionalInterface
    interface Reader extends Serializable {
        /** Returns the function from a row that begins with the columns to its record. */
        Function<InternalRow, float[]> open(TrainedModel model);
    }

    /** The columns of a table that the model was trained on, found by their names. */
    public static ModelColumns ofTable(StructType schema, Preprocessing preprocessing) {
        FeatureCoder coder = new FeatureCoder(preprocessing, schema);
        List<NumberStorage> storages = coder.storages();
        return new ModelColumns(coder.select(schema), model -> coder(model, storages));
    }

    /** One column that holds the whole record, as unsigned bytes or as an array of numbers. */
    public static ModelColumns ofRecords(StructType schema, String name) {
        if (!List.of(schema.fieldNames()).contains(name)) {
            throw InvalidInputException.of(
                    "Invalid column: " + name + " (expected one of " + String.join(", ", schema.fieldNames()) + ")");
        }
        DataType type = schema.apply(name).dataType();
        boolean isBytes = type instanceof BinaryType;
        if (!isBytes && !(type instanceof ArrayType array && array.elementType() instanceof NumericType)) {
            throw InvalidInputException.of("Invalid type of column " + name + ": " + type.simpleString()
                    + " (expected binary, or an array of numbers)");
        }
        Column column = isBytes ? Names.column(name) : Names.column(name).cast("array<float>");
        return new ModelColumns(List.of(column), model -> {
            int width = model.width() + (model.input().exactOffset().isPresent() ? 1 : 0);
            boolean varies = hasEntries(model);
            return row -> {
                if (row.isNullAt(0)) {
                    throw invalid("null", name, width);
                }
                float[] record = isBytes ? unsigned(row.getBinary(0)) : floats(row.getArray(0), name, width);
                return varies ? record : checked(record, name, width);
            };
        });
    }

    /** One column of Spark ML vectors. A null vector is missing as a whole, as in training. */
    public static ModelColumns ofVectors(Column column, String name) {
        return new ModelColumns(List.of(column), model -> {
            if (hasEntries(model)) {
                return coder(model, List.of(NumberStorage.FLOAT));
            }
            Preprocessing table = ((ModelInput.Columns) model.input()).preparation();
            RecordLayout layout = table.layout();
            double[] missing = new double[table.numbers()];
            Arrays.fill(missing, Double.NaN);
            return row -> layout.record(
                    row.isNullAt(0) ? missing : dense(row.getStruct(0, VECTOR_FIELDS), name, missing.length));
        });
    }

    /** Returns the record of a single row. */
    public float[] record(TrainedModel model, InternalRow row) {
        return reader.open(model).apply(row);
    }

    /** Returns the same with further columns behind the model's, which the reader ignores. */
    ModelColumns and(List<Column> more) {
        return new ModelColumns(Stream.concat(columns.stream(), more.stream()).toList(), reader);
    }

    private static Function<InternalRow, float[]> coder(TrainedModel model, List<NumberStorage> storages) {
        FeatureCoder coder = new FeatureCoder(((ModelInput.Columns) model.input()).preparation(), storages);
        return row -> coder.record(row, 0, 0);
    }

    private static boolean hasEntries(TrainedModel model) {
        return model.input() instanceof ModelInput.Columns table
                && table.preparation().hasEntries();
    }

    private static double[] dense(InternalRow vector, String name, int width) {
        ArrayData indices = vector.isNullAt(2) ? null : vector.getArray(2);
        ArrayData values = vector.getArray(3);
        int size = indices == null ? values.numElements() : vector.getInt(1);
        if (size != width) {
            throw invalid(size + " values", name, width);
        }
        double[] record = new double[width];
        for (int i = 0; i < values.numElements(); i++) {
            record[indices == null ? i : indices.getInt(i)] = values.getDouble(i);
        }
        return record;
    }

    private static float[] unsigned(byte[] bytes) {
        float[] numbers = new float[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            numbers[i] = bytes[i] & 0xff;
        }
        return numbers;
    }

    private static float[] floats(ArrayData array, String name, int width) {
        for (int i = 0; i < array.numElements(); i++) {
            if (array.isNullAt(i)) {
                throw invalid("null at index " + i, name, width);
            }
        }
        return array.toFloatArray();
    }

    private static float[] checked(float[] record, String name, int width) {
        if (record.length != width) {
            throw invalid(record.length + " values", name, width);
        }
        return record;
    }

    private static InvalidInputException invalid(String what, String name, int width) {
        return InvalidInputException.of(
                "Invalid row: " + what + " in column " + name + " (expected " + width + " values)");
    }
}
