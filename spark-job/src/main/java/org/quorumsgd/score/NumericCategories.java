package org.quorumsgd.score;

import java.util.HashMap;
import java.util.Map;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.NumericType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Spellings;

/** Restores the categories of a column that was text in training and arrives as numbers. */
public final class NumericCategories {
    private NumericCategories() {}

    /**
     * Returns the values as training spelt them.
     *
     * @param values already converted to the type that they had in training
     * @param found the type in which they arrived
     */
    public static Column restored(Column values, DataType found, Preprocessing trained, String name) {
        Map<String, String> spellings = new HashMap<>();
        if (found instanceof NumericType) {
            trained.columns().stream()
                    .filter(column -> column.name().equals(name))
                    .forEach(column -> spellings.putAll(Spellings.of(column)));
        }
        if (spellings.isEmpty()) {
            return values;
        }
        UDF1<@Nullable String, @Nullable String> spelt =
                text -> text == null ? null : spellings.getOrDefault(text, text);
        return functions.udf(spelt, DataTypes.StringType).apply(values.cast("string"));
    }
}
