package org.quorumsgd.reading;

import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;

/** What the values of a column mean, whichever of Spark's types holds them. */
public enum ColumnType {
    NUMBER,
    BOOLEAN,
    DATE,
    TIMESTAMP,
    TEXT,
    /** Arrays, vectors and all other types, which are passed on as they are. */
    OTHER;

    public static ColumnType of(DataType type) {
        if (type instanceof NumericType) {
            return NUMBER;
        }
        if (type instanceof TimestampType || type instanceof TimestampNTZType) {
            return TIMESTAMP;
        }
        if (type instanceof DateType) {
            return DATE;
        }
        if (type instanceof BooleanType) {
            return BOOLEAN;
        }
        return type instanceof StringType ? TEXT : OTHER;
    }
}
