package org.quorumsgd.training.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.vector.Vector;

/**
 * A network that learns one number, for its only feature never changes: what each loss makes of it has a formula. Labels y are skewed, so
 * that mean, median and what is between them are far apart.
 */
final class TableLossTest {
    private static final int ROWS = 200;
    private static final double[] NUMBERS =
            IntStream.range(0, ROWS).mapToDouble(TableLossTest::number).toArray();
    private static final double MEAN = mean(y -> y);
    private static final double DEVIATION = Math.sqrt(mean(y -> (y - MEAN) * (y - MEAN)));
    /** Of rows that count as much as their label. */
    private static final double WEIGHTED_MEAN = mean(y -> y * y) / MEAN;

    private static SparkSession session;

    @TempDir
    private Path directory;

    private static double number(int row) {
        return Math.rint(Math.exp(row / 50.0));
    }

    private static double mean(DoubleUnaryOperator of) {
        return Arrays.stream(NUMBERS).map(of).average().orElseThrow();
    }

    @BeforeAll
    static void open() {
        session = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", "1")
                .getOrCreate();
        List<Row> rows = IntStream.range(0, ROWS)
                .mapToObj(row -> RowFactory.create(1, number(row), row % 5 == 0 ? "rare" : "common"))
                .toList();
        session.createDataFrame(
                        rows,
                        new StructType()
                                .add("one", DataTypes.IntegerType)
                                .add("y", DataTypes.DoubleType)
                                .add("kind", DataTypes.StringType))
                .createOrReplaceTempView("numbers");
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    /** The mean test loss of what gradient descent finds. */
    private double learn(String settings) {
        Configuration configuration = ConfigurationLoader.fromText("""
                agents = 1, batch-size = 200, model.hidden = []
                data { format = table, table = numbers, test-path = numbers, features = [one], validation-fraction = 0 }
                """ + settings, "test", List.of());
        JavaSparkContext context = JavaSparkContext.fromSparkContext(session.sparkContext());
        Problem problem = Workload.prepare(configuration, new org.apache.hadoop.conf.Configuration())
                .load(context, directory.toString())
                .problem();
        AgentState start = problem.start(0);
        Vector position = start.position().copy();
        Vector gradient = position.zeros();
        try (Objective objective = problem.open(0)) {
            for (int step = 0; step < 400; step++) {
                objective.gradient(step, position, start.statistics(), gradient);
                position.axpy(-0.5f / (1 + step / 20f), gradient);
            }
            return objective
                    .evaluate(Split.TEST, new Model(position, start.statistics()))
                    .meanLoss();
        }
    }

    /** With steps down to 0.024 deviations the number is as near to its best, where the loss is flat. */
    private static void assertLoss(double actual, double expected) {
        assertThat(actual).isCloseTo(expected, within(2e-3 * expected));
    }

    @Test
    void runsOfACommandReadTheTableOnce() throws IOException {
        Path table = directory.resolve("numbers.parquet");
        session.table("numbers").write().parquet(table.toString());
        var hadoop = new org.apache.hadoop.conf.Configuration();
        String settings =
                "data { format = table, label-column = y, path = \"" + table + "\" }, model.loss = squared, seed = ";
        JavaSparkContext context = JavaSparkContext.fromSparkContext(session.sparkContext());
        for (int seed : List.of(1, 2)) {
            Problem problem = Workload.prepare(ConfigurationLoader.fromText(settings + seed, "test", List.of()), hadoop)
                    .load(context, directory.resolve("rows").toString())
                    .problem();
            problem.open(0).close();
            FileUtils.deleteDirectory(table.toFile());
        }
    }

    @Test
    void squaredTakesTheMean() {
        assertLoss(learn("data.label-column = y, model.loss = squared"), 0.5);
    }

    @Test
    void absoluteTakesTheMedian() {
        double median = (NUMBERS[ROWS / 2 - 1] + NUMBERS[ROWS / 2]) / 2;
        assertLoss(learn("data.label-column = y, model.loss = absolute"), mean(y -> Math.abs(y - median)) / DEVIATION);
    }

    @Test
    void huberTakesTheBestNumberBetweenThem() {
        double best = IntStream.rangeClosed(0, 10_000)
                .mapToDouble(i -> mean(y -> {
                    double difference = Math.abs(y - MEAN * i / 10_000) / DEVIATION;
                    return difference <= 1 ? difference * difference / 2 : difference - 0.5;
                }))
                .min()
                .orElseThrow();
        assertLoss(learn("data.label-column = y, model.loss = huber"), best);
    }

    /** In units of the weighted mean, a rate r leaves r - ln r: the minimum 1 at the weighted mean. The plain mean would leave 1.35. */
    @Test
    void poissonTakesTheMeanRateAndRowsCountByTheirWeight() {
        String settings = "data { label-column = y, weight-column = y }, model.loss = poisson";
        assertLoss(learn(settings), 1);
    }

    @Test
    void rowsCountByTheirWeight() {
        String settings = "data { label-column = y, weight-column = y }, model.loss = squared";
        assertLoss(learn(settings), 0.5);
    }

    @Test
    void balancedClassesAreEquallyProbable() {
        assertLoss(learn("data { label-column = kind, class-weights = balanced }"), Math.log(2));
        assertLoss(learn("data.label-column = kind"), -0.2 * Math.log(0.2) - 0.8 * Math.log(0.8));
    }
}
