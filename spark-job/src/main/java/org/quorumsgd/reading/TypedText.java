package org.quorumsgd.reading;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampType;

/**
 * Types of a file that does not tell them, where Spark finds only text, takes a code for a number, or 14:30 for a time of today.
 *
 * @param types by which to read it
 * @param written columns of text that say something else
 */
record TypedText(StructType types, Map<String, WrittenForm> written) {
    /**
     * Looks at the table once.
     *
     * @param inferred types by Spark
     * @param table the same by other types, such as text for every column
     * @param semicolons whether these separate the values, so that numbers can have decimal commas
     */
    static TypedText of(StructType inferred, Function<StructType, Dataset<Row>> table, boolean semicolons) {
        List<StructField> fields = List.of(inferred.fields());
        StructType texts = new StructType();
        for (StructField field : fields) {
            texts = texts.add(field.name(), DataTypes.StringType);
        }
        List<WrittenValues> values = WrittenValues.of(
                table.apply(texts),
                fields.stream()
                        .map(field -> asked(field.dataType(), semicolons))
                        .toList());
        boolean commas = IntStream.range(0, fields.size())
                .anyMatch(i -> fields.get(i).dataType() instanceof StringType
                        && values.get(i).form().equals(Optional.of(WrittenForm.DECIMAL_COMMA)));

        StructType types = new StructType();
        Map<String, WrittenForm> written = new LinkedHashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            String name = fields.get(i).name();
            DataType type = fields.get(i).dataType();
            Optional<WrittenForm> form =
                    values.get(i).form().filter(found -> commas || found != WrittenForm.DECIMAL_COMMA);
            form.ifPresent(found -> written.put(name, found));
            boolean codes = type instanceof NumericType && values.get(i).hasCodes();
            types = types.add(name, codes || form.isPresent() ? DataTypes.StringType : type);
        }
        return new TypedText(types, written);
    }

    /** @param table by types */
    Dataset<Row> read(Function<StructType, Dataset<Row>> table) {
        Dataset<Row> typed = table.apply(types);
        for (Map.Entry<String, WrittenForm> column : written.entrySet()) {
            typed = typed.withColumn(
                    column.getKey(),
                    column.getValue()
                            .read(org.apache.spark.sql.functions.col(
                                    "`" + column.getKey().replace("`", "``") + "`")));
        }
        return typed;
    }

    /** Numbers such as 1.234 are thousands where others have decimal commas. */
    private static Set<WrittenForm> asked(DataType inferred, boolean semicolons) {
        Set<WrittenForm> forms = inferred instanceof StringType
                ? EnumSet.allOf(WrittenForm.class)
                : inferred instanceof TimestampType
                        ? EnumSet.of(WrittenForm.TIME_OF_DAY)
                        : inferred instanceof DoubleType
                                ? EnumSet.of(WrittenForm.DECIMAL_COMMA)
                                : EnumSet.noneOf(WrittenForm.class);
        if (!semicolons) {
            forms.remove(WrittenForm.DECIMAL_COMMA);
        }
        return forms;
    }
}
