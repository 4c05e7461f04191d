package org.quorumsgd.data.table;

import static org.apache.spark.sql.functions.expr;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.ml.Pipeline;
import org.apache.spark.ml.PipelineModel;
import org.apache.spark.ml.PipelineStage;
import org.apache.spark.ml.feature.OneHotEncoder;
import org.apache.spark.ml.feature.StandardScaler;
import org.apache.spark.ml.feature.StringIndexer;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * What it costs to look at a table of 40 columns and to deal it: processor time of the whole JVM, which other programs on the machine change
 * little. {@code -Dquorum.table.rows=10000000} takes more rows.
 */
@Tag("long")
final class TableScaleTest {
    private static final long ROWS = Long.getLong("quorum.table.rows", 1_000_000);
    private static final int NUMBERS = 35;
    private static final int TEXTS = 5;

    @TempDir
    private static Path directory;

    private static SparkSession session;
    private static String table;

    private interface Work {
        void run() throws Exception;
    }

    @BeforeAll
    static void write() {
        session = SparkSession.builder()
                .config(SparkDefaults.forTables(new SparkConf()))
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.local.dir", directory.resolve("spark").toString())
                .getOrCreate();
        table = directory.resolve("wide.parquet").toString();
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < NUMBERS; i++) {
            columns.add(expr("(xxhash64(id, " + i + ") & 1048575) / 1048576D").as("x" + i));
        }
        for (int i = 0; i < TEXTS; i++) {
            columns.add(expr("concat('kind ', xxhash64(id, -" + i + ") & " + ((2 << i) - 1) + ")")
                    .as("kind" + i));
        }
        session.range(0, ROWS, 1, 8)
                .select(columns.toArray(Column[]::new))
                .withColumn("label", expr("x0 + x1 > 1"))
                .write()
                .parquet(table);
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static double processorSeconds(String what, Work work) throws Exception {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long begin = system.getProcessCpuTime();
        long clock = System.nanoTime();
        work.run();
        double seconds = (system.getProcessCpuTime() - begin) * 1e-9;
        double waited = (System.nanoTime() - clock) * 1e-9;
        System.out.printf(
                Locale.ROOT, "%s: %.1f s of processors, %.1f s, %,.0f rows/s%n", what, seconds, waited, ROWS / waited);
        return seconds;
    }

    private static void read(Dataset<Row> rows) {
        rows.write().format("noop").mode("overwrite").save();
    }

    /** Looks and deals. */
    private static double prepare(String name) throws Exception {
        Configuration configuration = ConfigurationLoader.fromText(
                "agents = 4, data { format = table, path = \"" + table + "\" }", "test", List.of());
        TableData[] data = new TableData[1];
        double look = processorSeconds("look", () -> data[0] = TableData.open(session, configuration));
        return look
                + processorSeconds(
                        "dealing",
                        () -> data[0].deal(
                                session,
                                HadoopFiles.ofClassPath(),
                                directory.resolve(name).toString()));
    }

    /** It needs a JVM of its own, because that of the tests lacks the optimising compiler, which users have. */
    @Test
    void aTableIsPreparedInAtMostTwelveScans(@TempDir Path own) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.removeIf(option -> option.matches("-XX:(TieredStopAtLevel|CompileThresholdScaling)=.*"));
        command.addAll(List.of(
                "-Dquorum.table.rows=" + ROWS,
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                own.toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        System.out.print(output);

        assertThat(process.waitFor()).as(output).isZero();
    }

    public static void main(String[] args) throws Exception {
        directory = Path.of(args[0]);
        write();
        try {
            compareWithAScan();
        } finally {
            close();
        }
    }

    private static void compareWithAScan() throws Exception {
        read(session.read().parquet(table));
        double scan = processorSeconds("scan", () -> read(session.read().parquet(table)));
        double scans = prepare("scans") / scan;
        System.out.printf(Locale.ROOT, "%,d rows: %.1f scans%n", ROWS, scans);
        assertThat(scans).isLessThan(12);
    }

    /** Which has to make its features again for every pass that follows, unless memory holds them. */
    @Test
    void preparationCostsNoMoreThanSparkMls() throws Exception {
        String[] texts = names("kind", "", TEXTS);
        String[] indexed = names("kind", "i", TEXTS);
        String[] hot = names("kind", "h", TEXTS);
        Pipeline pipeline = new Pipeline().setStages(new PipelineStage[] {
            new StringIndexer().setInputCols(texts).setOutputCols(indexed),
            new OneHotEncoder().setInputCols(indexed).setOutputCols(hot),
            new VectorAssembler()
                    .setInputCols(Stream.of(names("x", "", NUMBERS), hot)
                            .flatMap(Stream::of)
                            .toArray(String[]::new))
                    .setOutputCol("assembled"),
            new StandardScaler().setInputCol("assembled").setOutputCol("features")
        });
        Dataset<Row> rows = session.read().parquet(table);
        double theirs = processorSeconds("Spark ML's stages", () -> {
            PipelineModel fitted = pipeline.fit(rows);
            read(fitted.transform(rows).select("features", "label"));
        });
        assertThat(prepare("beside")).isLessThan(theirs);
    }

    private static String[] names(String name, String behind, int count) {
        return IntStream.range(0, count).mapToObj(i -> name + i + behind).toArray(String[]::new);
    }
}
