package org.quorumsgd.data.table;

import static org.apache.spark.ml.functions.array_to_vector;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerBlockUpdated;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.util.LongAccumulator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.init.FirstLook;
import org.quorumsgd.data.table.partition.DealtTable;
import org.quorumsgd.data.table.partition.TablePartitioner;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.learning.AgentExamples;
import org.quorumsgd.platform.io.HadoopFiles;

final class TableDataTest {
    private static final int ROWS = 500;
    /** Behind the three values each of contract and internet, and last_call: columns are in the order of their names. */
    private static final int MONTHLY = 7;

    private static SparkSession session;
    private static Dataset<Row> customers;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        session = LocalSession.open();
        customers = Customers.of(session, ROWS, 2).cache();
        customers.createOrReplaceTempView("customers");
        session.udf().register("compressed", (Vector vector) -> vector.compressed(), SQLDataTypes.VectorType());
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static Configuration configuration(String text) {
        return ConfigurationLoader.fromText(
                "data { format = table, table = customers, label-column = churn, features = [\"*\", \"!customer_id\"] }\n"
                        + text,
                "test",
                List.of());
    }

    @Test
    void theNameOfAnIdIsNotTakenForAVariableOfSql() {
        session.range(60)
                .selectExpr("id", "id % 7 x", "id % 2 churn")
                .toDF("${item}", "x", "churn")
                .createOrReplaceTempView("survey");
        Configuration named = configuration("data { features = [x], id-column = \"${item}\", table = survey }");

        assertThat(TableData.open(session, named).split().columns()).containsExactly("${item}");
    }

    @Test
    void aLabelThatIsCalledStarIsNoFeature() {
        Configuration starred = configuration("""
                data { features = ["*"], label-column = "*", table = "SELECT id x, id % 2 `*` FROM range(60)" }
                """);

        assertThat(TableData.open(session, starred).preprocessing().columns())
                .extracting(column -> column.name())
                .containsExactly("x");
    }

    @ParameterizedTest
    @CsvSource({"code*, code of shop;x", "cod*, x"})
    void theNameOfAColumnLeavesOutOnlyThatColumnEvenIfItHasAStar(String name, String features) {
        Configuration starred = configuration("""
                data.features = ["*", "!%s"]
                data.table = "SELECT id x, id %% 3 `code*`, id %% 5 `code of shop`, id %% 2 churn FROM range(60)"
                """.formatted(name));

        assertThat(TableData.open(session, starred).preprocessing().columns())
                .extracting(column -> column.name())
                .containsExactly(features.split(";"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "data.label-column = Churned | Invalid data.label-column: Churned (expected a column of the table; did you mean churn?)",
                "data.features = [contract, tenur] | Invalid data.features: tenur (expected a column of the table; did you mean tenure?)",
                "data.features = [\"*\"] | Invalid column customer_id: a different value in each row (expected at most 1000 categories; \"!customer_id\" in data.features leaves it out)",
                "model.loss = squared | Invalid label churn: text (expected numbers with model.loss = squared)",
                "data.table = \"SELECT * FROM customers WHERE churn = 'no'\" | Invalid label churn: only no (expected at least 2 different values)",
                "data.split-column = contract | Invalid split contract: ",
                "data.weight-column = w, data.table = \"SELECT *, 0 w FROM customers\" | Invalid weight w: 0 in all ",
                "data.weight-column = use_0 | Invalid weight use_0: missing or below 0 in ",
                "data.label-column = use_1, model.loss = poisson | Invalid label use_1: below 0 in ",
                "data.label-column = s, data.table = \"SELECT *, array(1) s FROM customers\" | Invalid type of label s: array<int> (expected text or a number)",
                "data.label-column = monthly, data.table = \"SELECT *, array(named_struct('a', 1)) s FROM customers\" | Invalid type of column s: array<struct<a:int>> (expected numbers, text, a date or a time;",
                "data.table = custommers | Invalid data.table: custommers (expected a table of Spark's catalog; ",
            })
    void whatCannotBeLearntGetsOneLine(String settings, String line) {
        assertThatThrownBy(() -> TableData.open(session, configuration(settings)))
                .hasMessageStartingWith(line.strip())
                .hasMessageNotContaining("\n");
    }

    @Test
    void theCachedStatisticsOfASmallTableAreSmall() throws Exception {
        List<Long> bytes = new CopyOnWriteArrayList<>();
        SparkListener listener = new SparkListener() {
            @Override
            public void onBlockUpdated(SparkListenerBlockUpdated updated) {
                if (updated.blockUpdatedInfo().blockId().isRDD()) {
                    bytes.add(updated.blockUpdatedInfo().memSize());
                }
            }
        };
        session.sparkContext().addSparkListener(listener);
        TableData.open(session, configuration("data.table = \"SELECT * FROM customers WHERE monthly IS NOT NULL\""));
        session.sparkContext().listenerBus().waitUntilEmpty();
        session.sparkContext().removeSparkListener(listener);

        assertThat(bytes).anyMatch(size -> size > 0).allMatch(size -> size < 4 << 20);
    }

    @Test
    void theHashOfTheRowsDoesNotDependOnWhichSplitOfARepeatedRowComesFirst() throws Exception {
        List<String> hashes = new ArrayList<>();
        for (String splits : List.of("'train', 'test'", "'test', 'train'")) {
            Configuration configuration =
                    configuration("agents = 1, data.split-column = s, data.table = \"SELECT *, explode(array(" + splits
                            + ")) s FROM customers\"");
            hashes.add(TableData.open(session, configuration)
                    .deal(
                            session,
                            HadoopFiles.ofClassPath(),
                            directory.resolve("rows" + hashes.size()).toString())
                    .sha256());
        }
        assertThat(hashes.get(1)).isEqualTo(hashes.get(0));
    }

    @Test
    void newRowsBecomeTheFeaturesThatTrainingSaw() throws Exception {
        Configuration configuration = configuration("agents = 2");
        TableData data = TableData.open(session, configuration);
        assertThat(data.trainingRows() + data.validationRows() + data.testRows())
                .isEqualTo(ROWS);
        var dealt = data.deal(
                        session,
                        HadoopFiles.ofClassPath(),
                        directory.resolve("rows").toString())
                .table();
        Preprocessing preparation = Preprocessing.fromJson(dealt.preprocessing().toJson(), "preparation.json");
        assertThat(preparation.classes()).containsExactly("no", "yes");
        assertThat(preparation.features()).isEqualTo(data.features()).isEqualTo(4 + 3 + 3 + 4 + 1 + 9 + 1);
        List<List<Float>> again =
                customers.select(RowNumbers.of(customers.schema(), preparation)).collectAsList().stream()
                        .map(row -> features(row.getList(0), preparation))
                        .toList();
        int width = preparation.features();
        int seen = 0;
        double sum = 0;
        for (int agent = 0; agent < 2; agent++) {
            AgentExamples examples = dealt.read(agent, 10);
            for (var split : List.of(examples.training(), examples.validation(), examples.test())) {
                for (int i = 0; i < split.size(); i++) {
                    float[] features = new float[width];
                    split.write(new int[] {i}, new InputBatch(features, Map.of()), new float[1]);
                    List<Float> boxed = new ArrayList<>();
                    for (float feature : features) {
                        boxed.add(feature);
                    }
                    assertThat(again).contains(boxed);
                    seen++;
                }
            }
            for (int i = 0; i < examples.training().size(); i++) {
                float[] features = new float[width];
                examples.training().write(new int[] {i}, new InputBatch(features, Map.of()), new float[1]);
                sum += features[MONTHLY];
            }
        }
        assertThat(seen).isEqualTo(ROWS);
        assertThat(Math.abs(sum / data.trainingRows())).isLessThan(1e-4); // scaled on the training rows alone
    }

    @Test
    void aSplitColumnThatNamesValidationRowsIsObeyed() {
        String rows =
                "data { label-column = y, features = [x], split-column = part, table = \"SELECT id x, id %% 2 y, element_at(array(%s), int(id %% 5) + 1) part FROM range(500)\" }";
        TableData named = TableData.open(
                session, configuration(rows.formatted("'train', 'train', 'train', 'Validation', 'test'")));
        assertThat(List.of(named.trainingRows(), named.validationRows(), named.testRows()))
                .containsExactly(300L, 100L, 100L);
        TableData drawn =
                TableData.open(session, configuration(rows.formatted("'train', 'train', 'train', 'train', 'test'")));
        assertThat(drawn.validationRows()).isBetween(50L, 110L);
    }

    @Test
    void aQueryThatSamplesGivesTheSameRowsInBothReadings() {
        TableData data = TableData.open(
                session,
                configuration(
                        "data { label-column = y, features = [x], table = \"SELECT id x, if(id < 40, id + 2, id % 2) y FROM range(400) WHERE rand() < 0.5\" }"));
        DealtTable dealt = data.deal(session, HadoopFiles.ofClassPath(), directory.toString())
                .table();
        assertThat(dealt.parts().stream()
                        .mapToLong(DealtTable.Part::trainingRows)
                        .sum())
                .isEqualTo(data.trainingRows());
    }

    @Test
    void aSourceThatChangesBetweenTheTwoReadingsIsRejected() throws Exception {
        Path file = Files.writeString(directory.resolve("rows.csv"), "x,y\n" + "1,a\n2,b\n".repeat(20));
        TableData data = TableData.open(
                session,
                ConfigurationLoader.fromText(
                        "agents = 1, data { format = table, label-column = y, test-fraction = 0, validation-fraction = 0, path = \""
                                + file + "\" }",
                        "test",
                        List.of()));
        Files.writeString(file, "x,y\n" + "1,a\n3,b\n".repeat(20));
        assertThatThrownBy(() -> data.deal(
                        session,
                        HadoopFiles.ofClassPath(),
                        directory.resolve("rows").toString()))
                .hasMessageStartingWith("Invalid table: its rows changed between two readings");
    }

    @Test
    void aColumnWithoutAnyTrainingValueHasNoEffectOnceItIsFilled() {
        Preprocessing fitted = TableData.open(
                        session,
                        configuration(
                                "data { label-column = y, features = [x, z], table = \"SELECT id x, double(null) z, id % 2 y FROM range(60)\" }"))
                .deal(session, HadoopFiles.ofClassPath(), directory.toString())
                .table()
                .preprocessing();
        assertThat(features(List.of(5f, 52_000f), fitted).get(1)).isZero();
    }

    @Test
    void rowsWithoutALabelAreLeftOutAndCounted() {
        long missing = customers.filter("use_1 IS NULL").count();
        TableData data = TableData.open(session, configuration("data.label-column = use_1, model.loss = squared"));
        assertThat(data.trainingRows() + data.validationRows() + data.testRows())
                .isEqualTo(ROWS - missing);
        assertThat(data.warnings()).containsExactly(missing + " rows without use_1 are left out");
        assertThat(data.test(session).count()).isEqualTo(data.testRows());
    }

    /** As an array, and as Spark ML's vector, which stores a row densely or sparsely, whichever is smaller. */
    @Test
    void vectorsAreTheNumbersInThem() throws Exception {
        Dataset<Row> arrays =
                customers.selectExpr("array(IF(senior, 1.5, 0), 0, 0, 0, IF(tenure > 40, tenure, 0)) numbers", "churn");
        arrays.createOrReplaceTempView("arrays");
        arrays.withColumn("numbers", array_to_vector(col("numbers").cast("array<double>")))
                .withColumn("numbers", expr("compressed(numbers)"))
                .createOrReplaceTempView("vectors");
        List<String> sha256 = new ArrayList<>();
        for (String table : List.of("arrays", "vectors")) {
            TableData data =
                    TableData.open(session, configuration("data { features = [\"*\"], table = " + table + " }"));
            assertThat(data.features()).isEqualTo(5);
            sha256.add(data.deal(
                            session,
                            HadoopFiles.ofClassPath(),
                            directory.resolve(table).toString())
                    .sha256());
        }
        assertThat(sha256.get(1)).isEqualTo(sha256.get(0));
    }

    @Test
    void aFirstLookFindsWhatThereIsToLearn() {
        FirstLook look = FirstLook.at(session, configuration(""), Optional.empty());
        assertThat(look.label()).isEqualTo("churn");
        assertThat(look.guessed()).isTrue();
        assertThat(look.loss()).isEqualTo(TrainingLoss.CROSS_ENTROPY);
        assertThat(look.classes()).containsExactly("no", "yes");
        assertThat(look.leftOut()).containsOnlyKeys("customer_id");
        assertThat(FirstLook.at(session, configuration(""), Optional.of("revenue"))
                        .loss())
                .isEqualTo(TrainingLoss.SQUARED);
    }

    private static List<Float> features(List<Float> numbers, Preprocessing preparation) {
        float[] row = new float[numbers.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = numbers.get(i);
        }
        float[] features = new float[preparation.features()];
        preparation.layout().writer(new InputBatch(features, Map.of())).write(row, 0);
        return IntStream.range(0, features.length).mapToObj(i -> features[i]).toList();
    }

    /** A category needs three rows. Each of 2 partitions has more ids than its scan counts, and 7 have that only together. */
    @Tag("slow")
    @Test
    void aLargeTableIsReadTwiceWhateverItsIdsAndGivesTheSameRowsInAnyPartitions() {
        int rows = 210_000;
        LongAccumulator read = session.sparkContext().longAccumulator();
        session.udf()
                .register(
                        "counted",
                        functions
                                .udf(
                                        (UDF1<Long, Long>) id -> {
                                            read.add(1L);
                                            return id;
                                        },
                                        DataTypes.LongType)
                                .asNondeterministic());
        List<String> hashes = new ArrayList<>();
        for (int partitions : new int[] {2, 7}) {
            read.reset();
            session.sql(
                            "SELECT i x, i % 2 churn, concat('a', i % 70000) a, concat('b', i % 100000) b FROM (SELECT counted(id) i FROM range(0, "
                                    + rows + ", 1, " + partitions + "))")
                    .createOrReplaceTempView("ids");
            TableData data = TableData.open(
                    session,
                    configuration(
                            "model.preset = table, agents = 1, data { table = ids, features = [a, b, x], split-by = random, test-fraction = 0, validation-fraction = 1e-12 }"));
            TablePartitioner.Dealt dealt = data.deal(
                    session,
                    HadoopFiles.ofClassPath(),
                    directory.resolve("rows" + partitions).toString());

            assertThat(read.value() / rows).isEqualTo(2);
            assertThat(data.preprocessing().columns())
                    .extracting(column -> column.categories().size())
                    .containsExactly(70_000, 10_000, 0);
            assertThat(dealt.table().parts().get(0).pieces()).hasSize(2);
            assertThat(dealt.table().read(0, 1).training().size()).isEqualTo(rows);
            hashes.add(dealt.sha256());
        }
        assertThat(hashes.get(1)).isEqualTo(hashes.get(0));
    }
}
