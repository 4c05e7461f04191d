package org.quorumsgd.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.ForeachPartitionFunction;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.backend.saved.SavedRun;

/** The counts of the data report, and labels of every type. */
final class ScoredTableTest {
    private static SparkSession spark;

    @BeforeAll
    static void open(@TempDir Path warehouse) {
        spark = Destinations.session(warehouse).master("local[1,2]").getOrCreate();
    }

    @AfterAll
    static void close() {
        spark.stop();
    }

    @Test
    void rowsCountOnceWhenTasksAndJobsRunAgain() throws IOException {
        SavedRun run = SavedRun.open(
                "src/test/resources/org/quorumsgd/cli/table-0.1",
                spark.sparkContext().hadoopConfiguration(),
                List.of());
        Dataset<Row> rows = spark.range(0, 10, 1, 3)
                .selectExpr(
                        "id tenure",
                        "if(id < 2, null, 20d) monthly",
                        "if(id < 3, 'daily', 'monthly') contract",
                        "if(id < 4, 'Yes', 'no') churn");
        rows.createOrReplaceTempView("customers");
        ScoredTable scored = new ScoredTable(
                new RunRows(run).read(spark, new Table("customers"), "", false, note -> {}), run.model(), List.of());
        ForeachPartitionFunction<Row> failingAtFirst = all -> {
            all.forEachRemaining(row -> {});
            if (TaskContext.get().attemptNumber() == 0) {
                throw new IllegalStateException("the first attempt");
            }
        };
        scored.rows().foreachPartition(failingAtFirst);
        scored.rows().coalesce(1).collectAsList();

        assertThat(scored.report().lines())
                .contains(
                        "6 rows with a label",
                        "10 rows scored",
                        "  contract             0.0%    30.0%             -",
                        "  monthly             20.0%        -             -")
                .anyMatch(line -> line.startsWith(
                        "Warning: 4 of 10 rows have a label in column churn that training has not seen (Yes)"));
    }

    @Test
    void labelsOfEveryTypeFindTheirClass() {
        assertThat(classes(List.of("0", "1"), "true", "false", "1.0BD", "0f", "1L", "'1.0'", "'True'", "2"))
                .containsExactly(1, 0, 1, 0, 1, 1, 1, Labels.UNKNOWN);
        assertThat(classes(List.of("False", "True"), "true", "'False'", "'yes'"))
                .containsExactly(1, 0, Labels.UNKNOWN);
        assertThat(classes(List.of("1", "2.5", "1970-01-09"), "date'1970-01-02'", "2.50BD", "date'1970-01-09'"))
                .containsExactly(0, 1, 2);
    }

    private static List<Integer> classes(List<String> names, String... labels) {
        List<Integer> found = new ArrayList<>();
        for (String label : labels) {
            Dataset<Row> row = spark.sql("select * from values (" + label + ") t(label)");
            Dataset<Row> read = row.select(Labels.columns(row.schema().apply("label"), functions.lit(null))
                    .toArray(Column[]::new));
            found.add(new Labels(names, 0)
                    .index(read.queryExecution().executedPlan().executeCollect()[0]));
        }
        return found;
    }
}
