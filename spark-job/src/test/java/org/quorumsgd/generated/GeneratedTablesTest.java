package org.quorumsgd.generated;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.cli.InProcess;
import org.quorumsgd.cli.RunFiles;
import org.quorumsgd.predict.Prediction;
import org.quorumsgd.predict.TableModel;

/**
 * Takes a {@link GeneratedTable} in its own format through {@code init}, {@code train}, two nights, {@code score} and {@link TableModel}. Every other
 * format that can hold it must train to the same bits, and get the same predictions from the last good model. {@code
 * -Dquorum.tables.seeds=7,12} chooses the seeds of the long test.
 */
@Tag("slow")
final class GeneratedTablesTest {
    /** Long enough to learn the label, which the gate requires. */
    private static final String SHORT = """
            agents = 2, model.hidden = [16], batch-size = 32, rounds = 6, coupling.period = 25
            theory.lanczos-steps = 0, probe.every-epochs = 0
            """;

    @TempDir
    private Path directory;

    static IntStream seeds() {
        String chosen = System.getProperty("quorum.tables.seeds");
        return chosen == null
                ? IntStream.range(0, 100)
                : Stream.of(chosen.split(",")).mapToInt(Integer::parseInt);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {101, 115})
    void aTableGoesFromInitToItsScores(int seed) throws IOException {
        aHundredTablesGoFromInitToTheirScores(seed);
    }

    @Tag("long")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aHundredTablesGoFromInitToTheirScores(int seed) {
        GeneratedTable table = new GeneratedTable(seed);
        try {
            write(table, seed);
            String configuration = init(table);
            trainInEveryFormat(table, configuration);
            Path lastGood = twoNights(table, configuration);
            scoreInEveryFormat(table, lastGood);
        } catch (AssertionError | IOException | RuntimeException e) {
            throw new AssertionError("Seed " + seed + " (" + table + "): " + e.getMessage(), e);
        }
    }

    private void write(GeneratedTable table, int style) throws IOException {
        try (SparkSession session = session()) {
            for (Format format : formats(table)) {
                format.write(table.firstNight(), format.file(directory, "table"), style, session);
                format.write(table.newRows(), format.file(directory, "new"), style, session);
            }
            table.format.write(table.secondNight(), table.format.file(directory, "grown"), style, session);
        }
    }

    private String init(GeneratedTable table) throws IOException {
        Path file = directory.resolve("init.conf");
        succeed("init", table.format.file(directory, "table"), "--label=" + table.label(), "--to=" + file);
        return table.edited(Files.readString(file)) + SHORT;
    }

    private void trainInEveryFormat(GeneratedTable table, String configuration) throws IOException {
        for (Format format : formats(table)) {
            String path = "data.path = "
                    + ConfigUtil.quoteString(format.file(directory, "table").toString());
            Path file = Files.writeString(directory.resolve(format + ".conf"), configuration + path);
            succeed("train", file, "--out=" + directory, "--run-id=" + format);
            assertThat(sha256(format)).as("the model from %s", format).isEqualTo(sha256(table.format));
        }
    }

    private @Nullable String sha256(Format format) {
        return new RunFiles(directory.resolve(format.toString())).summary().quorumSha256();
    }

    private Path twoNights(GeneratedTable table, String configuration) throws IOException {
        Path file = Files.writeString(
                directory.resolve("nightly.conf"),
                configuration + "start.from = last-night, batch.runs = [{ label = model }]");
        Path lastGood = directory.resolve("table-last-good/model");
        succeed("batch", file, "--out=" + directory, "--date=2026-01-01");
        assertThat(lastGood.resolve("last-good.txt")).content().contains("table-2026-01-01");

        Files.move(table.format.file(directory, "table"), table.format.file(directory, "yesterday"));
        Files.move(table.format.file(directory, "grown"), table.format.file(directory, "table"));
        succeed("batch", file, "--out=" + directory, "--date=2026-01-02");
        assertThat(lastGood.resolve("last-good.txt")).content().contains("table-2026-01-02");
        return lastGood;
    }

    private void scoreInEveryFormat(GeneratedTable table, Path lastGood) throws IOException {
        for (Format format : formats(table)) {
            InProcess scored = succeed(
                    "score",
                    lastGood,
                    "--data=" + format.file(directory, "new"),
                    "--to=" + directory.resolve("scores-" + format));
            assertThat(scored.out())
                    .as("warnings of ordinary rows")
                    .noneMatch(line -> line.matches("Warning: .*(is missing in|far outside).*"));
        }
        TableModel model = TableModel.load(lastGood);
        List<Column> newRows = table.newRows();
        List<Prediction> expected = new ArrayList<>();
        for (int i = 0; i < newRows.get(0).values().size(); i++) {
            Map<String, @Nullable Object> row = new HashMap<>();
            for (Column column : newRows) {
                row.put(column.name(), column.values().get(i));
            }
            expected.add(model.predict(row));
        }
        try (SparkSession session = session()) {
            for (Format format : formats(table)) {
                assertThat(predictions(session, directory.resolve("scores-" + format)))
                        .as("the scores of %s, against TableModel", format)
                        .containsExactlyInAnyOrderElementsOf(expected.stream()
                                .map(prediction -> values(table, prediction))
                                .toList());
            }
        }
    }

    /** Returns the columns that score adds, as the class and its probabilities or as the predicted numbers. */
    private static List<List<Object>> predictions(SparkSession session, Path scores) {
        List<List<Object>> all = new ArrayList<>();
        for (Row row : session.read().parquet(scores.toString()).collectAsList()) {
            List<Object> values = new ArrayList<>();
            for (String name : row.schema().fieldNames()) {
                if (name.equals("probability")) {
                    values.set(0, values.get(0).toString());
                    row.<Float>getList(row.fieldIndex(name))
                            .forEach(probability -> values.add(probability.doubleValue()));
                } else if (name.startsWith("prediction")) {
                    values.add(row.getAs(name));
                }
            }
            all.add(values);
        }
        return all;
    }

    private static List<Object> values(GeneratedTable table, Prediction prediction) {
        List<Object> values = new ArrayList<>(prediction.values().values());
        if (table.task == GeneratedTable.Task.BINARY || table.task == GeneratedTable.Task.MULTICLASS) {
            values.add(0, prediction.label());
        }
        return values;
    }

    private static List<Format> formats(GeneratedTable table) {
        return Stream.concat(Stream.of(table.format), table.otherFormats().stream())
                .toList();
    }

    private static InProcess succeed(Object... words) {
        List<String> arguments = Stream.of(words).map(Object::toString).toList();
        InProcess ended = InProcess.run(arguments.toArray(String[]::new));
        assertThat(ended.exitCode())
                .withFailMessage(() -> arguments + " ended with " + ended.exitCode() + "\n"
                        + String.join("\n", ended.err()) + "\n" + String.join("\n", ended.out()))
                .isZero();
        return ended;
    }

    /** The commands start contexts of their own, so this one must be closed before them. */
    private static SparkSession session() {
        return SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.datetime.java8API.enabled", true)
                .getOrCreate();
    }
}
