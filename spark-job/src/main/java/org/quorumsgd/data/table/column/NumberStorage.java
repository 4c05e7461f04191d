package org.quorumsgd.data.table.column;

import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import org.quorumsgd.model.features.Code;
import org.quorumsgd.random.RandomStreams;

/** The type in which a column's numbers are selected from a table. */
public enum NumberStorage {
    FLOAT("float"),
    DOUBLE("double"),
    LONG("long"),
    /** For unsigned 64-bit integers, and for the integers of databases. */
    DECIMAL("decimal(38,0)");

    final String sql;

    NumberStorage(String sql) {
        this.sql = sql;
    }

    /** Returns the storage that keeps the digits of a type. */
    public static NumberStorage exact(DataType type) {
        if (type instanceof DecimalType decimal && decimal.scale() == 0) {
            return decimal.precision() <= 18 ? LONG : DECIMAL;
        }
        return type instanceof IntegralType ? LONG : DOUBLE;
    }

    /** Returns the storage that holds the values of both. */
    public NumberStorage widened(NumberStorage other) {
        return this == other ? this : isIntegral() && other.isIntegral() ? DECIMAL : DOUBLE;
    }

    public boolean isIntegral() {
        return this == LONG || this == DECIMAL;
    }

    /** Returns a value of a row or an array, or NaN if it is null. */
    public double number(SpecializedGetters values, int place) {
        if (values.isNullAt(place)) {
            return Double.NaN;
        }
        return switch (this) {
            case FLOAT -> values.getFloat(place);
            case DOUBLE -> values.getDouble(place);
            case LONG -> (double) values.getLong(place);
            case DECIMAL -> values.getDecimal(place, 38, 0).toDouble();
        };
    }

    /** Returns the {@link Code#key} of a finite value. Of a larger integer it has the lowest 64 bits. */
    public long key(SpecializedGetters values, int place) {
        return switch (this) {
            case FLOAT, DOUBLE -> Code.key(number(values, place));
            case LONG -> values.getLong(place);
            case DECIMAL -> values.getDecimal(place, 38, 0).toJavaBigDecimal().longValue();
        };
    }

    /** @param exact whether numbers beyond 2^24 count with all their digits */
    public long hash(long hash, SpecializedGetters values, int place, boolean exact) {
        double x = number(values, place);
        long rounded = hash(hash, (float) x);
        return exact && Math.abs(x) >= 0x1p24 ? RandomStreams.absorb(rounded, key(values, place)) : rounded;
    }

    /** Hashes 0 and -0 alike, and NaN as any missing value. */
    public static long hash(long hash, float x) {
        return RandomStreams.absorb(hash, Float.isNaN(x) ? 0x6d697373696e67L : Float.floatToIntBits(x + 0f));
    }
}
