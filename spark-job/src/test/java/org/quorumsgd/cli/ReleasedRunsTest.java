package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Summary;

/**
 * Each archive runs-COMMIT.zip holds what that release wrote, without its HTML and Parquet files. Each configuration was run to its end in {@code whole},
 * was stopped by SIGTERM in {@code interrupted} or by SIGKILL in {@code killed}, and scored its data into {@code predictions}. An archive
 * cases-COMMIT.zip adds what later releases read or train in another way. The table preset predicts the same bits on every processor, and libtorch
 * only up to rounding.
 */
final class ReleasedRunsTest {
    /** The checkpoints are tied to this relative path of their data. */
    private static final Path HOME = Path.of("target", "released");

    private static final Path SECOND_HOME = Path.of("target", "released-2");

    /** bin/archive-runs has written these and the later ones, whose predictions include contributions. */
    private static final Path THIRD_HOME = Path.of("target", "released-d4c0c626");

    private static final Path FOURTH_HOME = Path.of("target", "released-3dc2554d");

    private static final Path FIFTH_HOME = Path.of("target", "released-17e971a6");

    private static final Path SIXTH_HOME = Path.of("target", "released-9ab00f5a");

    private static final Path SEVENTH_HOME = Path.of("target", "released-fc963a2f");

    /** That of the cases which the release of {@link #HOME} has written. */
    private static final Path FIRST_CASES = Path.of("target", "released-e4a4e34c");

    /** By so many percent may today's training end at another loss than that of a release. */
    private static final Percentage NEAR = withinPercentage(5);

    /** The forecast of release 0.3.0 ends with a validation loss that is 9 % below today's. */
    private static final Percentage NEAR_A_FORECAST = withinPercentage(10);

    static void unpack(String commit, Path home) throws IOException {
        FileUtils.deleteDirectory(home.toFile());
        Archives.unpack(Archives.OF_TABLES.resolve("runs-" + commit + ".zip"), home);
    }

    static Stream<Arguments> runs() {
        return Stream.of(
                        runs(HOME, "classes", "counts", "prices", "resnet"),
                        runs(SECOND_HOME, "automatic", "quantiles", "threshold"),
                        runs(THIRD_HOME, "ids", "forecast", "continued"),
                        runs(FOURTH_HOME, "ids", "forecast", "continued", "compressed"),
                        runs(FIFTH_HOME, "ids", "forecast", "continued"),
                        runs(SIXTH_HOME, "ids", "forecast", "continued", "structs", "steered"),
                        runs(SEVENTH_HOME, "ids", "forecast", "continued", "spectral", "rule"))
                .flatMap(each -> each);
    }

    private static Stream<Arguments> runs(Path home, String... names) {
        return Stream.of(names).map(name -> Arguments.of(home, name));
    }

    @BeforeAll
    static void unpack() throws IOException {
        unpack("e4a4e34c", HOME);
        unpack("9cf37c62", SECOND_HOME);
        unpack("d4c0c626", THIRD_HOME);
        unpack("3dc2554d", FOURTH_HOME);
        unpack("17e971a6", FIFTH_HOME);
        unpack("9ab00f5a", SIXTH_HOME);
        unpack("fc963a2f", SEVENTH_HOME);
        FileUtils.deleteDirectory(FIRST_CASES.toFile());
        for (String commit : List.of("e4a4e34c", "3dc2554d", "17e971a6", "9ab00f5a")) {
            Archives.unpack(
                    Archives.OF_TABLES.resolve("cases-" + commit + ".zip"), Path.of("target", "released-" + commit));
        }
        // A manifest names a folder of images by its absolute path.
        Path manifest = HOME.resolve("interrupted/resnet/manifest.json");
        String images = "file:" + HOME.resolve("images").toAbsolutePath();
        Files.writeString(manifest, Files.readString(manifest).replace("IMAGES", images));
    }

    @Test
    void aRunOfTheLatestReleaseResumesAndPredictsAsItDid() throws IOException {
        aCheckpointGoesOnFromItsRoundToNearTheLossOfThatRelease(SEVENTH_HOME, "structs");
        aModelKeepsItsTestRowsAndItsPredictions(SEVENTH_HOME, "structs");
    }

    @Test
    void ensemblesAndRefitsAreExported(@TempDir Path to) throws IOException {
        Path whole = FIFTH_HOME.resolve("whole");
        InProcess exported = InProcess.run("export", whole.toString(), "--to=" + to);

        assertThat(exported.exitCode()).as("%s", exported).isZero();
        assertThat(Objects.requireNonNull(whole(FIFTH_HOME, "ids").delivered()).members())
                .isGreaterThan(1);
        assertThat(to.resolve("ids/quorum.npy")).hasSameBinaryContentAs(whole.resolve("ids/quorum.npy"));
        assertThat(to.resolve("forecast/final.npy")).hasSameBinaryContentAs(whole.resolve("forecast/final/quorum.npy"));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("runs")
    void aCheckpointGoesOnFromItsRoundToNearTheLossOfThatRelease(Path home, String name) throws IOException {
        RunFiles run = assertContinued(home, "interrupted", name);

        if (Files.exists(home.resolve("whole/" + name + "/final"))) {
            assertThat(run.directory().resolve("final/quorum.npy")).isNotEmptyFile();
        }
        if (name.equals("rule")) { // It counts the rounds in its memory.
            assertThat(run.lines("metrics.csv"))
                    .isEqualTo(new RunFiles(home.resolve("whole/rule")).lines("metrics.csv"));
        }
    }

    @Tag("slow")
    @Test
    void aKilledRunContinuesWhereThePreparationIsTheSame() throws IOException {
        assertThat(SEVENTH_HOME.resolve("killed/ids/preparation.json")).doesNotExist();

        RunFiles run = assertContinued(SEVENTH_HOME, "killed", "ids");

        assertThat(columns(run.directory())).isNotEmpty().isEqualTo(columns(SEVENTH_HOME.resolve("whole/ids")));
    }

    @Tag("slow")
    @Test
    void aKilledRunWithAnotherPreparationKeepsItsFilesAndTrainsAgain() throws IOException {
        RunFiles run = new RunFiles(FIRST_CASES.resolve("killed/ids"));
        List<String> kept = List.of("manifest.json", "checkpoints/round-000000005/quorum.npy");
        List<byte[]> before = kept.stream().map(run::bytes).toList();

        InProcess resumed = resume(FIRST_CASES, "killed", "ids");

        assertThat(resumed.toString()).contains("trains again");
        assertThat(kept.stream().map(name -> run.bytes("set-aside/" + name))).containsExactlyElementsOf(before);
        // It has the same test rows, but other features.
        assertThat(run.summary().testLoss()).isCloseTo(whole(FIRST_CASES, "ids").testLoss(), withinPercentage(20));
    }

    /** Returns them in today's format. */
    private static JsonNode columns(Path run) throws IOException {
        Path file = run.resolve(Preprocessing.FILE);
        return json(Preprocessing.fromJson(Files.readString(file), file.toString())
                        .toJson())
                .get("columns");
    }

    private static InProcess resume(Path home, String out, String name) {
        InProcess resumed = InProcess.run(
                "train",
                home.resolve(name + ".conf").toString(),
                "--out=" + home.resolve(out),
                "--run-id=" + name,
                "--resume");
        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        return resumed;
    }

    private static RunFiles assertContinued(Path home, String out, String name) throws IOException {
        RunFiles run = new RunFiles(home.resolve(out).resolve(name));
        List<Path> checkpoints = Archives.having(run.directory(), "state.json");
        JsonNode newest =
                json(Files.readString(checkpoints.get(checkpoints.size() - 1).resolve("state.json")));

        resume(home, out, name);

        assertThat(run.manifest().resumptions())
                .extracting(each -> (long) each.afterRound())
                .containsExactly(newest.get("rounds").asLong());
        assertThat(run.summary().rounds()).isGreaterThan(newest.get("rounds").asInt());
        Percentage near = name.equals("forecast") ? NEAR_A_FORECAST : NEAR;
        // The release did not fit a table's level. That may bring a gain of any size, so training is compared before
        // it.
        long delivered = Objects.requireNonNull(run.summary().delivered()).round();
        double trained = run.rows(RoundsTable.SCHEMA).stream()
                .filter(row -> row.whole(RoundsTable.ROUND) == delivered)
                .findFirst()
                .orElseThrow()
                .number(RoundsTable.VALIDATION_LOSS);
        boolean isLevelled = trained != Objects.requireNonNull(run.summary().validationLoss());
        assertThat(trained).isCloseTo(whole(home, name).validationLoss(), near);
        double released = Objects.requireNonNull(whole(home, name).testLoss());
        double tested = Objects.requireNonNull(run.summary().testLoss());
        assertThat(isLevelled ? Math.max(released, tested) : tested).isCloseTo(released, near);
        return run;
    }

    /** Today's rules would read other values from each of these tables. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "e4a4e34c, workbook, workbook.xlsx",
        "3dc2554d, shapes, shapes.json",
        "3dc2554d, times, times.parquet",
        "17e971a6, digits, digits",
        "17e971a6, collection, collection.json"
    })
    void aModelReadsNewRowsAsItsReleaseDid(String commit, String name, String table, @TempDir Path to)
            throws IOException {
        Path home = Path.of("target", "released-" + commit);
        Path scores = to.resolve("scores.json");
        InProcess scored = InProcess.run(
                "score",
                home.resolve("whole").resolve(name).toString(),
                "--data=" + home.resolve(table),
                "--keep=x",
                "--to=" + scores);

        assertThat(scored.exitCode()).as("%s", scored).isZero();
        assertThat(lines(scores)).isNotEmpty().containsExactlyInAnyOrderElementsOf(predictions(home, name));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("runs")
    void aModelKeepsItsTestRowsAndItsPredictions(Path home, String name) throws IOException {
        String run = home.resolve("whole").resolve(name).toString();
        assertThat(InProcess.run("score", run).out())
                .anyMatch(line -> line.matches(String.format(
                        Locale.ROOT, " +loss +%.4f", whole(home, name).testLoss())));

        boolean isImages = name.equals("resnet");
        List<String> expected = predictions(home, name);
        Path scores = home.resolve("scores").resolve(name + ".json");
        InProcess scored = InProcess.run(
                "score",
                run,
                "--data=" + home.resolve(isImages ? "images" : name.equals("structs") ? "structs.json" : "rows.csv"),
                "--keep=" + (isImages ? "label" : "x"),
                "--contributions=" + expected.get(0).contains("contribution"),
                "--to=" + scores);
        assertThat(scored.exitCode()).as("%s", scored).isZero();
        if (isImages) {
            assertThat(lines(scores))
                    .zipSatisfy(
                            expected,
                            (is, was) -> assertThat(
                                            json(is).at("/probability/0").asDouble())
                                    .isCloseTo(json(was).at("/probability/0").asDouble(), within(1e-4)));
        } else {
            assertThat(lines(scores)).isEqualTo(expected);
        }
    }

    /** The run prices has test rows of weight 0, which a new run leaves out. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"counts, 0", "prices, 19"})
    void aWarmStartInheritsTheTestRows(String name, int weightless) throws IOException {
        Path earlier = HOME.resolve("whole").resolve(name);
        Path warm = HOME.resolve("warm").resolve(name);
        InProcess trained = InProcess.run(
                "train",
                HOME.resolve(name + ".conf").toString(),
                "--set=start.from=\"" + earlier + "\"",
                "--set=rounds=2",
                "--out=" + warm.getParent(),
                "--run-id=" + name);

        assertThat(trained.exitCode()).as("%s", trained).isZero();
        List<String> inherited = testLabels(warm);
        assertThat(testLabels(earlier)).hasSize(inherited.size() + weightless).containsSubsequence(inherited);
    }

    @Test
    void aWarmStartWithoutTheEarlierTestFileIsWarnedOf(@TempDir Path directory) throws IOException {
        String conf = Files.writeString(
                        directory.resolve("ids.conf"),
                        Files.readString(FIRST_CASES.resolve("ids.conf")).replaceFirst("data.test-path.*", ""))
                .toString();
        String testFile = "--set=data.test-path=\"" + FIRST_CASES.resolve("test.csv") + "\"";
        String from = "--set=start.from=\"" + FIRST_CASES.resolve("whole/ids") + "\"";

        assertThat(InProcess.run("check", conf, from).toString()).contains("because it held out fewer rows");
        InProcess same = InProcess.run("check", conf, from, testFile);
        assertThat(same.exitCode()).as("%s", same).isZero();
        assertThat(same.toString()).doesNotContain("not inherited");
    }

    /** Returns the labels of a run's test rows in the order of their hashes, with the precision that every version has. */
    private static List<String> testLabels(Path run) throws IOException {
        Path scores = run.resolveSibling(run.getFileName() + "-test.json");
        InProcess scored = InProcess.run("score", run.toString(), "--to=" + scores);
        assertThat(scored.exitCode()).as("%s", scored).isZero();
        return lines(scores).stream()
                .map(line -> json(line).get("label"))
                .map(label -> label.isNumber() ? Float.toString(label.floatValue()) : label.asText())
                .toList();
    }

    private static List<String> predictions(Path home, String name) throws IOException {
        return Files.readAllLines(home.resolve("predictions").resolve(name + ".json"));
    }

    private static Summary whole(Path home, String name) {
        return new RunFiles(home.resolve("whole").resolve(name)).summary();
    }

    /** Returns the lines of all parts of Spark's output, in their order. */
    static List<String> lines(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path part : files.filter(file -> file.getFileName().toString().startsWith("part-"))
                    .sorted()
                    .toList()) {
                lines.addAll(Files.readAllLines(part));
            }
        }
        return lines;
    }

    static JsonNode json(String text) {
        try {
            return new ObjectMapper().readTree(text);
        } catch (IOException e) {
            throw new AssertionError(text, e);
        }
    }
}
