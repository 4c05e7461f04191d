package org.quorumsgd.score;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorumsgd.score.Destinations.failing;
import static org.quorumsgd.score.Destinations.lines;
import static org.quorumsgd.score.Destinations.to;
import static org.quorumsgd.score.ScoreDestination.Existing.APPEND;
import static org.quorumsgd.score.ScoreDestination.Existing.OVERWRITE;
import static org.quorumsgd.score.ScoreDestination.Existing.REFUSE;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delta tables, written by Delta's own connector. */
@Tag("slow")
final class DeltaDestinationTest {
    @TempDir
    private static Path warehouse;

    private static SparkSession spark;

    private static URLClassLoader connector;

    /** The connector is loaded as {@code --jars} would load it, so that no other test sees it. */
    @BeforeAll
    static void open() throws IOException {
        URL[] jars = {
            Path.of("target/delta/delta-spark_2.12.jar").toUri().toURL(),
            Path.of("target/delta/delta-storage.jar").toUri().toURL()
        };
        connector = new URLClassLoader(jars, Thread.currentThread().getContextClassLoader());
        Thread.currentThread().setContextClassLoader(connector);
        spark = Destinations.session(warehouse)
                .config("spark.sql.extensions", "io.delta.sql.DeltaSparkSessionExtension")
                .config("spark.sql.catalog.spark_catalog", "org.apache.spark.sql.delta.catalog.DeltaCatalog")
                .config("spark.databricks.delta.snapshotPartitions", 1)
                .config("spark.sql.codegen.wholeStage", false)
                .getOrCreate();
    }

    @AfterAll
    static void close() {
        Thread.currentThread().setContextClassLoader(connector.getParent());
        spark.stop();
    }

    @Test
    void onlyTheNamedPartitionIsReplaced() throws IOException {
        spark.sql("create table nights (night date, id bigint) using delta partitioned by (night)");
        spark.sql("insert into nights values (date'2026-12-16', 1), (date'2026-12-17', 2)");
        to("nights", OVERWRITE, "night=2026-12-17").write(spark.sql("select 3 id"));
        assertThatThrownBy(() -> to("nights", OVERWRITE, "night=2026-12-16").write(failing(spark)));
        Path path = warehouse.resolve("nights");
        to(path, OVERWRITE, "night=2026-12-18").write(spark.sql("select 4 id"));

        assertThat(lines(spark.table("nights"))).containsExactly("2026-12-16 1", "2026-12-17 3", "2026-12-18 4");
        assertThatThrownBy(() -> to("nights", OVERWRITE, "id=1").check(spark))
                .hasMessageContaining("a partition column of nights: night");
        assertThatThrownBy(() -> to(path, OVERWRITE, "").write(spark.table("nights")))
                .hasMessageContaining("it is the input");
    }

    @Test
    @Tag("long")
    void aTableIsCreatedAppendedToAndReplacedWithItsHistory(@TempDir Path directory) {
        Path path = directory.resolve("the scores");
        for (String name : List.of(path.toString(), "created")) {
            new ScoreDestination(new Table(name), "delta", REFUSE, Optional.empty()).write(spark.sql("select 1 id"));
            String table = name.equals("created") ? name : "delta.`" + name + "`";
            to(name, APPEND, "").write(spark.sql("select 2 id"));
            to(name, OVERWRITE, "").write(spark.sql("select 3 id"));
            assertThat(lines(spark.table(table))).containsExactly("3");
            to(name, OVERWRITE, "").write(spark.sql("select 4 id, 'other' columns"));
            assertThat(lines(spark.table(table))).containsExactly("4 other");
            assertThat(lines(spark.sql("select * from " + table + " version as of 1")))
                    .containsExactly("1", "2");
        }
    }

    @Test
    void rowsThatWouldSpoilATableAreAskedAboutOnlyWhereItHasRows() {
        Destinations.requireOldRowsToBeGuarded(spark, "default.guarded", "delta");
    }
}
