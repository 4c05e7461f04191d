package org.quorumsgd.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.quorumsgd.cli.ReleasedRunsTest.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.util.HadoopInputFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.store.OwnEntries;
import org.quorumsgd.training.session.SparkContexts;

/**
 * Crosses the commands that read runs with every {@link KindOfRun}, and executes the notebooks and the commands that they suggest. The tests that
 * change a kind come last.
 */
@Tag("python")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class EveryKindOfRunIT {
    private static final int LAST = Order.DEFAULT + 1;
    private static final List<String> FIGURES =
            List.of("validation_loss", "validation_error", "test_loss", "test_error", "train_loss", "spread");

    private final Map<String, InProcess> exports = new HashMap<>();
    private Path home;
    private KindOfRun.Factory factory;
    private List<KindOfRun> kinds;
    private LocalHistory history;
    private JobProcess notebooks;

    @BeforeAll
    void trainAndExport(@TempDir Path directory) throws IOException {
        home = directory;
        System.setProperty("spark.pyspark.python", ClusterModule.python(home));
        factory = new KindOfRun.Factory(home);
        kinds = factory.all();
        history = new LocalHistory(factory.out, home.resolve("store"));

        Path script = home.resolve("run_notebooks.py");
        try (InputStream in = getClass().getResourceAsStream("run_notebooks.py")) {
            Files.copy(Objects.requireNonNull(in), script);
        }
        List<String> command = new ArrayList<>(List.of("/usr/bin/python3", "-I", script.toString()));
        for (KindOfRun kind : kinds) {
            exports.put(
                    kind.name(), InProcess.run("export", kind.directory().toString(), "--to=" + exported(kind.name())));
        }
        Stream<String> all = kinds.stream().map(kind -> kind.directory().toString());
        exports.put(
                "all",
                InProcess.run(Stream.concat(Stream.of("export", "--to=" + exported("all")), all)
                        .toArray(String[]::new)));
        exports.keySet().stream()
                .map(this::exported)
                .filter(Files::exists)
                .forEach(folder -> command.add(folder.toString()));
        notebooks = JobProcess.start(home, command.toArray(String[]::new));
    }

    @AfterAll
    void stop() {
        System.clearProperty("spark.pyspark.python");
        try (LocalHistory server = history;
                JobProcess python = notebooks) {
            // Closes those that have started.
        }
    }

    Stream<KindOfRun> kinds() {
        return kinds.stream();
    }

    Stream<KindOfRun> trainedKinds() {
        return kinds().filter(kind -> !kind.arguments().isEmpty());
    }

    Stream<KindOfRun> batches() {
        return kinds().filter(KindOfRun::isBatch);
    }

    Stream<KindOfRun> kindsWithABestModel() {
        return Stream.of(
                        "ensemble",
                        "refit",
                        "asynchronous",
                        "pytorch",
                        "digits",
                        "images",
                        "halving",
                        "night",
                        "night of 0.5")
                .map(this::kind);
    }

    @Test
    void theKindsAreWhatTheirNamesSay() throws IOException {
        assertThat(summary(kind("ensemble").directory())
                        .at("/delivered/members")
                        .asInt())
                .isGreaterThan(1);
        assertThat(kind("refit").directory().resolve("final/delivered")).exists();
        assertThat(summary(kind("asynchronous").directory()).has("mean_staleness"))
                .isTrue();
        assertThat(kind("refused").run("model").resolve("refused.txt")).exists();
        assertThat(kind("untrained").begun()).isEmpty();
        assertThat(report(kind("changed")).get("rankings")).hasSize(2);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void cleanKnowsEveryFile(KindOfRun kind) throws IOException {
        var top = new org.apache.hadoop.fs.Path(kind.directory().toUri());
        List<Path> own = OwnEntries.in(top.getFileSystem(SparkContexts.hadoop()), top).stream()
                .map(path -> Path.of(path.toUri().getPath()))
                .toList();
        try (Stream<Path> all = Files.walk(kind.directory())) {
            assertThat(all.filter(Files::isRegularFile)
                            .filter(file -> own.stream().noneMatch(file::startsWith)))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void theReportHasTheStatusAndTheFiguresOfEachRun(KindOfRun kind) throws IOException {
        JsonNode page = report(kind);
        Iterable<JsonNode> runs =
                kind.isBatch() ? script(kind.name(), "details").get("runs") : List.of(page);

        assertThat(statuses(runs)).isEqualTo(kind.begun());
        for (JsonNode run : runs) {
            Path directory = kind.run(run.get("id").asText());
            // Pages have five digits.
            assertFigures(run.get("latest"), directory, List.of("validation_loss", "test_loss"), 1e-4);
            if (kind.isBatch()) {
                assertThat(page(run.get("id").asText() + " of " + kind, directory)
                                .get("status"))
                        .isEqualTo(run.get("status"));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("trainedKinds")
    void theHistoryServerHasTheStatusAndTheFiguresOfEachRun(KindOfRun kind) throws Exception {
        if (kind.isBatch()) {
            JsonNode batch = history.data(kind.application(), "batch.json");
            assertThat(batch.get("ended").asBoolean()).isTrue();
            if (kind.name().equals("withdrawn")) {
                assertThat(batch.get("withdrawn")).containsExactly(json("\"model\""));
            } else {
                assertThat(batch.get("withdrawn")).isEmpty();
                JsonNode report = report(kind);
                for (String part : List.of("ended", "verdict", "next", "command")) {
                    assertThat(batch.get("page").get(part)).isEqualTo(report.get(part));
                }
            }
        }
        Map<String, String> shown =
                statuses(history.data(kind.application(), "runs.json").get("runs"));
        shown.keySet().removeIf(id -> id.endsWith(".final") || id.endsWith(".tuning"));
        assertThat(shown).isEqualTo(kind.begun());
        for (String id : shown.keySet()) {
            if (Set.of("done", "withdrawn").contains(shown.get(id))) {
                JsonNode run = history.data(kind.application(), "run.json?id=" + id);
                assertFigures(run.get("latest"), kind.run(id), List.of("validation_loss", "test_loss"), 1e-4);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("trainedKinds")
    void checkTakesTheArgumentsThatTrainedIt(KindOfRun kind) {
        Stream<String> arguments = kind.arguments().stream()
                .map(each -> kind.isBatch() && each.startsWith("--run-id=") ? each + "-again" : each)
                .filter(each -> !each.equals("--resume"));
        InProcess check =
                succeeds(Stream.concat(Stream.of("check", "--brief"), arguments).toArray(String[]::new));

        assertThat(check.out()).endsWith("The configuration is valid.");
        if (kind.isBatch()) {
            kind.statuses()
                    .keySet()
                    .forEach(id -> assertThat(check.out())
                            .anyMatch(line -> line.strip().startsWith(id + " ")));
        } else {
            long parameters = new RunFiles(kind.directory()).manifest().parameters();
            assertThat(check.out())
                    .anyMatch(line -> line.matches(String.format(Locale.ROOT, " +parameters +%,d .*", parameters)));
        }
    }

    @ParameterizedTest
    @MethodSource("kindsWithABestModel")
    void theSuggestedCommandScoresNewRowsWithTheBestModel(KindOfRun kind) throws Exception {
        String command = suggestion(kind, "To score new rows with the best model");
        Path best = kind.run(kind.name().equals("halving") ? "fast" : "model");
        assertThat(words(command)).contains("score", "file:" + best);
        if (!kind.isBatch() && !Set.of("digits", "images").contains(kind.name())) {
            assertThat(kind.printed()).contains("Next: " + command);
        }

        Path scores = home.resolve("scores of " + kind);
        InProcess scored = follow(command, Map.of("NEW_ROWS", kind.rows(), "scores", scores));

        long rows = switch (kind.name()) {
            case "digits" -> 2 * 1797; // The folder has them for training and for the test.
            case "images" -> KindOfRun.Factory.IMAGES;
            default -> KindOfRun.Factory.ROWS;
        };
        assertThat(rowsIn(scores)).as("%s", scored).isEqualTo(rows);
        assertThat(scored.toString().contains(best + "/final")).isEqualTo(Files.exists(best.resolve("final")));
    }

    @Test
    void aRunWithoutADeliveredModelIsRejectedInOneLine() {
        Map.of("withdrawn", "was withdrawn", "refused", "was refused", "diverged", "diverged", "quadratic", "quadratic")
                .forEach((name, reason) ->
                        assertThat(rejection(kind(name).run("model"))).contains(reason));
    }

    @Test
    void aRunThatEndedEarlyIsScoredOnlyOnRequest() {
        Map.of(kind("halving").run("slow"), "stopped", kind("interrupted").directory(), "interrupted")
                .forEach((run, status) -> {
                    assertThat(rejection(run)).contains(status, "--unfinished");
                    assertThat(succeeds("score", run.toString(), "--unfinished", "--data=" + factory.rows)
                                    .out())
                            .anyMatch(line -> line.startsWith("Note: ") && line.contains(status));
                });
    }

    @Test
    void aWithdrawnModelIsEvaluatedOnItsTestRowsWithANote() throws IOException {
        Path run = kind("withdrawn").run("model");
        assertThat(succeeds("score", run.toString()).out())
                .anyMatch(line -> line.startsWith("Note: ") && line.contains("withdrawn"))
                .anyMatch(line -> line.matches(String.format(
                        Locale.ROOT, " +loss +%.4f", new RunFiles(run).summary().testLoss())));
    }

    @ParameterizedTest
    @MethodSource("batches")
    void scoreOfABatchSaysWhichRunToName(KindOfRun kind) {
        assertThat(rejection(kind.directory()))
                .contains(
                        switch (kind.name()) {
                            case "withdrawn", "refused", "untrained" -> "none of this batch";
                            case "night", "night of 0.5" -> kind.run("model").toString();
                            case "halving" -> kind.run("fast").toString();
                            case "sweep" -> kind.run("fast,seed=1").toString();
                            default -> kind.directory() + "/";
                        });
    }

    @Test
    void theLastGoodNameStandsForItsRun() throws IOException {
        Path name = factory.out.resolve("n-last-good/model");
        Path run = kind("night").run("model");

        assertThat(succeeds("report", name.toString()).out()).containsExactly("Report file:" + run + "/report.html");
        succeeds("export", name.toString(), "--to=" + exported("last good"));
        assertThat(exported("last good").resolve("model/quorum.npy")).hasSameBinaryContentAs(run.resolve("quorum.npy"));
    }

    /** The other suggestions run in this JVM, with absolute paths for what they write. */
    @Test
    void theSuggestedExportRunsInAShellAsItIsPrinted() throws IOException {
        KindOfRun kind = kind("quadratic");
        Path checkout = Files.createDirectory(home.resolve("checkout"));
        Files.createSymbolicLink(checkout.resolve("bin"), JobProcess.REPOSITORY.resolve("bin"));
        String command = suggestion(kind, "To analyse the best run");

        try (JobProcess shell =
                JobProcess.start(home, "env", "-C", checkout.toString(), "QUORUM_BUILT=1", "sh", "-c", command)) {
            shell.endsWith(ExitCode.DONE);
        }
        assertThat(checkout.resolve("exported/quadratic/quorum.npy"))
                .hasSameBinaryContentAs(kind.directory().resolve("quorum.npy"));
    }

    @Order(LAST)
    @ParameterizedTest
    @MethodSource("kinds")
    void theNotebookHasTheStatusAndTheFiguresOfEachRun(KindOfRun kind) throws IOException {
        JsonNode shown = notebook(kind.name());

        Map<String, String> statuses = new TreeMap<>();
        shown.get("runs")
                .fields()
                .forEachRemaining(run ->
                        statuses.put(run.getKey(), run.getValue().get("status").asText()));
        assertThat(statuses).isEqualTo(kind.statuses());
        for (String id : kind.begun().keySet()) {
            assertFigures(shown.get("runs").get(id), kind.run(id), FIGURES, 1e-9);
        }
        assertThat(shown.get("ranking"))
                .filteredOn(row -> row.get("rank").isNumber())
                .hasSize((int)
                        kind.statuses().values().stream().filter("done"::equals).count())
                .allSatisfy(row -> assertThat(row.get("mean").asDouble())
                        .isCloseTo(
                                summary(kind.run(row.get("run").asText()))
                                        .get(row.get("metric").asText())
                                        .asDouble(),
                                within(1e-9)));
        assertThat(shown.get("lines")).hasSize(4);
        if (!Set.of("untrained", "diverged").contains(kind.name())) {
            assertThat(shown.at("/lines/0").asInt()).as("curves of the losses").isPositive();
        }
    }

    @Order(LAST)
    @Test
    void theNotebookOfAllKindsRanksOnlyWhatWasDelivered() throws IOException {
        JsonNode shown = notebook("all");

        List<String> statuses =
                kinds().flatMap(kind -> kind.statuses().values().stream()).toList();
        assertThat(shown.get("runs").findValuesAsText("status")).containsExactlyInAnyOrderElementsOf(statuses);
        assertThat(shown.get("ranking").findValues("runs").stream()
                        .mapToLong(JsonNode::asLong)
                        .sum())
                .isEqualTo(statuses.stream().filter("done"::equals).count());
    }

    @Order(LAST + 1)
    @Test
    void theSuggestedSeedsAreAddedToTheSweepAndItsResumptionTrainsWhatIsMissing() throws Exception {
        KindOfRun sweep = kind("sweep");
        Path kept = sweep.run("fast,seed=1").resolve("manifest.json");
        String before = Files.readString(kept);

        follow(suggestion(sweep, "2 more seeds would allow a significance test"), Map.of());
        assertThat(report(sweep).get("ended").asText()).isEqualTo("6 done, 0 diverged, 0 failed");

        // As if the driver had been killed while it trained this run.
        Path killed = sweep.run("slow,seed=3").resolve("manifest.json");
        Files.writeString(killed, Files.readString(killed).replaceFirst("\"done\"", "\"running\""));
        JsonNode page = report(sweep);
        assertThat(page.get("next").asText()).isEqualTo("Run what failed or is missing");
        follow(page.get("command").asText(), Map.of());
        assertThat(report(sweep).get("ended").asText()).isEqualTo("6 done, 0 diverged, 0 failed");
        assertThat(kept).hasContent(before);
    }

    @Order(LAST + 1)
    @Test
    void theSuggestedNewBatchComparesAllRunsOnTheChangedData() throws Exception {
        List<Path> before = list(factory.out);

        follow(
                suggestion(kind("changed"), "To compare all runs on the present data, train them in a new batch"),
                Map.of());

        List<Path> added = list(factory.out).stream()
                .filter(each -> !before.contains(each) && Files.exists(each.resolve("batch.csv")))
                .toList();
        assertThat(added).hasSize(1);
        JsonNode page = page("anew", added.get(0));
        assertThat(page.get("rankings")).hasSize(1);
        assertThat(page.get("ended").asText()).isEqualTo("2 done, 0 diverged, 0 failed");
    }

    @Order(LAST + 1)
    @Test
    void theSuggestedCommandsTrainSpoiltNightsAgainAndWithdrawALaterOne() throws Exception {
        String again = "Correct the data and train the night again";
        follow(suggestion(kind("refused"), again), Map.of());
        assertLastGood("n-2026-03-03/model");

        KindOfRun withdrawn = kind("withdrawn");
        List<String> before = factory.applications();
        InProcess repeated = follow(suggestion(withdrawn, again), Map.of());
        String application = factory.applicationSince(before);
        assertThat(statuses(history.data(application, "runs.json").get("runs"))).isEqualTo(Map.of("model", "done"));
        assertThat(history.data(application, "batch.json").get("withdrawn")).isEmpty();
        assertThat(statuses(history.data(withdrawn.application(), "runs.json").get("runs")))
                .isEqualTo(withdrawn.statuses());
        assertThat(report(withdrawn).get("ended").asText()).isEqualTo("1 done, 0 diverged, 0 failed");

        String warning = Stream.concat(repeated.out().stream(), repeated.err().stream())
                .filter(line -> line.contains("If that date was mistyped, run: "))
                .findFirst()
                .orElseThrow();
        follow(warning.substring(warning.indexOf("bin/quorum ")), Map.of());
        assertLastGood("n-2026-03-02/model");

        follow(suggestion(kind("untrained"), again), Map.of());
        assertLastGood("n-2026-03-04/model");
    }

    private void assertLastGood(String run) {
        assertThat(factory.out.resolve("n-last-good/model/last-good.txt"))
                .content()
                .startsWith(run);
    }

    /** Asserts that a view has those of these figures that {@code summary.json} has as finite numbers. */
    private static void assertFigures(JsonNode shown, Path run, List<String> figures, double relative)
            throws IOException {
        JsonNode summary = summary(run);
        for (String figure : figures) {
            if (summary.path(figure).isNumber()) {
                double expected = summary.get(figure).asDouble();
                assertThat(shown.path(figure).asDouble(Double.NaN))
                        .as("%s of %s", figure, run)
                        .isCloseTo(expected, within(1e-15 + relative * Math.abs(expected)));
            }
        }
    }

    /** Returns the command that the kind's comparison suggests with this sentence. A batch has closed with the same line. */
    private String suggestion(KindOfRun kind, String sentence) throws IOException {
        // A run that is named twice is compared with no other.
        JsonNode page = kind.isBatch() ? report(kind) : page(kind.name(), kind.directory(), kind.directory());
        assertThat(page.get("next").asText()).isEqualTo(sentence);
        String command = page.get("command").asText();
        if (kind.isBatch() && !kind.printed().isEmpty() && !kind.name().equals("withdrawn")) {
            assertThat(kind.printed()).contains("Next: " + sentence + ": " + command);
        }
        return command;
    }

    /** Runs a suggested command with paths in place of some of its words. */
    private static InProcess follow(String command, Map<String, Path> paths) throws IOException, InterruptedException {
        List<String> words = words(command);
        assertThat(words).startsWith("bin/quorum").containsAll(paths.keySet());
        return succeeds(words.stream()
                .skip(1)
                .map(word -> Objects.toString(paths.get(word), word))
                .toArray(String[]::new));
    }

    private static List<String> words(String command) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\0' " + command).start();
        String words = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(command).isZero();
        return List.of(words.split("\0"));
    }

    private static InProcess succeeds(String... arguments) {
        InProcess ran = InProcess.run(arguments);
        assertThat(ran.exitCode()).as("%s: %s", List.of(arguments), ran).isZero();
        return ran;
    }

    /** Returns the only line with which {@code score} rejects a directory. */
    private String rejection(Path directory) {
        Path scores = home.resolve("no scores");
        InProcess score = InProcess.run("score", directory.toString(), "--data=" + factory.rows, "--to=" + scores);
        assertThat(score.exitCode()).as("%s: %s", directory, score).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(score.err()).hasSize(1);
        assertThat(scores).doesNotExist();
        return score.err().get(0).replaceFirst(".*?\\(expected ", "");
    }

    private JsonNode notebook(String name) throws IOException {
        InProcess export = Objects.requireNonNull(exports.get(name));
        assertThat(export.exitCode()).as("%s", export).isZero();
        notebooks.endsWith(ExitCode.DONE);
        JsonNode shown = json(Files.readString(exported(name).resolve("shown.json")));
        assertThat(shown.path("error").asText()).isEmpty();
        return shown;
    }

    private JsonNode report(KindOfRun kind) throws IOException {
        return page(kind.name(), kind.directory());
    }

    /** Writes the report of some directories, and returns the data that it draws. */
    private JsonNode page(String name, Path... directories) throws IOException {
        succeeds(Stream.concat(
                        Stream.of("report", "--to=" + home.resolve(name + ".html")),
                        Stream.of(directories).map(Path::toString))
                .toArray(String[]::new));
        return script(name, "data");
    }

    private JsonNode script(String page, String id) throws IOException {
        String html = Files.readString(home.resolve(page + ".html"));
        String tag = "<script type=\"application/json\" id=\"" + id + "\">";
        int start = html.indexOf(tag) + tag.length();
        return json(html.substring(start, html.indexOf("</script>", start)));
    }

    private static Map<String, String> statuses(Iterable<JsonNode> runs) {
        Map<String, String> statuses = new TreeMap<>();
        runs.forEach(
                run -> statuses.put(run.get("id").asText(), run.get("status").asText()));
        return statuses;
    }

    private static JsonNode summary(Path run) throws IOException {
        return json(Files.readString(run.resolve("summary.json")));
    }

    private static long rowsIn(Path parquet) throws IOException {
        long rows = 0;
        for (Path part : list(parquet)) {
            if (String.valueOf(part.getFileName()).startsWith("part-")) {
                try (ParquetFileReader reader = ParquetFileReader.open(
                        HadoopInputFile.fromPath(new org.apache.hadoop.fs.Path(part.toUri()), new Configuration()))) {
                    rows += reader.getRecordCount();
                }
            }
        }
        return rows;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private Path exported(String name) {
        return home.resolve("export of " + name);
    }

    private KindOfRun kind(String name) {
        return kinds().filter(kind -> kind.name().equals(name)).findFirst().orElseThrow();
    }
}
