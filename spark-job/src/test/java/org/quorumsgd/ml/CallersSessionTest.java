package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.JobExecutionStatus;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkStatusTracker;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.training.session.GuestTraining;

/** {@code fit} in a session that has settings, a job group and views of its own. */
@Timeout(300)
final class CallersSessionTest {
    private static final String ANSI = "spark.sql.ansi.enabled";
    private static SparkSession spark;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        spark = SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.session.timeZone", "Asia/Tokyo")
                .config(ANSI, true)
                .getOrCreate();
    }

    @AfterAll
    static void close() {
        spark.stop();
    }

    private static Dataset<Row> rows(SparkSession session) {
        return new VectorAssembler()
                .setInputCols(new String[] {"x"})
                .setOutputCol("features")
                .transform(session.sql("SELECT double(id) x, double(id % 2) label FROM range(40)"));
    }

    private static QuorumClassifier classifier() {
        return QuorumClassifierTest.classifier().option("epochs", 1);
    }

    private static List<Object> state() {
        return List.of(
                spark.conf().getAll(),
                spark.sparkContext().getConf().toDebugString(),
                Map.copyOf(spark.sparkContext().getLocalProperties()),
                SparkSession.getActiveSession(),
                spark.sparkContext().getCheckpointDir(),
                spark.sessionState().catalog().getTempViewNames());
    }

    @Test
    void fitsChangeNothingAndDoNotDependOnAnsiMode() throws Exception {
        SparkSession lenient = spark.newSession();
        lenient.conf().set(ANSI, false);
        Dataset<Row> rows = rows(spark);
        spark.sparkContext().setJobGroup("notebook", "a cell", false);
        List<Object> before = state();

        FutureTask<QuorumClassificationModel> beside = start(() -> classifier().fit(rows));
        QuorumClassificationModel model =
                classifier().option("placement", "spread").fit(rows(lenient));
        assertThat(beside.get().summary().quorumSha256())
                .isEqualTo(model.summary().quorumSha256());
        assertThat(state()).isEqualTo(before);
        assertThat(spark.sparkContext().statusTracker().getJobIdsForGroup("notebook").length)
                .as("the jobs of the rounds are in the caller's group")
                .isGreaterThan((int) model.summary().rounds());

        assertThatThrownBy(() -> classifier().fit(rows.where("label = 0"))).isInstanceOf(InvalidInputException.class);
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void theDefaultLimitOfResultsIsLiftedDuringAFitAndAGivenOneIsMetBySharding() {
        String limit = "spark.driver.maxResultSize";
        SparkConf conf = spark.sparkContext().conf();
        String afterAnotherFit = GuestTraining.run(spark, outer -> {
            GuestTraining.run(spark, inner -> "");

            return conf.get(limit);
        });
        assertThat(afterAnotherFit).isEqualTo("0");
        assertThat(conf.contains(limit)).isFalse();

        conf.set(limit, "1m").setMaster("local[1,2]"); // a master that retries tasks does not pack its agents
        try {
            QuorumClassifier large = new QuorumClassifier()
                    .option("model.preset", "table")
                    .option("model.hidden", List.of(300, 300))
                    .option("agents", 4)
                    .option("groups", 1)
                    .option("rounds", 2);
            assertThat(large.fit(rows(spark)).summary().rounds()).isEqualTo(2);
            assertThatThrownBy(() -> large.option("placement", "spread").fit(rows(spark)))
                    .hasMessageContaining(limit);
        } finally {
            conf.remove(limit).setMaster("local[1]");
        }
    }

    @Test
    void aFitChoosesItsAgentsUnlessItsSettingsWereMeantForFour() {
        Function<QuorumClassifier, Integer> agents = classifier ->
                classifier.option("rounds", 1).fit(rows(spark)).summary().agents();

        assertThat(agents.apply(new QuorumClassifier())).isEqualTo(8);

        assertThat(agents.apply(new QuorumClassifier().option("batch-sizes", List.of(4, 4, 8, 8))))
                .isEqualTo(4);
    }

    @Test
    void oneCancellationStopsAgentsInTheDriverWhileOtherJobsGetTheirCore() throws Exception {
        spark.sparkContext().setJobGroup("endless", "a cell", false);
        FutureTask<QuorumClassificationModel> fit =
                start(() -> endless("packed").fit(rows(spark)));
        awaitRounds(fit);
        spark.sparkContext().setJobGroup("another", "another cell", false);
        assertThat(spark.range(10).count()).isEqualTo(10);
        assertThat(fit).isNotDone();

        spark.sparkContext().cancelJobGroup("endless");
        assertThatThrownBy(() -> fit.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(CancellationException.class);
    }

    /** The caller cancels its group while the fit runs no job of its own: between two rounds, or before the first. */
    @ParameterizedTest
    @ValueSource(strings = {"group", "all"})
    void aCancellationBetweenTwoJobsIsNotLost(String what) {
        spark.sparkContext().setJobGroup("between", "a cell", false);

        assertThatThrownBy(() -> GuestTraining.run(spark, training -> {
                    spark.range(1).count();
                    if (what.equals("group")) {
                        spark.sparkContext().cancelJobGroup("between");
                    } else {
                        spark.sparkContext().cancelAllJobs();
                    }
                    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
                    while (System.nanoTime() < end && !training.isStopping()) {
                        LockSupport.parkNanos(10_000_000);
                    }
                    throw new IllegalStateException("The work has ended");
                }))
                .isInstanceOf(CancellationException.class);
    }

    @Test
    void aFitLeavesNoJobActiveOrFailed() throws Exception {
        spark.sparkContext().setJobGroup("tidy", "a cell", false);

        classifier().fit(rows(spark));

        spark.sparkContext().listenerBus().waitUntilEmpty();
        SparkStatusTracker status = spark.sparkContext().statusTracker();
        assertThat(IntStream.of(status.getJobIdsForGroup("tidy"))
                        .mapToObj(job -> status.getJobInfo(job).get().status()))
                .containsOnly(JobExecutionStatus.SUCCEEDED);
        assertThat(status.getActiveStageIds()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"packed", "spread"})
    void anInterruptStopsTraining(String placement) throws Exception {
        FutureTask<Boolean> fit = new FutureTask<>(() -> {
            assertThatThrownBy(() -> endless(placement).fit(rows(spark))).isInstanceOf(CancellationException.class);
            return Thread.interrupted();
        });
        Thread caller = new Thread(fit);
        caller.start();
        awaitRounds(fit);
        caller.interrupt();
        assertThat(fit.get(60, TimeUnit.SECONDS))
                .as("the thread stays interrupted")
                .isTrue();
    }

    private QuorumClassifier endless(String placement) {
        return classifier()
                .option("epochs", 100_000_000)
                .option("placement", placement)
                .option("output.dir", directory.toString());
    }

    private void awaitRounds(Future<?> fit) throws Exception {
        while (true) {
            if (fit.isDone()) {
                throw new AssertionError("training has ended: " + fit.get());
            }
            try (Stream<Path> runs = Files.list(directory)) {
                if (runs.anyMatch(run -> Files.exists(run.resolve("rounds.csv")))) {
                    return;
                }
            }
            Thread.sleep(50);
        }
    }

    private static <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }
}
