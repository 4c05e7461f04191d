package org.quorumsgd.data.arrow;

import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/** Replaces the ids in rows by their indices, on one thread. */
public final class Numbering {
    private final StructField[] fields;
    private final @Nullable IdColumn[] columns;
    private final Vocabulary[] known;
    private final @Nullable UnsafeProjection projection;

    public Numbering(StructType schema, Map<String, String> numbered, Vocabularies vocabularies) {
        fields = schema.fields();
        columns = new IdColumn[fields.length];
        known = new Vocabulary[fields.length];
        for (IdColumn column : IdColumn.in(schema, numbered)) {
            columns[column.place()] = column;
            known[column.place()] = vocabularies.get(column.vocabulary());
        }
        projection = numbered.isEmpty() ? null : UnsafeProjection.create(schema(schema, numbered));
    }

    /**
     * Returns the schema of the numbered rows.
     *
     * @throws InvalidInputException if a column cannot hold ids
     */
    public static StructType schema(StructType schema, Map<String, String> numbered) {
        StructField[] fields = schema.fields().clone();
        for (IdColumn column : IdColumn.in(schema, numbered)) {
            fields[column.place()] = DataTypes.createStructField(column.name(), column.numberedType(), true);
        }
        return new StructType(fields);
    }

    /** The next call may overwrite the result. */
    public UnsafeRow apply(UnsafeRow row) {
        if (projection == null) {
            return row;
        }
        Object[] values = new Object[fields.length];
        for (int i = 0; i < values.length; i++) {
            IdColumn column = columns[i];
            values[i] = column == null ? row.get(i, fields[i].dataType()) : column.indices(row, known[i]);
        }
        return projection.apply(new GenericInternalRow(values));
    }
}
