package org.quorumsgd.data.table;

import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.catalyst.CatalystTypeConverters;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.table.column.FeatureCoder;
import org.quorumsgd.model.features.Preprocessing;

/** New rows as records, by the names of their columns. */
public final class RowNumbers {
    private RowNumbers() {}

    /** Returns the record of each row as an {@code array<float>}. */
    public static Column of(StructType schema, Preprocessing preprocessing) {
        FeatureCoder coder = new FeatureCoder(preprocessing, schema);
        UDF1<Row, float[]> record = row -> coder.record(
                (InternalRow) CatalystTypeConverters.createToCatalystConverter(row.schema())
                        .apply(row),
                0,
                0);
        return functions
                .udf(record, DataTypes.createArrayType(DataTypes.FloatType, false))
                .apply(functions.struct(coder.select(schema).toArray(Column[]::new)));
    }
}
