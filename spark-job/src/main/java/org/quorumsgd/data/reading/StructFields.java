package org.quorumsgd.data.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.ComposedText;

/** Reads the fields of structs, at any depth, as columns named {@code a.b}. A column that has such a name already hides the field. */
public final class StructFields {
    private static final String MARK = "quorum.field";

    private StructFields() {}

    /** A field under its full name, and its value. */
    public record Field(StructField field, Column value) {}

    private static Stream<Field> within(StructField outer, Column value) {
        return Stream.of(outer.dataType() instanceof StructType struct ? struct.fields() : new StructField[0])
                .flatMap(inner -> {
                    Field own = new Field(
                            new StructField(
                                    ComposedText.of(outer.name() + "." + inner.name()),
                                    inner.dataType(),
                                    true,
                                    inner.metadata()),
                            value.getField(inner.name()));
                    return Stream.concat(Stream.of(own), within(own.field, own.value));
                });
    }

    private static Stream<Field> all(StructType schema) {
        return Stream.of(schema.fields())
                .filter(StructFields::isStruct)
                .flatMap(each -> within(each, TableReading.quoted(each.name())));
    }

    /** Returns the full names of the fields, at any depth, of the wanted structs. */
    static List<String> names(StructType schema, Predicate<String> wanted) {
        return Stream.of(schema.fields())
                .filter(each -> !wasAppended(each) && isStruct(each) && wanted.test(each.name()))
                .flatMap(each -> within(each, TableReading.quoted(each.name())))
                .map(each -> each.field.name())
                .toList();
    }

    public static boolean isStruct(StructField field) {
        return field.dataType() instanceof StructType;
    }

    /** Finds a column as {@link TableReading#find} does, or else a field. */
    public static Optional<Field> find(StructType schema, String name) {
        String composed = ComposedText.of(name);
        return TableReading.find(schema, composed)
                .map(field -> new Field(field, TableReading.quoted(field.name())))
                .or(() -> all(schema)
                        .filter(each -> each.field.name().equalsIgnoreCase(composed))
                        .findFirst());
    }

    /** Appends the wanted fields as columns. The structs stay. */
    static Dataset<Row> appended(Dataset<Row> rows, Predicate<String> wanted) {
        Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        taken.addAll(List.of(rows.columns()));
        List<Column> columns = new ArrayList<>(List.of(functions.col("*")));
        all(rows.schema()).forEach(each -> {
            if (wanted.test(each.field.name()) && taken.add(each.field.name())) {
                columns.add(each.value.as(
                        each.field.name(),
                        new MetadataBuilder()
                                .withMetadata(each.field.metadata())
                                .putBoolean(MARK, true)
                                .build()));
            }
        });
        return columns.size() == 1 ? rows : rows.select(columns.toArray(Column[]::new));
    }

    public static boolean wasAppended(StructField column) {
        return column.metadata().contains(MARK);
    }

    /** Returns whether a column is a struct whose fields are columns too. */
    public static boolean isExpanded(StructType schema, StructField column) {
        return column.dataType() instanceof StructType struct
                && Stream.of(struct.fieldNames())
                        .allMatch(inner -> TableReading.find(schema, ComposedText.of(column.name() + "." + inner))
                                .isPresent());
    }

    /** Returns the names of a column's appended fields, or else its own. */
    static Stream<String> leaves(StructType schema, StructField column) {
        return isExpanded(schema, column)
                ? Stream.of(schema.fields())
                        .filter(each -> wasAppended(each) && !isStruct(each))
                        .map(StructField::name)
                        .filter(name -> name.startsWith(column.name() + "."))
                : Stream.of(column.name());
    }

    /** Returns the name of a column, and those of the structs that it lies in. */
    public static Stream<String> withOuter(StructType schema, String name) {
        return Stream.concat(
                Stream.of(name),
                Stream.of(schema.fields())
                        .filter(StructFields::isStruct)
                        .map(StructField::name)
                        .filter(outer -> name.startsWith(outer + ".")
                                && TableReading.find(schema, name)
                                        .filter(StructFields::wasAppended)
                                        .isPresent()));
    }
}
