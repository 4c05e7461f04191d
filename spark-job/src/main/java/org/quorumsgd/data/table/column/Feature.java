package org.quorumsgd.data.table.column;

import java.io.Serializable;
import java.util.List;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Problems;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Transform;

/** A column that a model learns from. */
public record Feature(String name, ColumnKind kind, StatedKinds stated) implements Serializable {
    public Feature(String name, ColumnKind kind) {
        this(name, kind, StatedKinds.NONE);
    }

    public NumberStorage storage() {
        return kind.storage();
    }

    public boolean isDate() {
        return kind instanceof NumberKind number && number.isDate();
    }

    /** Returns whether each element is a number of its own. */
    public boolean isArray() {
        return kind instanceof ArrayKind;
    }

    /** Describes this column of numbers or dates for a model. */
    public Column numeric(ColumnScan scan, Transform transform) {
        Column.Kind of = isArray() ? Column.Kind.NUMBERS : isDate() ? Column.Kind.DATE : Column.Kind.NUMBER;
        return new Column(name, of, scan.length(), List.of(), 0, scan.minimum(), scan.maximum(), transform);
    }

    /** Returns whether other rows have the column in a type that can be read, and adds a problem if not. */
    public boolean fits(StructType schema, Problems problems) {
        if (!List.of(schema.fieldNames()).contains(name)) {
            problems.invalid("column " + name, "none", "the column that the model was trained with");
            return false;
        }
        DataType type = schema.apply(name).dataType();
        if (!kind.accepts(type)) {
            problems.invalid("type of column " + name, type.catalogString(), kind.expected() + ", as in training");
        }
        return kind.accepts(type);
    }
}
