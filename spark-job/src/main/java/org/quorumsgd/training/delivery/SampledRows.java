package org.quorumsgd.training.delivery;

import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.Part;

/** The expressions by which rows of a table are sampled for a comparison of models. */
public final class SampledRows {
    private SampledRows() {}

    /** Returns whether a row of {@link TableSplit#assigned} is for validation or test. */
    public static Column isHeldOut(Dataset<Row> rows) {
        return functions.coalesce(
                functions
                        .lower(functions.trim(TableSplit.part(rows)))
                        .isInCollection(Stream.of(Part.VALIDATION, Part.TEST)
                                .flatMap(part -> part.names().stream())
                                .toList()),
                functions.lit(false));
    }

    public static Column weight(Optional<Task> task) {
        return task.map(Task::weightColumn)
                .filter(name -> !name.isEmpty())
                .map(name -> functions.coalesce(TableReading.quoted(name).cast("double"), functions.lit(1.0)))
                .orElse(functions.lit(1.0));
    }

    /** Hashes the values of some columns, and which of them are null. */
    public static Column hash(Stream<StructField> fields) {
        return functions.xxhash64(Stream.concat(Stream.of(functions.lit(0)), fields.map(field -> {
                    Column column = TableReading.quoted(field.name());
                    // Spark cannot hash maps.
                    return functions.xxhash64(
                            field.dataType().catalogString().contains("map<") ? functions.to_json(column) : column);
                }))
                .toArray(Column[]::new));
    }
}
