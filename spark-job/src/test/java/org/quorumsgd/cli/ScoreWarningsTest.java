package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.apache.commons.lang3.ArrayUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.run.MissingShares;

/** Training has the rows 0 to 599 of a table that goes on, with ten rows a day. */
@Tag("slow")
final class ScoreWarningsTest {
    private static final String STRICT = "--fail-on-warnings";
    private static final String EMPTY_PRICE =
            "column price is missing in 100.0% of the rows, but in training it had no gaps";

    /** Fifty rows a day, of orders with five rows each. Every third day is a holiday. */
    private static final Map<String, IntFunction<Object>> ORDERS = Map.of(
            "day", i -> LocalDate.of(2025, 11, 1).plusDays(i / 50),
            "invoice", i -> "A" + i / 5,
            "holiday", i -> i / 50 % 3 == 0 ? 1 : 0,
            "sold", i -> 30 - i * 37 % 101 / 5.0 + i % 7 + (i / 50 % 3 == 0 ? 4 : 0));

    @TempDir
    private static Path runs;

    @TempDir
    private Path directory;

    @BeforeAll
    static void train() throws IOException {
        Path table = write(runs.resolve("train.csv"), 0, 600, Map.of());
        String data = "agents = 2, rounds = 2, theory.lanczos-steps = 0, data { format = table, path = \"" + table
                + "\", label-column = sold, test-fraction = 0 }, model.loss = squared\n";
        train("table", data + "model { preset = table, hidden = [4] }");
        train("mlp", data + "model { preset = mlp, hidden = [4] }, data.features = [price, weight, coupon]");
        Path orders = write(runs.resolve("orders.csv"), 0, 3000, ORDERS);
        train(
                "timed",
                "agents = 2, epochs = 15, selection.refit = true, model { preset = table, hidden = [16], loss = squared }, data { path = \""
                        + orders
                        + "\", label-column = sold, time-column = day, features = [invoice, shop, price, weight, holiday] }");
    }

    private static void train(String id, String configuration) throws IOException {
        Path file = Files.writeString(runs.resolve(id + ".conf"), configuration);
        InProcess trained = InProcess.run("train", file.toString(), "--out=" + runs, "--run-id=" + id);
        assertThat(trained.exitCode()).as("%s", trained).isZero();
    }

    private static Path write(Path file, int first, int rows, Map<String, IntFunction<Object>> changed)
            throws IOException {
        IntFunction<LocalDate> day = i -> LocalDate.of(2025, 11, 1).plusDays(i / 10);
        Map<String, IntFunction<Object>> columns = new LinkedHashMap<>();
        columns.put("day", day::apply);
        columns.put("day_of_year", i -> day.apply(i).getDayOfYear());
        columns.put("order_id", i -> 1_000_000 + 100L * i * i / 600);
        columns.put("counter", i -> i);
        columns.put("shop", i -> "s" + i % 7);
        columns.put("price", i -> 5.25 + i * 37 % 101 / 10.0);
        columns.put("weight", i -> i % 20 == 0 ? "" : 100.5 + i * 13 % 53);
        columns.put("coupon", i -> i % 5 == 0 && i < 600 ? 0.5 + i % 11 : "");
        columns.put("remark", i -> i % 20 == 1 ? "-" : "order " + i + " came " + (i % 3 == 0 ? "late" : "early"));
        columns.put("sold", i -> 30 - i * 37 % 101 / 5.0 + i % 7);
        columns.putAll(changed);
        List<String> lines = new ArrayList<>(List.of(String.join(",", columns.keySet())));
        for (int i = first; i < first + rows; i++) {
            int row = i;
            lines.add(columns.values().stream()
                    .map(column -> column.apply(row).toString())
                    .collect(Collectors.joining(",")));
        }
        return Files.write(file, lines);
    }

    private Path later(Map<String, IntFunction<Object>> changed) throws IOException {
        return write(directory.resolve("new.csv"), 600, 200, changed);
    }

    private InProcess score(Path run, Path data, String... options) {
        return InProcess.run(Stream.concat(
                        Stream.of(
                                "score",
                                run.toString(),
                                "--data=" + data,
                                "--report=" + directory.resolve("report.json")),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private List<String> reported() throws IOException {
        List<String> warnings = new ArrayList<>();
        new ObjectMapper()
                .readTree(directory.resolve("report.json").toFile())
                .get("warnings")
                .forEach(each -> warnings.add(each.asText()));
        return warnings;
    }

    private List<String> warnings(Path run, Path data) throws IOException {
        InProcess scored = score(run, data);
        assertThat(scored.exitCode()).as("%s", scored).isZero();
        assertThat(scored.out())
                .containsAll(reported().stream()
                        .map(warning -> "Warning: " + warning)
                        .toList());
        return reported();
    }

    @Test
    void emptyColumnsOfEveryKindAreNamedUnlessTheyWereMostlyEmptyInTraining() throws IOException {
        Path data = later(
                Map.of("price", i -> "", "weight", i -> i % 4 == 0 ? 120.5 : "", "shop", i -> "", "remark", i -> ""));

        assertThat(warnings(runs.resolve("table"), data))
                .satisfiesExactlyInAnyOrder(
                        shop -> assertThat(shop).startsWith("column shop is missing in 100.0%"),
                        price -> assertThat(price).isEqualTo(EMPTY_PRICE),
                        weight -> assertThat(weight)
                                .matches(
                                        "column weight is missing in 75.0% of the rows, but in training in at most [45]\\.\\d%"),
                        remark -> assertThat(remark)
                                .matches("column remark is missing in 100.0% .* at most [45]\\.\\d%"));
        assertThat(warnings(runs.resolve("mlp"), data)).hasSize(2).contains(EMPTY_PRICE);
    }

    @Test
    void anotherUnitIsFarOutOfRangeInBothDirections() throws IOException {
        Path data = later(Map.of("price", i -> 525 + i, "weight", i -> 0.1 + i % 50 / 1000.0));

        assertThat(warnings(runs.resolve("table"), data))
                .containsExactly(
                        "100.0% of the values in column price are far outside the training range from 5.25 to 15.25; check their unit",
                        "100.0% of the values in column weight are far outside the training range from 100.5 to 152.5; check their unit");
    }

    @Test
    void laterDatesGrowingIdsAFewOutliersAndAHandfulOfRowsAreOrdinary() throws IOException {
        Path muchLater = write(
                directory.resolve("later.csv"), 4270, 400, Map.of("price", i -> i % 20 == 0 ? 9999 : 17.5 - i % 13));
        Path handful = write(directory.resolve("few.csv"), 600, 12, Map.of("price", i -> "", "weight", i -> 1e6));

        assertThat(warnings(runs.resolve("table"), muchLater)).isEmpty();
        assertThat(score(runs.resolve("table"), handful, STRICT).exitCode()).isZero();
    }

    @Test
    void aRunOfAnEarlierReleaseIsJudgedByItsGapsAndItsBackground() throws IOException {
        Path earlier = directory.resolve("earlier");
        FileUtils.copyDirectory(runs.resolve("table").toFile(), earlier.toFile());
        Files.delete(earlier.resolve(MissingShares.FILE));

        assertThat(warnings(earlier, later(Map.of("price", i -> "", "weight", i -> ""))))
                .satisfiesExactly(
                        price -> assertThat(price).isEqualTo(EMPTY_PRICE),
                        weight -> assertThat(weight).startsWith("column weight is missing in 100.0%"));
    }

    @Test
    void theOptionFailsTheJobInOneLineAndLeavesTheEarlierOutput() throws IOException {
        Path run = runs.resolve("table");
        Path scores = directory.resolve("scores");
        String[] options = {"--to=" + scores, "--overwrite", STRICT};
        assertThat(score(run, later(Map.of()), options).exitCode()).isZero();
        Map<Path, Long> before = files(scores);

        InProcess spoilt = score(run, later(Map.of("price", i -> "", "shop", i -> "S" + i % 7)), options);
        assertThat(spoilt.exitCode()).isEqualTo(2);
        assertThat(spoilt.err())
                .containsExactly(
                        "Invalid data: 100.0% of the values in column shop were not seen in training; check their spelling and type. Also, "
                                + EMPTY_PRICE + " (expected no warnings by --fail-on-warnings; no rows were written)");
        assertThat(reported()).hasSize(2);

        InProcess empty = score(run, write(directory.resolve("none.csv"), 0, 0, Map.of()), options);
        assertThat(empty.exitCode()).as("%s", empty).isEqualTo(2);
        assertThat(empty.err()).singleElement().asString().contains("no rows to score");
        assertThat(files(scores)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--overwrite", "--overwrite --partition=night=1", "--append"})
    void aBrokenExportLeavesTheExistingScoresUnlessItIsAccepted(String mode) throws IOException {
        Path run = runs.resolve("timed");
        Path scores = directory.resolve("scores");
        String[] options = ("--to=" + scores + " " + mode).split(" ");
        assertThat(score(run, newOrders(50, Map.of("weight", i -> "")), options).exitCode())
                .isZero();
        assertThat(score(run, newOrders(50, Map.of("weight", i -> "")), options).exitCode())
                .as("the model hardly uses this column")
                .isZero();
        Map<Path, Long> before = files(scores);

        for (int rows : new int[] {3, 300}) {
            InProcess spoilt = score(run, newOrders(rows, Map.of("price", i -> "")), options);
            assertThat(spoilt.exitCode()).as("%s", spoilt).isEqualTo(2);
            assertThat(spoilt.err())
                    .containsExactly("Invalid data: " + EMPTY_PRICE
                            + " (expected usable scores, or --accept-broken-data; the existing rows are unchanged)");
        }
        assertThat(files(scores)).isEqualTo(before);

        InProcess empty = score(run, newOrders(0, Map.of()), options);
        assertThat(empty.exitCode()).as("%s", empty).isEqualTo(mode.equals("--append") ? 0 : 2);
        assertThat(files(scores)).containsKeys(before.keySet().toArray(Path[]::new));

        String[] accepting = ArrayUtils.add(options, "--accept-broken-data");
        assertThat(score(run, newOrders(30, Map.of("price", i -> "")), accepting)
                        .exitCode())
                .isZero();
        assertThat(files(scores).keySet()).isNotEqualTo(before.keySet());
    }

    @Test
    void aPlaceholderInEveryRowOfAnImportantColumnLeavesTheExistingScores() throws IOException {
        Path table = write(runs.resolve("shops.csv"), 0, 1400, Map.of("sold", i -> 10 * (i % 7) + i % 3));
        train(
                "shops",
                "agents = 2, epochs = 10, model { preset = table, hidden = [16], loss = squared }, data { path = \""
                        + table + "\", label-column = sold, features = [shop, price, weight] }");
        String[] options = {"--to=" + directory.resolve("scores"), "--overwrite"};
        assertThat(score(runs.resolve("shops"), later(Map.of()), options).exitCode())
                .isZero();

        InProcess spoilt = score(runs.resolve("shops"), later(Map.of("shop", i -> "REDACTED")), options);

        assertThat(spoilt.exitCode()).as("%s", spoilt).isEqualTo(2);
        assertThat(spoilt.err()).singleElement().asString().contains("column shop has no value that the model knows");
    }

    @Test
    void theReportReplacesNoOtherFile() throws IOException {
        Path own = Files.writeString(directory.resolve("report.json"), "mine");

        assertThat(score(runs.resolve("table"), later(Map.of())).err())
                .containsExactly("Invalid --report: " + own
                        + " (expected a separate file; it exists and is no report of score)");
        assertThat(own).hasContent("mine");
    }

    private Path newOrders(int rows, Map<String, IntFunction<Object>> changed) throws IOException {
        Map<String, IntFunction<Object>> columns = new LinkedHashMap<>(ORDERS);
        columns.putAll(changed);
        return write(directory.resolve("new.csv"), 3000, rows, columns);
    }

    @Test
    void idsThatWereAlwaysNewAndWhatIsConstantWithinEveryDayAreOrdinary() throws IOException {
        assertThat(warnings(runs.resolve("timed"), newOrders(50, Map.of()))).isEmpty();
    }

    @Test
    void aPeakIsFarOutOfRangeOnlyInAColumnThatMatters() throws IOException {
        IntFunction<Object> peak = i -> i % 2 == 0 ? 10.25 + i % 5 : 5000.5 + i;
        assertThat(warnings(runs.resolve("timed"), newOrders(300, Map.of("price", peak, "weight", peak))))
                .singleElement()
                .asString()
                .startsWith("50.0% of the values in column price are far outside");
    }

    @Test
    void anImportantColumnThatHasBecomeConstantFailsUnlessItIsExempt() throws IOException {
        Path run = runs.resolve("timed");
        Path data = newOrders(300, Map.of("price", i -> i % 10 == 0 ? 5.25 + i % 11 : 10.25, "weight", i -> 120.5));
        assertThat(warnings(run, data))
                .singleElement()
                .asString()
                .matches(
                        "9\\d\\.\\d% of the values in column price are equal, but in the held-out rows at most 2.0% were");
        assertThat(score(run, data, STRICT, "--exempt=price").exitCode()).isZero();
        assertThat(score(run, data, "--exempt=prize").err())
                .singleElement()
                .asString()
                .startsWith("Invalid --exempt: prize (expected one of prediction, ");
    }

    @Test
    void predictionsAtAnotherLevelFailAlthoughEveryValueIsOrdinary() throws IOException {
        Path run = runs.resolve("timed");
        Path data = newOrders(
                300, Map.of("price", i -> 14.25 + i % 10 / 10.0, "holiday", i -> 0, "shop", i -> "s" + i % 4));
        assertThat(warnings(run, data))
                .singleElement()
                .asString()
                .matches("the mean prediction of sold is 1\\d\\.\\d, but on the held-out rows it was 2\\d\\.\\d");
        assertThat(score(run, data, STRICT, "--exempt=prediction").exitCode()).isZero();
    }

    @Test
    void missingAndEqualPredictionsAreWarnedOf() throws IOException {
        Path run = runs.resolve("offset");
        train(
                "offset",
                "agents = 2, rounds = 2, model { preset = table, hidden = [4], loss = poisson }, data { path = \""
                        + runs.resolve("train.csv")
                        + "\", label-column = sold, exposure-column = price, features = [shop] }");

        assertThat(warnings(
                        run,
                        write(
                                directory.resolve("few.csv"),
                                600,
                                15,
                                Map.of("price", i -> i % 5 == 0 ? "" : 7.5 + i % 7))))
                .containsExactly("column price is missing in 3 rows, for which there is no prediction");
        assertThat(score(run, later(Map.of("price", i -> 10.5, "shop", i -> "s1")), STRICT, "--exempt=shop")
                        .exitCode())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0.55, true, 2", "0.55, false, 0", "0.95, true, 0"})
    void idsThatWereMostlyNewFailOnlyAStatedLimitAndOnlyIfTheyMatter(double unseen, boolean important, int exitCode)
            throws IOException {
        Path run = directory.resolve("run");
        FileUtils.copyDirectory(runs.resolve("table").toFile(), run.toFile());
        Files.deleteIfExists(run.resolve("." + HeldOutProfile.FILE + ".crc"));
        Files.write(
                run.resolve(HeldOutProfile.FILE),
                HeldOutProfile.of(Map.of("shop", new HeldOutProfile.Values(0, unseen, unseen, important)), List.of())
                        .toJson());

        InProcess scored = score(run, later(Map.of("shop", i -> "S" + i)), "--max-unseen=0.5");
        assertThat(scored.exitCode()).as("%s", scored).isEqualTo(exitCode);
        assertThat(reported()).isEmpty();
    }

    @Test
    void aColumnThatHadGapsAndDoesNotMatterMayLoseHalfOfItsValues() throws IOException {
        Path data = newOrders(
                300,
                Map.of("price", i -> i % 2 == 0 ? "" : 5.25 + i % 11, "weight", i -> i % 2 == 0 ? "" : 100.5 + i % 53));
        assertThat(warnings(runs.resolve("timed"), data))
                .singleElement()
                .asString()
                .startsWith("column price is missing in 50.0%");
    }

    private static Map<Path, Long> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile)
                    .collect(
                            Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
        }
    }
}
