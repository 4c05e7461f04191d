package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code score} reports about the rows and the model, and what it leaves alone when it fails. */
final class ScoreReportTest {
    private static final String HEADER = "x,city,paid";

    @TempDir
    private static Path runs;

    @TempDir
    private Path directory;

    @BeforeAll
    static void trainOnABooleanLabel() throws IOException {
        train(
                "paid",
                csv(
                        runs.resolve("train.csv"),
                        HEADER,
                        60,
                        i -> i + "," + (i % 2 == 0 ? "Lyon" : "Nice") + "," + (i % 7 + i > 33 ? "True" : "False")),
                "cross-entropy");
    }

    private static void train(String label, String data, String loss) throws IOException {
        Path conf = Files.writeString(runs.resolve(label + ".conf"), """
                name = small, agents = 2, batch-size = 8, epochs = 2, theory.lanczos-steps = 0
                model { preset = mlp, hidden = [4], loss = %s }
                data { format = table, path = "%s", label-column = %s, test-fraction = 0, validation-fraction = 0 }
                """.formatted(loss, data, label));
        InProcess trained = InProcess.run("train", conf.toString(), "--out", runs.toString(), "--run-id", label);
        assertThat(trained.exitCode()).as("%s", trained).isZero();
    }

    private static String csv(Path file, String header, int rows, IntFunction<String> row) throws IOException {
        return Files.write(
                        file,
                        Stream.concat(
                                        Stream.of(header),
                                        IntStream.range(0, rows).mapToObj(row))
                                .toList())
                .toString();
    }

    private static InProcess score(String run, String data, String... options) {
        return InProcess.run(
                Stream.concat(Stream.of("score", runs.resolve(run).toString(), "--data", data), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static List<JsonNode> written(Path scores) throws IOException {
        List<JsonNode> rows = new ArrayList<>();
        try (Stream<Path> files = Files.list(scores)) {
            for (Path file :
                    files.filter(any -> any.toString().endsWith(".json")).toList()) {
                for (String line : Files.readAllLines(file)) {
                    rows.add(new ObjectMapper().readTree(line));
                }
            }
        }
        return rows;
    }

    @Test
    void aBooleanLabelIsEvaluatedAndAFailedScoreLeavesTheOldOnes() throws IOException {
        Path scores = directory.resolve("scores.json");
        String data = runs.resolve("train.csv").toString();
        assertThat(score("paid", data, "--to", scores.toString()).out())
                .contains("60 rows with a label", "60 rows scored; no missing, unseen or out-of-range values");

        List<JsonNode> rows = written(scores);
        Map<Boolean, List<Double>> byLabel = rows.stream()
                .collect(Collectors.partitioningBy(
                        row -> Boolean.parseBoolean(row.get("paid").asText()),
                        Collectors.mapping(row -> row.get("probability").get(1).asDouble(), Collectors.toList())));
        List<Double> positive = byLabel.getOrDefault(true, List.of());
        List<Double> negative = byLabel.getOrDefault(false, List.of());
        double auc = positive.stream()
                .flatMap(p -> negative.stream().map(n -> p > n ? 1 : 0))
                .mapToInt(won -> won)
                .average()
                .orElseThrow();
        double logLoss = -(positive.stream().mapToDouble(Math::log).sum()
                        + negative.stream().mapToDouble(p -> Math.log(1 - p)).sum())
                / 60;
        JsonNode metrics = new ObjectMapper()
                .readTree(scores.resolve("_quorum/report.json").toFile())
                .get("metrics");
        assertThat(metrics.get("auc").asDouble()).isCloseTo(auc, within(0.005));
        assertThat(metrics.get("log_loss").asDouble()).isCloseTo(logLoss, within(1e-5));

        String bad = csv(directory.resolve("bad.csv"), "x,city", 3, i -> (i == 2 ? "seven" : i) + ",Lyon");
        InProcess failed = score("paid", bad, "--to", scores.toString(), "--overwrite");
        assertThat(failed.exitCode()).isEqualTo(2);
        assertThat(failed.err())
                .singleElement()
                .asString()
                .startsWith("Invalid")
                .contains("seven");
        assertThat(written(scores)).isEqualTo(rows);
        assertThat(score("paid", bad, "--to", bad, "--overwrite").err())
                .singleElement()
                .asString()
                .contains("it is the input");
        assertThat(score("paid", bad, "--report", bad).err())
                .singleElement()
                .asString()
                .contains("it is the input");
    }

    @Test
    void driftIsReportedAndCanBeAnError() throws IOException {
        String data = csv(
                directory.resolve("new.csv"),
                HEADER,
                20,
                i -> (i < 2 ? "" : i < 7 ? "1000" : i) + "," + (i < 15 ? "LYON" : "Lyon") + ","
                        + (i < 4 ? "maybe" : i < 5 ? "" : "true"));
        assertThat(score("paid", data).out())
                .contains("15 rows with a label")
                .containsSubsequence(
                        "20 rows scored",
                        "  column            missing   unseen  out of range",
                        "  city                 0.0%    75.0%             -",
                        "  x                   10.0%        -         25.0%",
                        "Warning: 75.0% of the values in column city were not seen in training; check their spelling and type",
                        "Warning: 4 of 20 rows have a label in column paid that training has not seen (maybe); the metrics leave them out");

        Path report = directory.resolve("report.json");
        Path scores = directory.resolve("scores");
        InProcess strict =
                score("paid", data, "--to", scores.toString(), "--max-unseen", "0.5", "--report", report.toString());
        assertThat(strict.exitCode()).isEqualTo(2);
        assertThat(strict.err()).singleElement().asString().startsWith("Invalid column city: 75.0% of its values");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("new.csv", "report.json");
        JsonNode json = new ObjectMapper().readTree(report.toFile());
        assertThat(json.get("columns").toString())
                .isEqualTo(
                        "[{\"name\":\"city\",\"missing\":0.0,\"unseen\":0.75},{\"name\":\"x\",\"missing\":0.1,\"out_of_range\":0.25}]");
        assertThat(json.get("label").toString())
                .isEqualTo(
                        "{\"name\":\"paid\",\"evaluated_rows\":15,\"missing_rows\":1,\"unseen_rows\":4,\"unseen_values\":{\"maybe\":4}}");
    }

    @Test
    void keptColumnsAreWrittenAsTheyCame() throws IOException {
        String row = "+33 1,007,1.10,\"a \"\"b\"\"\",1.50,Lyon";
        String data = csv(directory.resolve("new.csv"), "phone,code,version,note,x,city", 1, i -> row);
        Path scores = directory.resolve("scores.csv");
        assertThat(score("paid", data, "--to", scores.toString()).exitCode()).isZero();
        try (Stream<Path> files = Files.list(scores)) {
            Path file = files.filter(any -> any.toString().endsWith(".csv"))
                    .findAny()
                    .orElseThrow();
            assertThat(Files.readAllLines(file).get(1)).startsWith(row + ",");
        }
    }

    @Test
    void regressionMetricsAreInTheUnitOfTheLabel() throws IOException {
        String data =
                csv(directory.resolve("rents.csv"), "x,rent", 60, i -> i + "," + (1_000_000 + 30 * i + i % 5) + ".5");
        train("rent", data, "squared");
        Path scores = directory.resolve("scores.json");
        assertThat(score("rent", data, "--to", scores.toString()).out()).anyMatch(line -> line.startsWith("  RMSE "));

        List<JsonNode> rows = written(scores);
        double[] errors = rows.stream()
                .mapToDouble(row ->
                        row.get("prediction").asDouble() - row.get("rent").asDouble())
                .toArray();
        double mean = rows.stream()
                .mapToDouble(row -> row.get("rent").asDouble())
                .average()
                .orElseThrow();
        double variance = rows.stream()
                .mapToDouble(row -> Math.pow(row.get("rent").asDouble() - mean, 2))
                .average()
                .orElseThrow();
        double squared =
                Arrays.stream(errors).map(error -> error * error).average().orElseThrow();
        JsonNode metrics = new ObjectMapper()
                .readTree(scores.resolve("_quorum/report.json").toFile())
                .get("metrics");
        assertThat(metrics.get("rmse").asDouble()).isCloseTo(Math.sqrt(squared), within(1e-6));
        assertThat(metrics.get("mae").asDouble())
                .isCloseTo(Arrays.stream(errors).map(Math::abs).average().orElseThrow(), within(1e-6));
        assertThat(metrics.get("r2").asDouble()).isCloseTo(1 - squared / variance, within(1e-6));
    }
}
