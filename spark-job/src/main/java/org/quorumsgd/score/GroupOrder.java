package org.quorumsgd.score;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.backend.python.Layout;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.arrow.Groups;

/**
 * The order in which rows reach a {@code predict} that needs whole groups. {@code serving.py} has the same.
 *
 * @param input the struct of the model's columns
 * @param columns those of the group and of its order, and then the model's inputs, which break ties
 */
record GroupOrder(Column input, List<String> columns) {
    /** Returns nothing unless the model was trained on groups, and these values have the columns that make them. */
    static Optional<GroupOrder> of(Layout layout, Column input, StructType values) {
        List<String> present = List.of(values.fieldNames());
        List<String> needed = Stream.of(
                        layout.rowForm().group(), layout.rowForm().order())
                .filter(Objects::nonNull)
                .toList();
        if (needed.isEmpty() || !present.containsAll(needed)) {
            return Optional.empty();
        }
        Stream<String> ties = layout.inputs().stream()
                .filter(name -> present.contains(name)
                        && Groups.canCompare(values.apply(name).dataType()));
        return Optional.of(new GroupOrder(
                input, Stream.concat(needed.stream(), ties).distinct().toList()));
    }

    String group() {
        return columns.get(0);
    }

    /** @throws InvalidInputException for a stream */
    Dataset<Row> sorted(Dataset<Row> rows) {
        if (rows.isStreaming()) {
            throw InvalidInputException.of(
                    "Invalid rows: a stream (expected a batch, as in foreachBatch, because predict needs whole groups of "
                            + group() + ")");
        }
        return within(rows.repartition(input.getField(group())));
    }

    /** Returns the group of the first row in one partition. */
    Dataset<Row> first(Dataset<Row> rows) {
        Column key = input.getField(group());
        Object value = rows.select(key).takeAsList(1).stream()
                .findFirst()
                .map(row -> row.get(0))
                .orElse(null);
        return within(rows.where(key.eqNullSafe(functions.lit(value))).repartition(1));
    }

    private Dataset<Row> within(Dataset<Row> rows) {
        return rows.sortWithinPartitions(columns.stream().map(input::getField).toArray(Column[]::new));
    }
}
