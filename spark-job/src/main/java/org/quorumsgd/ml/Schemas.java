package org.quorumsgd.ml;

import java.util.List;
import java.util.Optional;
import org.apache.spark.ml.attribute.AttributeGroup;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.reading.StructFields;

/** Finds columns as Spark does, and describes those that models add. */
final class Schemas {
    private Schemas() {}

    /** Finds a column by its name, else by a name that differs in case, else as a field of a struct such as {@code a.b}. */
    static Optional<StructField> find(StructType schema, String name) {
        return StructFields.find(schema, name).map(StructFields.Field::field);
    }

    /** Returns the column that {@link #find} finds. */
    static Column column(StructType schema, String name) {
        return StructFields.find(schema, name).map(StructFields.Field::value).orElseGet(() -> functions.col(name));
    }

    /** Finds a column, or adds a problem that suggests another. */
    static Optional<StructField> require(StructType schema, String name, String role, Problems problems) {
        Optional<StructField> field = find(schema, name);
        if (field.isEmpty()) {
            List<String> names = List.of(schema.fieldNames());
            problems.invalid(role, name, "a column of the DataFrame" + NearestName.hint(name, names));
        }
        return field;
    }

    /** Describes a column of vectors; a size of -1 is unknown. */
    static StructField vector(String name, int size) {
        return size < 0
                ? DataTypes.createStructField(name, SQLDataTypes.VectorType(), false)
                : new AttributeGroup(name, size).toStructField();
    }

    /** Appends fields to a schema. As in Spark ML, one with an empty name is left out. */
    static StructType append(StructType schema, List<StructField> fields) {
        StructType result = schema;
        for (StructField field : named(fields)) {
            if (List.of(result.fieldNames()).contains(field.name())) {
                throw new IllegalArgumentException("Invalid output column: " + field.name()
                        + " (expected a name that the DataFrame does not have yet)");
            }
            result = result.add(field);
        }
        return result;
    }

    static List<StructField> named(List<StructField> fields) {
        return fields.stream().filter(field -> !field.name().isEmpty()).toList();
    }
}
