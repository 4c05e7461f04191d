package org.quorumsgd.generated;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/** The files in which people have tables. */
enum Format {
    CSV("csv"),
    EXCEL("xlsx"),
    JSON_LINES("jsonl"),
    PARQUET("parquet");

    private final String extension;

    Format(String extension) {
        this.extension = extension;
    }

    Path file(Path directory, String name) {
        return directory.resolve(name + "." + extension);
    }

    /** @param style any number that is not negative; it chooses among the ways in which programs write the format */
    void write(List<Column> table, Path file, int style, SparkSession session) throws IOException {
        switch (this) {
            case CSV -> CsvStyle.values()[style % CsvStyle.values().length].write(table, file);
            case EXCEL -> Worksheet.write(table, file);
            case JSON_LINES -> writeJson(table, file, style);
            case PARQUET -> writeParquet(table, file, 1 + style % 2, session);
        }
    }

    /** Some writers omit null values. A column that never has a value is written all the same, or the file would not have it. */
    private static void writeJson(List<Column> table, Path file, int style) throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        List<String> lines = new ArrayList<>();
        for (int row = 0; row < table.get(0).values().size(); row++) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            for (Column column : table) {
                Object value = column.values().get(row);
                if (value != null || style % 2 == 0 || column.kind() == Kind.EMPTY) {
                    Object written = style % 3 == 0 && row % 7 == 6 ? oddly(column.kind(), value) : value;
                    object.put(column.name(), written instanceof Temporal ? written.toString() : written);
                }
            }
            lines.add(mapper.writeValueAsString(object));
        }
        Files.write(file, lines);
    }

    /** Returns another way to write the same: a list without brackets, a missing struct as [], or fields in capitals. */
    private static @Nullable Object oddly(Kind kind, @Nullable Object value) {
        if (kind == Kind.ID_LIST && value instanceof List<?> list && list.size() == 1) {
            return list.get(0);
        }
        if (kind == Kind.STRUCT && value instanceof Map<?, ?> fields) {
            Map<String, @Nullable Object> capitals = new LinkedHashMap<>();
            fields.forEach((name, field) -> capitals.put(name.toString().toUpperCase(Locale.ROOT), field));
            return capitals;
        }
        return kind == Kind.STRUCT ? List.of() : value;
    }

    private static void writeParquet(List<Column> table, Path folder, int files, SparkSession session) {
        StructType schema = new StructType();
        for (Column column : table) {
            schema = schema.add(column.name(), column.kind().type());
        }
        StructType whole = schema;
        List<Row> rows = IntStream.range(0, table.get(0).values().size())
                .mapToObj(row -> RowFactory.create(IntStream.range(0, table.size())
                        .mapToObj(i -> forSpark(table.get(i).values().get(row), whole.fields()[i].dataType()))
                        .toArray()))
                .toList();
        session.createDataFrame(rows, schema).coalesce(files).write().parquet(folder.toString());
    }

    private static @Nullable Object forSpark(@Nullable Object value, DataType type) {
        if (value instanceof Map<?, ?> fields && type instanceof StructType struct) {
            return RowFactory.create(Stream.of(struct.fields())
                    .map(field -> forSpark(fields.get(field.name()), field.dataType()))
                    .toArray());
        }
        return value;
    }
}
