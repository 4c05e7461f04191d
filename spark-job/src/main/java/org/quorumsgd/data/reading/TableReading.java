package org.quorumsgd.data.reading;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.migration.StoredFile;
import org.quorumsgd.run.Json;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/**
 * How the table of a training run was read. The run saves it, so that new data is read in the same way.
 *
 * @param format the version of this file
 * @param separator the separator of a CSV file; empty for other sources
 * @param header whether the source names its columns
 * @param decimalComma whether numbers in text have a decimal comma
 * @param zone the time zone of times that name none
 * @param columns the columns that the run uses
 * @param fields the full names of all fields of the structs among the columns, used or not
 * @param numberings of the columns that hold the numbers of categories
 */
public record TableReading(
        int format,
        String separator,
        boolean header,
        boolean decimalComma,
        String zone,
        List<ColumnReading> columns,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> fields,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Numbering> numberings)
        implements Serializable {
    /** The name of the file in a run directory. */
    public static final String NAME = "reading.json";

    static final int FORMAT = StoredFile.READING.newest();

    public TableReading {
        Objects.requireNonNull(separator, "separator");
        zone = ZoneId.of(zone).getId();
        columns = List.copyOf(columns);
        fields = List.copyOf(Objects.requireNonNullElse(fields, List.of()));
        numberings = new TreeMap<>(Objects.requireNonNullElse(numberings, Map.of()));
    }

    public TableReading(
            int format,
            String separator,
            boolean header,
            boolean decimalComma,
            String zone,
            List<ColumnReading> columns) {
        this(format, separator, header, decimalComma, zone, columns, List.of(), Map.of());
    }

    /**
     * Returns a column of any DataFrame in the type that it had in training. This starts no Spark job.
     *
     * @throws InvalidInputException if the DataFrame has no such column, or one whose type cannot mean the same
     */
    public Column column(StructType schema, String name) {
        return forUnseenRows().exactColumn(schema, name);
    }

    /** Returns the rows with the run's columns in their training types. Other columns stay, and absent ones stay absent. */
    public Dataset<Row> apply(Dataset<Row> rows) {
        return forUnseenRows().applyExactly(rows);
    }

    /** Returns {@link #column}, except that texts in a column of integers become integers, and are rejected if they have fractions. */
    public Column columnKeepingIntegers(StructType schema, String name) {
        return withColumns(columns.stream()
                        .map(column ->
                                column.form() == WrittenForm.INTEGER ? column : column.forUnseenRows(decimalComma))
                        .toList())
                .exactColumn(schema, name);
    }

    /** Returns one line for each column whose texts are interpreted in a way that the user may want to check. */
    public List<String> conversions() {
        Set<WrittenForm> obvious = Set.of(
                WrittenForm.NONE,
                WrittenForm.INTEGER,
                WrittenForm.PLAIN_NUMBER,
                WrittenForm.BOOLEAN,
                WrittenForm.ISO_DATE,
                WrittenForm.YEAR_FIRST);
        Map<String, List<String>> names = new LinkedHashMap<>();
        for (ColumnReading column : columns) {
            if (!obvious.contains(column.form())) {
                names.computeIfAbsent("Read as " + column.form().expected, how -> new ArrayList<>())
                        .add(column.name());
            }
            if (column.type() != ColumnType.TEXT && column.missing().stream().anyMatch(text -> !text.isEmpty())) {
                String how = "\"" + String.join("\", \"", column.missing()) + "\" read as missing";
                names.computeIfAbsent(how, unknown -> new ArrayList<>()).add(column.name());
            }
        }
        return names.entrySet().stream()
                .map(each -> each.getKey() + ": " + String.join(", ", each.getValue()))
                .toList();
    }

    private TableReading forUnseenRows() {
        return withColumns(columns.stream()
                .map(column -> column.forUnseenRows(decimalComma))
                .toList());
    }

    /** Returns the reading of a column, whose name may differ in case. */
    public Optional<ColumnReading> of(String name) {
        return columns.stream()
                .filter(column -> column.name().equalsIgnoreCase(name))
                .findFirst();
    }

    TableReading withColumns(List<ColumnReading> others) {
        return new TableReading(format, separator, header, decimalComma, zone, others, fields, numberings);
    }

    /** Records the fields of the structs, so that a served model can tell an unused field from one that the table never had. */
    TableReading withFieldsOf(StructType schema) {
        List<String> all = StructFields.names(schema, name -> of(name).isPresent());
        return all.isEmpty()
                ? this
                : new TableReading(format, separator, header, decimalComma, zone, columns, all, numberings);
    }

    TableReading withNumberingsOf(StructType schema) {
        return new TableReading(
                format, separator, header, decimalComma, zone, columns, fields, Numbering.of(schema, this));
    }

    /** Returns the reading of all other columns. */
    public TableReading without(List<String> names) {
        return withColumns(columns.stream()
                .filter(column -> !names.contains(column.name()))
                .toList());
    }

    TableReading inZone(String other) {
        return new TableReading(format, separator, header, decimalComma, other, columns, fields, numberings);
    }

    /** Returns the same reading for the table that it was detected in, whose texts need no trimming. */
    TableReading withoutTrimming() {
        return withColumns(columns.stream().map(ColumnReading::withoutTrimming).toList());
    }

    Column exactColumn(StructType schema, String name) {
        StructFields.Field found = StructFields.find(schema, name)
                .orElseThrow(() -> InvalidInputException.of(
                        "Invalid column " + name + ": none (expected the column that the model was trained with)"));
        return columns.stream()
                .filter(column -> column.name().equals(name))
                .findFirst()
                .map(column -> convert(column, found.field(), found.value()))
                .orElse(found.value());
    }

    Dataset<Row> applyExactly(Dataset<Row> rows) {
        StructType schema = rows.schema();
        Map<String, Column> converted = new LinkedHashMap<>();
        for (ColumnReading column : columns) {
            find(schema, column.name()).ifPresent(field -> {
                Column raw = quoted(field.name());
                Column value = convert(column, field, raw);
                if (!value.equals(raw) || !field.name().equals(column.name())) {
                    converted.put(
                            column.name(),
                            StructFields.wasAppended(field) ? value.as(column.name(), field.metadata()) : value);
                }
            });
        }
        return converted.isEmpty() ? rows : rows.withColumns(converted);
    }

    private Column convert(ColumnReading column, StructField field, Column value) {
        return new SparkColumn(column).convert(value, field.dataType(), ZoneId.of(zone));
    }

    /** Finds a column by its name, or else by a name that differs only in case or in how accents are stored. */
    public static Optional<StructField> find(StructType schema, String name) {
        return Arrays.stream(schema.fields())
                .filter(field -> field.name().equals(name))
                .findFirst()
                .or(() -> Arrays.stream(schema.fields())
                        .filter(field -> ComposedText.of(field.name()).equalsIgnoreCase(name))
                        .findFirst());
    }

    /** Returns the column of this name, which may contain points and backticks. */
    public static Column quoted(String name) {
        return functions.col("`" + name.replace("`", "``") + "`");
    }

    public String toJson() {
        try {
            return Json.PLAIN.writerWithDefaultPrettyPrinter().writeValueAsString(this) + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Parses the text of {@link #toJson}.
     *
     * @param source the file's name for error messages
     */
    public static TableReading fromJson(String json, String source) {
        try {
            JsonNode tree = Json.PLAIN.readTree(json);
            StoredFile.READING.migrate(source, tree);
            return Json.PLAIN.treeToValue(tree, TableReading.class);
        } catch (JsonProcessingException e) {
            throw InvalidInputException.of(
                    "Invalid " + source + ": " + e.getOriginalMessage() + " (expected the file that the run wrote)");
        }
    }
}
