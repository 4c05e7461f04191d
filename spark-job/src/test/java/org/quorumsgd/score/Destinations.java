package org.quorumsgd.score;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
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
