package org.quorumsgd.reading;

import static org.apache.spark.sql.functions.col;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;

/** Opens JSON files that have one row per line, or one array of rows. */
final class JsonTable {
    private JsonTable() {}

    static RawTable open(ReadRequest request, SourceFiles files) {
        SparkSession session = request.session();
        boolean isArray =
                files.load(session.read().format("text")).filter(col("value").rlike("\\S")).takeAsList(1).stream()
                        .anyMatch(line -> line.getString(0).strip().startsWith("["));
        Map<String, String> options = request.options().forSpark();
        options.putIfAbsent("mode", "FAILFAST");
        options.putIfAbsent("multiLine", String.valueOf(isArray));
        StructType schema = TaskErrors.unwrapped(
                () -> files.load(session.read().format("json").options(options)).schema());
        if (schema.isEmpty()) {
            throw InvalidInputException.of("Invalid table " + request.path() + ": no row (expected JSON objects)");
        }
        return new RawTable(
                any -> files.load(any.read().format("json").schema(schema).options(options)),
                RawTable.Typing.LOOSE,
                Map.of(),
                "",
                true,
                List.of(),
                true);
    }
}
