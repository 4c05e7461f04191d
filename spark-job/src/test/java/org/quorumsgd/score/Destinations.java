package org.quorumsgd.score;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.score.ScoreDestination.Existing;
import org.quorumsgd.score.ScoreDestination.Partition;

/** What the tests of destinations share. */
final class Destinations {
    private Destinations() {}

    static SparkSession.Builder session(Path warehouse) {
        return SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", 1)
                .config("spark.sql.warehouse.dir", warehouse.toString());
    }

    /** @param partition as {@code --partition} takes it; empty for none */
    static ScoreDestination to(Object table, Existing existing, String partition) {
        return new ScoreDestination(
                new Table(table.toString()),
                "parquet",
                existing,
                partition.isEmpty() ? Optional.empty() : Optional.of(Partition.parse(partition)));
    }

    /** Writes to a new table of the catalog with a review that objects to any change of existing rows. */
    static void requireOldRowsToBeGuarded(SparkSession spark, String table, String format) {
        BiConsumer<Existing, String> write = (existing, columns) -> {
            try {
                new ScoreDestination(new Table(table), format, existing, Optional.empty())
                        .write(spark.sql("select " + columns), new Objecting());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        write.accept(Existing.OVERWRITE, "1 prediction");

        assertThatThrownBy(() -> write.accept(Existing.OVERWRITE, "2 prediction"))
                .hasMessage("OVERWRITE");
        assertThatThrownBy(() -> write.accept(Existing.OVERWRITE, "2 prediction, 3 id"))
                .hasMessage("OVERWRITE");
        assertThatThrownBy(() -> write.accept(Existing.APPEND, "2 prediction")).hasMessage("APPEND");
        assertThat(lines(spark.table(table))).containsExactly("1");

        spark.sql("drop table " + table);
        spark.sql("create table " + table + " using " + format + " as select 'mine' customer");
        assertThatThrownBy(() -> write.accept(Existing.OVERWRITE, "2 prediction"))
                .hasMessageContaining("it has no column prediction");
        assertThat(lines(spark.table(table))).containsExactly("mine");
    }

    private static final class Objecting implements Review {
        @Override
        public String approve() {
            return "{}";
        }

        @Override
        public void approveChange(Existing change) {
            throw InvalidInputException.of(change.name());
        }

        @Override
        public List<String> predicted() {
            return List.of("prediction");
        }
    }

    /** One row with the column id, whose computation fails. */
    static Dataset<Row> failing(SparkSession spark) {
        return spark.sql("select int(id + coalesce(int(assert_true(id < 0)), 0)) id from range(1)");
    }

    /** Returns the rows in ascending order, each as its values with spaces between them. */
    static List<String> lines(Dataset<Row> rows) {
        return rows.collectAsList().stream()
                .map(row -> row.mkString(" "))
                .sorted()
                .toList();
    }
}
