package org.quorumsgd.data.table.column;

import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.data.table.column.StatedKinds.Kind;

/** A number, a boolean, or a date or time as days since 1970. */
public record NumberKind(NumberStorage storage, boolean isDate) implements ColumnKind {
    public static final NumberKind FLOAT = new NumberKind(NumberStorage.FLOAT, false);

    @Override
    public boolean isOf(DataType type) {
        return type instanceof NumericType || type instanceof BooleanType || ColumnCasts.isDate(type);
    }

    /** In a text file, a column that has only gaps is text. */
    @Override
    public boolean accepts(DataType type) {
        return isOf(type) || type instanceof StringType;
    }

    @Override
    public List<Kind> treatments() {
        return isDate ? Kind.scalarAnd(Kind.DATE) : Kind.scalarAnd();
    }

    @Override
    public ColumnKind as(Kind stated, NumberStorage exact) {
        return new NumberKind(exact, isDate);
    }

    @Override
    public boolean hasNumbers() {
        return true;
    }

    @Override
    public Column select(StructField field) {
        return ColumnCasts.number(field, storage.sql);
    }

    @Override
    public long hash(long hash, InternalRow row, int place, boolean exact) {
        return storage.hash(hash, row, place, exact);
    }

    @Override
    public void scan(InternalRow row, int place, boolean training, ColumnScan scan) {
        if (training) {
            scan.addNumber(0, (float) storage.number(row, place));
        }
    }

    @Override
    public double sample(InternalRow row, int place) {
        return storage.number(row, place);
    }
}
