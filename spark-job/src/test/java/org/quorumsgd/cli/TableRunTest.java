package org.quorumsgd.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
import org.quorumsgd.data.table.Customers;
import org.quorumsgd.data.table.FolderCatalog;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;

/** Whole runs on tables, from file to model. */
@Tag("slow")
final class TableRunTest {
    private static final int ROWS = 3000;
    private static final String CATALOG = "spark.sql.catalog.lake";

    @TempDir
    private static Path directory;

    @BeforeAll
    static void write() {
        System.setProperty(CATALOG, FolderCatalog.class.getName());
        System.setProperty(CATALOG + ".folder", directory.toString());
        SparkSession session = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .getOrCreate();
        write("customers", Customers.of(session, ROWS, 1), "use_4");
        write("people", IncomeTable.of(session, ROWS), "region");
        session.stop();
    }

    /** The same rows in other files and another order. */
    private static void write(String name, Dataset<Row> rows, String order) {
        rows.write().option("header", true).csv(path(name + ".csv"));
        rows.repartition(7).write().parquet(path(name + ".parquet"));
        rows.orderBy(order).coalesce(3).write().orc(path(name + ".orc"));
        rows.orderBy(functions.desc(order)).coalesce(1).write().parquet(path(name));
    }

    @AfterAll
    static void forget() {
        System.clearProperty(CATALOG);
        System.clearProperty(CATALOG + ".folder");
    }

    private static String path(String name) {
        return directory.resolve(name).toString();
    }

    private static InProcess train(String id, String data, String... more) {
        Path file = directory.resolve(id + ".conf");
        write(file, """
                name = customers
                agents = 2
                epochs = 10
                coupling.period = 10
                batch-size = 16
                learning-rate.initial = 0.05
                optimiser { name = nesterov, momentum = 0.9 }
                model.hidden = [16]
                data { format = table, features = ["*", "!customer_id"] }
                """ + data + "\n");
        List<String> arguments =
                new ArrayList<>(List.of("train", file.toString(), "--out", path("runs"), "--run-id", id));
        arguments.addAll(List.of(more));
        return InProcess.run(arguments.toArray(String[]::new));
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Summary summary(String id) {
        return new RunFiles(directory.resolve("runs").resolve(id)).summary();
    }

    /** From a table to a model in two commands, whatever the table is kept in. */
    @Test
    void theSameRowsGiveTheSameModelWhateverTheyAreIn() throws IOException {
        assertOneModel("customers", ".csv .parquet .orc catalog", "churn", "java", "auc", 0.8);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"people, .csv catalog, income, java, auc, 0.8", "customers, .csv .orc, revenue, torch, r2, 0.9"})
    void otherTablesGiveOneModelInEveryFormat(
            String table, String forms, String label, String backend, String measure, double least) throws IOException {
        assertOneModel(table, forms, label, backend, measure, least);
    }

    private static void assertOneModel(
            String table, String forms, String label, String backend, String measure, double least) throws IOException {
        List<String> hashes = new ArrayList<>();
        for (String form : forms.split(" ")) {
            String id = label + "-" + hashes.size();
            Path file = directory.resolve(id + ".conf");
            String data = form.equals("catalog") ? "lake." + table : path(table + form);
            InProcess init = InProcess.run("init", data, "--label", label, "--to", file.toString());
            assertThat(init.exitCode()).as("%s", init).isZero();
            assertThat(init.out())
                    .anyMatch(line -> line.startsWith("Label: " + label + ", "))
                    .endsWith("Wrote " + file + "; next: bin/quorum train " + file);
            InProcess train = InProcess.run(
                    "train",
                    file.toString(),
                    "--out",
                    path("runs"),
                    "--run-id",
                    id,
                    "--set",
                    "epochs=12",
                    "--set",
                    "agents=2",
                    "--set",
                    "model.hidden=[32]",
                    "--set",
                    "model.backend=" + backend);
            assertThat(train.exitCode()).as("%s", train).isZero();
            hashes.add(summary(id).quorumSha256());
        }
        assertThat(hashes).containsOnly(hashes.get(0));
        Summary summary = summary(label + "-0");
        assertThat(summary.status()).isEqualTo(RunStatus.DONE);
        assertThat(summary.testMeasures().get(measure)).isGreaterThan(least);
        if (measure.equals("r2")) {
            assertThat(summary.testMeasures()).containsOnlyKeys("rmse", "mae", "r2");
            assertThat(summary.testMeasures().get("r2"))
                    .isCloseTo(1 - requireNonNull(summary.testError()), within(1e-12));
        }
        assertThat(directory.resolve("runs")).isDirectoryNotContaining("glob:**.scratch");
    }

    @Test
    void aRunThatWasInterruptedGoesOnToTheSameBits() throws IOException, InterruptedException {
        String data = "data { label-column = churn, path = \"" + path("customers.parquet") + "\" }";
        RunFiles interrupted = new RunFiles(directory.resolve("runs/interrupted"));
        InProcess train =
                InProcess.interruptedAfter(8, interrupted, () -> train("interrupted", data, "--set", "rounds=1000000"));
        assertThat(train.exitCode()).as("%s", train).isEqualTo(ExitCode.INTERRUPTED.code);
        String rounds = "rounds=" + (interrupted.summary().rounds() + 5);
        assertThat(train("interrupted", data, "--resume", "--set", rounds).exitCode())
                .isZero();
        assertThat(train("undisturbed", data, "--set", rounds).exitCode()).isZero();
        assertThat(summary("interrupted").quorumSha256())
                .isEqualTo(summary("undisturbed").quorumSha256());
    }

    @Test
    void aBatchComparesByWhatTablesAreJudgedBy() throws IOException {
        Path file = directory.resolve("rates.conf");
        Files.writeString(file, """
                agents = 2, epochs = 2, coupling.period = 10, model.hidden = []
                data { format = table, path = "%s", label-column = churn, features = [tenure, "use_*"] }
                batch.grid { "learning-rate.initial" = [0.1, 0.01] }
                """.formatted(path("customers.parquet")));
        InProcess batch = InProcess.run("batch", file.toString(), "--out", path("runs"), "--run-id", "rates");
        assertThat(batch.exitCode()).as("%s", batch).isZero();
        List<String> rows = Files.readAllLines(directory.resolve("runs/rates/batch.csv"));
        int auc = List.of(rows.get(0).split(",", -1)).indexOf("test_auc");
        assertThat(rows.subList(1, rows.size()))
                .hasSize(2)
                .allSatisfy(row ->
                        assertThat(Double.parseDouble(row.split(",", -1)[auc])).isGreaterThan(0.55));
    }

    @Test
    void aConfigurationThatIsThereIsNotOverwritten() throws IOException {
        Path file = directory.resolve("mine.conf");
        Files.writeString(file, "agents = 3");
        InProcess init = InProcess.run("init", path("customers.csv"), "--to", file.toString());
        assertThat(init.exitCode()).isEqualTo(2);
        assertThat(init.err())
                .containsExactly(
                        "Invalid --to: " + file + " exists (expected a new file; nothing has been overwritten)");
        assertThat(file).hasContent("agents = 3");
    }
}
