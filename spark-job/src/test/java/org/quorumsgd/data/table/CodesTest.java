package org.quorumsgd.data.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.correlation.PearsonsCorrelation;
import org.apache.spark.ml.feature.StringIndexer;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.table.partition.DealtTable;
import org.quorumsgd.ml.QuorumRegressionModel;
import org.quorumsgd.ml.QuorumRegressor;
import org.quorumsgd.model.features.ColumnTreatments;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.learning.Examples;
import org.quorumsgd.platform.io.HadoopFiles;

/** Codes, ids, dates and large numbers in the table preset. */
@Tag("slow")
final class CodesTest {
    /** The label follows from a department, a shop, a user and the age. Every fifth row is held out. */
    private static final String SHOPS = """
            SELECT *, pmod(hash(dept), 7) + pmod(hash(user), 7) + pmod(hash(dept, shop), 5) + age / 10 y FROM (
              SELECT 4611686018427387904 + pmod(hash(id, 1), 30) dept, concat('s', pmod(hash(id, 5), 20)) shop, pmod(hash(id, 2), 900) user,
                pmod(hash(id, 3), 60) age, pmod(hash(id, 4), 900) noise, if(id % 10 = 0, 'test', if(id % 10 = 1, 'validation', 'train')) part
              FROM range(5000))""";

    private static SparkSession session;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        session = LocalSession.open();
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static TableData scan(Dataset<Row> rows, String... keys) {
        rows.createOrReplaceTempView("rows");
        return TableData.open(
                session,
                ConfigurationLoader.fromText(
                        "agents = 1, model { preset = table, loss = squared }, data { table = rows, label-column = y, split-column = part }",
                        "test",
                        List.of(keys)));
    }

    private DealtTable deal(TableData table) {
        return table.deal(session, HadoopFiles.ofClassPath(), directory.toString())
                .table();
    }

    @Test
    void codesAreToldFromQuantitiesAndNoise() {
        Preprocessing fitted = scan(session.sql(SHOPS)).preprocessing();

        assertThat(ColumnTreatments.of(fitted))
                .isEqualTo(Map.of(
                        "dept",
                        "category",
                        "shop",
                        "category",
                        "user",
                        "number and id",
                        "age",
                        "number",
                        "noise",
                        "number"));
        assertThat(fitted.allColumns())
                .filteredOn(column -> column.name().equals("dept (code)"))
                .singleElement()
                .satisfies(dept -> assertThat(dept.categories()).hasSize(30).contains("4611686018427387905"));
        assertThat(fitted.allColumns())
                .extracting(column -> column.name())
                .contains("dept (code) and shop (statistics)");
    }

    @Test
    void statisticsDependOnNeitherHeldOutLabelsNorPartitions() {
        Dataset<Row> rows = session.sql(SHOPS);
        Preprocessing plain = deal(scan(rows)).preprocessing();
        Dataset<Row> changed = rows.withColumn("y", functions.expr("if(part = 'train', y, 1000)"))
                .repartition(3);

        assertThat(plain.derived())
                .anyMatch(each -> each instanceof LabelStatistics statistics && statistics.keys().length > 350);
        assertThat(deal(scan(changed)).preprocessing().toJson()).isEqualTo(plain.toJson());
    }

    /** The labels are random. A row's own label would make the correlation positive, and its copies in its fold negative. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id % 2000 user, pmod(hash(id), 2) y, 'train' part FROM range(14000)",
                "SELECT a.id % 2000 user, a.id x, pmod(hash(a.id), 2) y, 'train' part FROM range(14000) a, range(2)"
            })
    void aTrainingRowLearnsNothingOfItsOwnLabel(String query) {
        DealtTable dealt =
                deal(scan(session.sql(query), "data.column-kinds=[\"user=id\"]", "data.validation-fraction=0"));
        Examples rows = dealt.read(0, 1).training();
        InputBatch batch = InputBatch.empty(dealt.inputs(), rows.size());
        float[] labels = new float[rows.size()];
        rows.write(IntStream.range(0, rows.size()).toArray(), batch, labels);

        assertThat(new PearsonsCorrelation()
                        .correlation(
                                IntStream.range(0, labels.length)
                                        .mapToDouble(row -> labels[row])
                                        .toArray(),
                                IntStream.range(0, labels.length)
                                        .mapToDouble(row ->
                                                batch.dense()[(row + 1) * (batch.dense().length / labels.length) - 1])
                                        .toArray()))
                .isBetween(-0.06, 0.06);
    }

    @Test
    void aWarmStartForgetsTheStatisticsOfIdsThatHaveLeft() {
        String query = "SELECT id %% 100 + %d user, id %% 100 y, 'train' part, id x FROM range(1000)";
        String[] keys = {"data.column-kinds=[\"user=id\"]", "data.validation-fraction=0"};
        Preprocessing first =
                deal(scan(session.sql(query.formatted(500)), keys)).preprocessing();
        Preprocessing second = deal(scan(session.sql(query.formatted(100)), keys)
                        .continuing(first))
                .preprocessing();

        float[] known = first.layout().record(new double[] {599, 0});
        assertThat(known[3]).isEqualTo(2.398f); // ln(1 + 10 rows)
        assertThat(known[4]).isBetween(1.14f, 1.15f); // two thirds of 49.5 / 28.87
        assertThat(second.layout().record(new double[] {599, 0})).endsWith(0, 0);
        assertThat(second.layout().record(new double[] {199, 0})).endsWith(known[3], known[4]);
        assertThat(second.layout().record(new double[] {7, 0})).endsWith(0, 0);
    }

    @Test
    void statedKindsAndMetadataOverrideTheDetection() {
        Dataset<Row> rows = session.sql(SHOPS);
        Dataset<Row> indexed = new StringIndexer()
                .setInputCol("shop")
                .setOutputCol("index")
                .fit(rows)
                .transform(rows);
        Dataset<Row> assembled = new VectorAssembler()
                .setInputCols(new String[] {"age", "index"})
                .setOutputCol("v")
                .transform(indexed);

        assertThat(ColumnTreatments.of(scan(
                                assembled,
                                "data.column-kinds=[\"dept=number\", \"age = category\", \"shop=text\", \"v[0]=id\"]")
                        .preprocessing()))
                .containsAllEntriesOf(Map.of(
                        "dept",
                        "number",
                        "age",
                        "category",
                        "shop",
                        "text",
                        "index",
                        "category",
                        "v[0]",
                        "id",
                        "v[1]",
                        "category"));
    }

    @ParameterizedTest
    @CsvSource({
        "usr=id, did you mean user?",
        "y=id, a feature column",
        "age=code, COLUMN=KIND",
        "age=text, read as int",
        "age[1]=id, an index below 1"
    })
    void anInvalidKindIsReported(String entry, String expected) {
        assertThatThrownBy(() -> scan(session.sql(SHOPS), "data.column-kinds=[\"" + entry + "\"]"))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContainingAll("data.column-kinds", expected);
    }

    @Test
    void laterDatesDifferOnlyByTheirWeekdayIfTrainingHadOneSeason() {
        Preprocessing fitted = scan(session.sql(
                        "SELECT date_from_unix_date(int(20000 + id % 50)) day, id y, 'train' part FROM range(500)"))
                .preprocessing();

        assertThat(dense(fitted, 20049 + 7 * 300))
                .isEqualTo(dense(fitted, 20049))
                .isNotEqualTo(dense(fitted, 20050))
                .isEqualTo(dense(fitted, 20042)) // the newest twelve days share one level
                .isNotEqualTo(dense(fitted, 20035));
    }

    @Test
    void daysOfTheirOwnAreEncodedButNotInEveryTrainingRow() {
        String query = "SELECT timestamp_seconds(1728000000 + 2880 * id) moment, %s y, 'train' part FROM range(3000)";
        Dataset<Row> erratic = session.sql(query.formatted("pmod(hash(id div 30), 9)"));
        DealtTable dealt = deal(scan(erratic, "data.validation-fraction=0"));
        Preprocessing fitted = Preprocessing.fromJson(dealt.preprocessing().toJson(), "test");

        assertThat(ColumnTreatments.of(fitted)).containsEntry("moment", "date and id");
        assertThat(ColumnTreatments.of(scan(session.sql(query.formatted("id"))).preprocessing()))
                .containsEntry("moment", "date");
        assertThat(ColumnTreatments.of(
                        scan(erratic, "data.column-kinds=[\"moment=date\"]").preprocessing()))
                .containsEntry("moment", "date");
        assertThat(fitted.layout().record(new double[] {20099.9})).containsSequence(99, 3.434f); // ln(1 + 30 rows)
        for (double unseen : new double[] {19999.9, 20100, Double.NaN}) {
            assertThat(fitted.layout().record(new double[] {unseen})).endsWith(0, 0);
        }
        Preprocessing warm = deal(scan(erratic.filter("hour(moment) < 5"), "data.validation-fraction=0")
                        .continuing(fitted))
                .preprocessing();
        assertThat(warm.layout().record(new double[] {20099.9})).containsSequence(99, 3.434f);
        assertThat(ColumnTreatments.of(scan(erratic, "data.time-column=moment").preprocessing()))
                .containsEntry("moment", "date");
        InputBatch batch = InputBatch.empty(dealt.inputs(), 3000);
        dealt.read(0, 1).training().write(IntStream.range(0, 3000).toArray(), batch, new float[3000]);
        int width = batch.dense().length / 3000;
        assertThat(IntStream.rangeClosed(1, 3000)
                        .filter(row -> batch.dense()[row * width - 1] == 0)
                        .count())
                .isBetween(800L, 1000L);
    }

    @Test
    void largeNumbersKeepTheirFractions() {
        Preprocessing fitted = scan(session.sql("SELECT 1e12 + id / 500 x, id y, 'train' part FROM range(500)"))
                .preprocessing();

        assertThat(dense(fitted, 1e12 + 0.55)[0] - dense(fitted, 1e12 + 0.45)[0])
                .isBetween(0.18f, 0.22f);
    }

    private static float[] dense(Preprocessing fitted, double value) {
        InputBatch batch = InputBatch.empty(fitted.inputs(), 1);
        fitted.layout().writer(batch).write(fitted.layout().record(new double[] {value}), 0);
        return batch.dense();
    }

    /** The masses deviate by 800 g, and by 310 g within a species and sex. Those two are known only through a code. */
    @Test
    void theMassOfPenguinsIsLearntFromACode() {
        Dataset<Row> penguins = session.read()
                .option("header", true)
                .option("inferSchema", true)
                .option("nullValue", "NA")
                .csv("../examples/penguins.csv")
                .selectExpr("*", "4611686018427387904 + pmod(hash(species, island, sex, year), 500) colony");

        QuorumRegressionModel model = new QuorumRegressor()
                .setLabelCol("body_mass_g")
                .setFeaturesCol("colony")
                .fit(penguins.filter("pmod(hash(bill_length_mm), 4) > 0"));

        assertThat(model.transform(penguins.filter("pmod(hash(bill_length_mm), 4) = 0"))
                        .selectExpr("sqrt(avg(pow(prediction - body_mass_g, 2)))")
                        .first()
                        .getDouble(0))
                .isLessThan(420);
    }
}
