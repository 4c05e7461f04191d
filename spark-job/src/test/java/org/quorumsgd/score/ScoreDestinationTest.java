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
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.catalog.ExternalCatalog;
import org.apache.spark.sql.catalyst.catalog.ExternalCatalogWithListener;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.store.HaltingFileSystem;

/** Writing scores loses neither old scores nor anything else. */
@Tag("slow")
final class ScoreDestinationTest {
    @TempDir
    private static Path warehouse;

    private static SparkSession spark;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        spark = Destinations.session(warehouse).getOrCreate();
        HaltingFileSystem.install(spark.sparkContext().hadoopConfiguration(), "hdfs", "s3a");
    }

    @AfterAll
    static void close() {
        spark.stop();
    }

    private static Dataset<Row> row(int id) {
        return spark.sql("select " + id + " id");
    }

    private static void assertRejected(ScoreDestination destination, Footprint input, String reason) {
        assertThatThrownBy(() -> destination.check(spark, input))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining(reason);
    }

    private static Footprint input() {
        return new Footprint(spark.sparkContext().hadoopConfiguration());
    }

    @Test
    void aUsersFileInTheDirectoryOfATableIsNotOverwritten() throws IOException {
        to("default.noted", REFUSE, "").write(row(1));
        Path notes = Files.writeString(warehouse.resolve("noted/_notes"), "mine");

        assertThatThrownBy(() -> to("default.noted", OVERWRITE, "").write(row(2)))
                .hasMessageContaining("_notes, which score has not written");
        assertThat(notes).hasContent("mine");
    }

    @Test
    void onlyTheNamedPartitionOfATableIsReplaced() {
        spark.sql("create table default.nights (night date, id bigint) using parquet partitioned by (night)");
        spark.sql("insert into default.nights values (1, date'2026-12-16'), (2, date'2026-12-17')");
        to("default.nights", REFUSE, "night=2026-12-18").write(row(3));
        to("default.nights", OVERWRITE, "NIGHT=2026-12-17").write(row(4));
        to("default.nights", APPEND, "night=2026-12-18").write(spark.sql("select '5' id"));
        assertThatThrownBy(
                        () -> to("default.nights", APPEND, "night=2026-12-18").write(spark.sql("select 2.5d id")))
                .hasStackTraceContaining("Invalid value of column id: 2.5");
        assertThatThrownBy(
                () -> to("default.nights", OVERWRITE, "night=2026-12-16").write(failing(spark)));

        assertThat(lines(spark.table("default.nights")))
                .containsExactly("1 2026-12-16", "3 2026-12-18", "4 2026-12-17", "5 2026-12-18");
        assertThat(spark.catalog().listTables().collectAsList())
                .noneMatch(table -> table.name().contains("__"));
        assertRejected(to("default.nights", REFUSE, "night=2026-12-18"), input(), "does not exist yet");
        assertRejected(to("default.nights", OVERWRITE, "id=1"), input(), "a partition column of default.nights: night");
        assertRejected(to("default.nights", OVERWRITE, "night=today"), input(), "a value of type date");
    }

    @ParameterizedTest
    @CsvSource({"default.same, 2 id, ''", "default.other, 2 another, ''", "default.parted, 2 id, night=1"})
    void rowsThatTheReviewRejectsLeaveATableAsItWas(String table, String columns, String partition) {
        to(table, REFUSE, partition).write(row(1));
        List<String> before = lines(spark.table(table));
        Review rejecting = () -> {
            throw InvalidInputException.of("rejected");
        };

        assertThatThrownBy(() -> to(table, OVERWRITE, partition).write(spark.sql("select " + columns), rejecting))
                .hasMessage("rejected");
        assertThat(lines(spark.table(table))).isEqualTo(before);
    }

    @Test
    void oneOfSeveralPartitionColumnsSelectsAllItsDirectories() {
        spark.sql("create table default.shops (id int, shop string, night int) using orc partitioned by (shop, night)");
        spark.sql("insert into default.shops values (1, 'a', 1), (2, 'a', 2), (3, 'b', 2)");
        to("default.shops", OVERWRITE, "night=02")
                .write(spark.sql("select * from values (4, 'a'), (5, 'c/d'), (6, null) t(id, shop)"));
        List<String> expected = List.of("1 a 1", "4 a 2", "5 c/d 2", "6 null 2");
        assertThat(lines(spark.table("default.shops"))).isEqualTo(expected);
        assertThat(lines(spark.read().orc(warehouse.resolve("shops").toString())))
                .isEqualTo(expected);
    }

    @Test
    void aTableIsCreatedAndReplacedOnlyByCompleteRows() {
        assertThatThrownBy(() -> to("default.whole", REFUSE, "").write(failing(spark)));
        assertThat(spark.catalog().tableExists("default.whole")).isFalse();
        to("default.whole", REFUSE, "").write(row(1));
        assertThatThrownBy(() -> to("default.whole", OVERWRITE, "").write(failing(spark)));
        assertThat(lines(spark.table("default.whole"))).containsExactly("1");
        to("default.whole", OVERWRITE, "").write(row(2));
        assertThat(lines(spark.table("default.whole"))).containsExactly("2");
        assertRejected(to("default.whole", OVERWRITE, "night=1"), input(), "default.whole, which is not partitioned");

        to("default.whole", OVERWRITE, "").write(spark.sql("select 3 id, 'other' columns"));
        assertThat(lines(spark.table("default.whole"))).containsExactly("3 other");
        assertThatThrownBy(() -> to("default.whole", APPEND, "").write(row(4)))
                .hasMessageStartingWith("Invalid column of default.whole: columns");
        to("default.first", OVERWRITE, "night=1").write(row(1));
        to("default.first", OVERWRITE, "night=2").write(row(2));
        assertThat(lines(spark.table("default.first"))).containsExactly("1 1", "2 2");
    }

    @Test
    void aCatalogThatCannotRenameGetsNewTablesAndNeverDropsAnOldOne() throws ReflectiveOperationException {
        ExternalCatalogWithListener shared = spark.sharedState().externalCatalog();
        ExternalCatalog real = shared.unwrapped();
        AtomicInteger refused = new AtomicInteger();
        ExternalCatalog likeGlue = new ExternalCatalogWithListener(real) {
            @Override
            public void renameTable(String database, String oldName, String newName) {
                refused.incrementAndGet();
                throw new IllegalStateException(new UnsupportedOperationException("Table rename is not supported"));
            }
        };
        Field delegate = ExternalCatalogWithListener.class.getDeclaredField("delegate");
        delegate.setAccessible(true);
        delegate.set(shared, likeGlue);
        try {
            to("default.glued", REFUSE, "").write(row(1));
            assertThatThrownBy(() -> to("default.glued", OVERWRITE, "")
                            .write(failing(spark).selectExpr("id", "1 more")))
                    .isInstanceOf(InvalidInputException.class)
                    .hasMessageContaining("this catalog cannot rename tables");
            assertThat(lines(spark.table("default.glued"))).containsExactly("1");
            to("default.glued", OVERWRITE, "").write(row(3));
            to("default.days", REFUSE, "night=1").write(row(1));
            to("default.days", REFUSE, "night=2").write(row(2));

            assertThat(refused).hasValue(3);
            assertThat(lines(spark.table("default.glued"))).containsExactly("3");
            assertThat(lines(spark.table("default.days"))).containsExactly("1 1", "2 2");
            assertThat(lines(spark.read().parquet(warehouse.resolve("days").toString())))
                    .containsExactly("1 1", "2 2");
            assertThat(spark.catalog().listTables().collectAsList())
                    .noneMatch(table -> table.name().matches("(glued|days)__.*"));
        } finally {
            delegate.set(shared, real);
        }
    }

    @Test
    void rowsThatFailLeaveADirectoryAsItWas() throws IOException {
        Path scores = directory.resolve("scores");
        assertThatThrownBy(() -> to(scores, REFUSE, "night=1").write(failing(spark)));
        assertThat(directory).isEmptyDirectory();
        to(scores, REFUSE, "").write(row(1));
        assertThatThrownBy(() -> to(scores, OVERWRITE, "").write(failing(spark)));
        assertThatThrownBy(() -> to(scores, APPEND, "").write(failing(spark)));
        Path link = Files.createSymbolicLink(directory.resolve("latest"), scores);
        to(link, APPEND, "").write(spark.sql("select '2' id"));
        assertThatThrownBy(() -> to(scores, APPEND, "").write(spark.sql("select 'two' id")))
                .hasStackTraceContaining("does not fit");

        assertThat(lines(spark.read().parquet(scores.toString()))).containsExactly("1", "2");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("scores", "latest");
        assertRejected(to(scores, OVERWRITE, "night=1"), input(), "which is not partitioned");
    }

    @ParameterizedTest
    @CsvSource({"notes.txt", ".git/config", "night=1/_notes", "night=2/part-00000.parquet", "older/part-00000.parquet"})
    void overwritingDeletesNoFileThatScoreHasNotWritten(String name) throws IOException {
        Path scores = directory.resolve("scores");
        to(scores, REFUSE, "night=1").write(row(1));
        Path own = scores.resolve(name);
        Files.createDirectories(own.getParent());
        Files.writeString(own, "mine");

        assertRejected(to(scores, OVERWRITE, ""), input(), "which score has not written");
        assertRejected(to(own, OVERWRITE, ""), input(), "--overwrite would delete " + own);
        assertThat(own).hasContent("mine");
    }

    @Test
    void aFileThatArrivesWhileTheRowsAreComputedIsKeptToo() {
        Path scores = directory.resolve("scores");
        to(scores, REFUSE, "").write(row(1));
        Review slow =
                () -> Files.writeString(scores.resolve("late.txt"), "mine").toString();

        assertThatThrownBy(() -> to(scores, OVERWRITE, "").write(row(2), slow)).hasMessageContaining("late.txt");
        assertThat(scores.resolve("late.txt")).hasContent("mine");
    }

    @Test
    void rowsThatWouldSpoilATableAreAskedAboutOnlyWhereItHasRows() {
        Destinations.requireOldRowsToBeGuarded(spark, "default.guarded", "parquet");
    }

    @ParameterizedTest
    @CsvSource({"./scores.csv, ''", "./scores.tsv, zone=-05+00", "default.sheet, ''", "default.sheets, zone=-05+00"})
    void textThatASpreadsheetWouldRunStaysTextInCsvAlone(String name, String partition) {
        List<String> run = List.of("=1+1", "+A1", "-2+3", "@SUM(A1)", "\t=1", "=\"a,b\"");
        List<String> exact = List.of("-5", "+1e-3", "-1,5", "-", "007", "a=b", "'=x", "");
        Dataset<Row> rows = spark.createDataset(
                        Stream.concat(run.stream(), exact.stream()).toList(), Encoders.STRING())
                .selectExpr("value `=name`", "-0.5d number");
        String place = name.replace("./", directory + "/");
        ScoreDestination csv = new ScoreDestination(
                new Table(place),
                "csv",
                OVERWRITE,
                to(place, OVERWRITE, partition).partition());

        csv.write(rows);
        csv.write(rows);
        to(directory.resolve("other"), REFUSE, "").write(rows);

        String files = name.equals(place) ? warehouse + "/" + name.substring("default.".length()) : place;
        Dataset<Row> read =
                spark.read().option("header", true).option("escape", "\"").csv(files);
        assertThat(read.columns()).startsWith("'=name", "number");
        assertThat(lines(read.na().fill("")))
                .containsExactlyInAnyOrderElementsOf(Stream.concat(run.stream().map(text -> "'" + text), exact.stream())
                        .map(text -> text + " -0.5" + partition.replace("zone=", " "))
                        .toList());
        assertThat(lines(spark.read().parquet(directory + "/other"))).isEqualTo(lines(rows));
    }

    @Test
    void addedRowsTakeTheTypesOfADirectoryOrAreRejected() {
        Path scores = directory.resolve("scores");
        to(scores, REFUSE, "night=1").write(spark.sql("select 1 id, 0.5f share"));
        to(scores, REFUSE, "night=2").write(spark.sql("select double(nullif(id, 3)) id, 0.1d share from range(2, 4)"));
        assertThatThrownBy(() -> TaskErrors.unwrapped(() -> {
                    to(scores, APPEND, "night=2").write(spark.sql("select 2.5d id, 0.5f share"));
                    return scores;
                }))
                .hasMessageStartingWith("Invalid value of column id: 2.5 (expected a value of the table's type int");
        assertThatThrownBy(() -> to(scores, APPEND, "night=2").write(spark.sql("select 5000000000 id, 0.5f share")))
                .hasStackTraceContaining("Invalid value of column id: 5000000000");
        assertThatThrownBy(() -> to(scores, APPEND, "night=2").write(spark.sql("select array(1) id")))
                .hasMessageStartingWith("Invalid type of column id: array<int> (expected int");
        assertThat(lines(spark.read().parquet(scores.toString()))).containsExactly("1 0.5 1", "2 0.1 2", "null 0.1 2");
    }

    @Test
    void theInputIsNoDestinationUnderAnyName() throws IOException {
        Path rows = directory.resolve("in/rows");
        row(1).write().parquet(rows.toString());
        Path link = Files.createSymbolicLink(directory.resolve("link"), rows);
        Path links = Files.createDirectory(directory.resolve("links"));
        Files.createSymbolicLink(links.resolve("all"), rows);
        for (String data : List.of(
                rows.toString(),
                link.toString(),
                links.toString(),
                directory + "/i?/{rows,more}",
                "file:" + rows + "/")) {
            Footprint input = input().addInput(data);
            assertRejected(to(directory + "/in/../in/rows", OVERWRITE, ""), input, "it is the input " + rows);
            assertRejected(to(directory.resolve("in"), OVERWRITE, ""), input, "it holds the input");
            assertRejected(to(link.resolve("scores"), REFUSE, ""), input, "it lies inside the input");
            to(directory.resolve("in/rows2"), REFUSE, "").check(spark, input);
        }
        assertRejected(
                to(directory.resolve("scores.csv"), REFUSE, ""),
                input().addInput(directory + "/*.csv"),
                "it matches the input");

        spark.sql("create table default.given (id int) using parquet location '" + rows + "'");
        spark.sql("create view default.seen as select id from range(2) where id in (select id from default.given)");
        assertRejected(to(rows, OVERWRITE, ""), input().addInput(spark.table("default.seen")), "it is the input");
        assertRejected(to("default.given", OVERWRITE, ""), input().addInput(link.toString()), "it is the input");
        assertRejected(to("default.seen", OVERWRITE, ""), input(), "it is a view");
        assertThatThrownBy(() -> to("default.given", OVERWRITE, "").write(spark.table("default.seen")))
                .hasMessageContaining("it is the input");
    }

    @Test
    void runsAndLakeTablesAreNoDestinations() throws IOException {
        Path run = Files.createDirectories(directory.resolve("runs/night/a"));
        Files.writeString(run.resolve("manifest.json"), "{\"configuration\": {}}");
        Files.writeString(run.resolve("rounds.csv"), "round");
        assertRejected(to(run, APPEND, ""), input(), "it is the run");
        assertRejected(to(run, OVERWRITE, "night=1"), input(), "it is the run");
        assertRejected(to(directory.resolve("runs"), OVERWRITE, ""), input(), "it holds the run " + run);
        assertRejected(to(run.resolve("rounds.csv"), OVERWRITE, ""), input(), "it is a part of the run");
        to(run.resolve("scores"), OVERWRITE, "").check(spark);

        Map<String, String> lakes = Map.of(
                "delta",
                "_delta_log/0.json",
                "hudi",
                ".hoodie/hoodie.properties",
                "iceberg",
                "metadata/v1.metadata.json");
        for (Map.Entry<String, String> lake : lakes.entrySet()) {
            Path table = directory.resolve("lake").resolve(lake.getKey());
            Files.createDirectories(table.resolve(lake.getValue()).getParent());
            Files.createFile(table.resolve(lake.getValue()));
            spark.sql("create table default." + lake.getKey() + " (id int) using parquet location '" + table + "'");
            assertRejected(to(table, APPEND, ""), input(), "the " + lake.getKey() + " connector is missing");
            assertRejected(to("default." + lake.getKey(), OVERWRITE, ""), input(), "connector is missing");
            assertRejected(
                    to(table.resolve("night=1"), OVERWRITE, ""),
                    input(),
                    "lies inside the " + lake.getKey() + " table");
            assertRejected(to(directory.resolve("lake"), OVERWRITE, ""), input(), "it holds the");
        }
    }

    @Test
    void aPartitionOfATableIsOldOrNewWheneverScoreIsKilled() throws IOException {
        killedAtEveryStep("hdfs", "night=1", 4);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"hdfs, night=1", "hdfs, ''", "s3a, night=1", "s3a, ''"})
    void aTableIsOldOrNewWheneverScoreIsKilled(String scheme, String partition) throws IOException {
        killedAtEveryStep(scheme, partition, 1);
    }

    /** The table is read as the killed process has left it, and the next process has to cope with that state. */
    private void killedAtEveryStep(String scheme, String partition, int stride) throws IOException {
        String table = "default.killed_" + scheme + partition.length() + stride;
        Path location = directory.resolve("table");
        spark.sql("create table " + table + " (id int, night int) using parquet "
                + (partition.isEmpty() ? "" : "partitioned by (night)") + " location '" + scheme + "://" + location
                + "'");
        spark.sql("insert into " + table + " values (0, 1)" + (partition.isEmpty() ? "" : ", (-1, 2)"));
        ScoreDestination destination = to(table, OVERWRITE, partition);
        Set<Boolean> outcomes = new HashSet<>();
        boolean struck = true;
        for (int step = 0; struck; step += stride) {
            destination.write(spark.sql("select 0 id, 1 night"));
            try {
                destination.write(spark.sql("select 1 id, 1 night"), haltingAfter(step));
            } catch (Exception e) {
                assertThat(e).hasStackTraceContaining("halted");
            }
            struck = HaltingFileSystem.heal();
            List<String> found = new ArrayList<>(lines(spark.table(table)));
            assertThat(found.remove("-1 2")).isEqualTo(!partition.isEmpty());
            assertThat(found).as("killed at step %d", step).isIn(List.of("0 1"), List.of("1 1"));
            outcomes.add(found.contains("1 1"));
        }
        assertThat(outcomes).containsExactlyInAnyOrder(false, true);
        assertThat(lines(spark.read().parquet(location.toString()))).isEqualTo(lines(spark.table(table)));
        try (Stream<Path> all = Files.walk(directory)) {
            assertThat(all).noneMatch(file -> file.toString().contains(".staging"));
        }
    }

    private static Review haltingAfter(int steps) {
        return () -> {
            HaltingFileSystem.failAfter(steps, true);
            return "{}";
        };
    }
}
