package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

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
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.run.Summary;

/**
 * Each archive runs-COMMIT.zip holds what that release wrote, without its HTML and Parquet files. Each configuration was run to its end in {@code whole},
 * was stopped by SIGTERM in {@code interrupted}, and scored its data into {@code predictions}. The table preset has the same bits on every
 * processor, and libtorch has them only up to rounding.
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

    static void unpack(String commit, Path home) throws IOException {
        FileUtils.deleteDirectory(home.toFile());
        try (ZipInputStream zip =
                new ZipInputStream(ReleasedRunsTest.class.getResourceAsStream("runs-" + commit + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = home.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    static Stream<Arguments> runs() {
        return Stream.of(
                        runs(HOME, "classes", "counts", "prices", "resnet"),
                        runs(SECOND_HOME, "automatic", "quantiles", "threshold"),
                        runs(THIRD_HOME, "ids", "forecast", "continued"),
                        runs(FOURTH_HOME, "ids", "forecast", "continued"),
                        runs(FIFTH_HOME, "ids", "forecast", "continued"),
                        runs(SIXTH_HOME, "ids", "forecast", "continued"))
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
        // A manifest names a folder of images by its absolute path.
        Path manifest = HOME.resolve("interrupted/resnet/manifest.json");
        String images = "file:" + HOME.resolve("images").toAbsolutePath();
        Files.writeString(manifest, Files.readString(manifest).replace("IMAGES", images));
    }

    @Test
    void aRunOfTheLatestReleaseResumesAndPredictsAsItDid() throws IOException {
        aCheckpointResumesToTheResultOfThatRelease(SIXTH_HOME, "structs");
        aModelKeepsItsTestRowsAndItsPredictions(SIXTH_HOME, "structs");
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
    void aCheckpointResumesToTheResultOfThatRelease(Path home, String name) {
        InProcess resumed = InProcess.run(
                "train",
                home.resolve(name + ".conf").toString(),
                "--out=" + home.resolve("interrupted"),
                "--run-id=" + name,
                "--resume");

        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        RunFiles run = new RunFiles(home.resolve("interrupted").resolve(name));
        assertThat(run.manifest().resumptions()).singleElement().matches(each -> each.afterRound() > 0);
        Summary expected = whole(home, name);
        if (name.equals("resnet")) {
            assertThat(run.summary().testLoss()).isCloseTo(expected.testLoss(), within(0.01));
        } else {
            assertThat(run.summary().quorumSha256()).isEqualTo(expected.quorumSha256());
            assertThat(run.summary().validationLoss()).isEqualTo(expected.validationLoss());
            assertThat(run.summary().testLoss()).isEqualTo(expected.testLoss());
        }
        if (List.of("quantiles", "forecast", "continued").contains(name)) {
            assertThat(home.resolve("interrupted/" + name + "/final/quorum.npy"))
                    .hasSameBinaryContentAs(home.resolve("whole/" + name + "/final/quorum.npy"));
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "target/released-2, automatic, 2",
        "target/released-2, quantiles, 2",
        "target/released-2, threshold, 2",
        "target/released-d4c0c626, ids, 3",
        "target/released-3dc2554d, ids, 4",
        "target/released-17e971a6, ids, 5",
        "target/released-9ab00f5a, structs, 6"
    })
    void aNewRunWithAnEarlierBehaviourHasTheResultOfThatRelease(Path home, String name, int behaviour) {
        Path out = home.resolve("again");
        InProcess trained = InProcess.run(
                "train",
                home.resolve(name + ".conf").toString(),
                "--set=behaviour=" + behaviour,
                "--out=" + out,
                "--run-id=" + name);

        assertThat(trained.exitCode()).as("%s", trained).isZero();
        assertThat(new RunFiles(out.resolve(name)).summary().quorumSha256())
                .isEqualTo(whole(home, name).quorumSha256());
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
        Path scores = home.resolve("scores").resolve(name + ".json");
        InProcess scored = InProcess.run(
                "score",
                run,
                "--data=" + home.resolve(isImages ? "images" : name.equals("structs") ? "structs.json" : "rows.csv"),
                "--keep=" + (isImages ? "label" : "x"),
                "--contributions=" + !List.of(HOME, SECOND_HOME).contains(home),
                "--to=" + scores);
        assertThat(scored.exitCode()).as("%s", scored).isZero();
        List<String> expected = Files.readAllLines(home.resolve("predictions").resolve(name + ".json"));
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
    void aWarmStartWithoutTheEarlierTestFileIsWarnedOf() {
        String out = HOME.resolve("given").toString();
        String conf = HOME.resolve("counts.conf").toString();
        String testFile = "--set=data.test-path=\"" + HOME.resolve("rows.csv") + "\"";
        String from = "--set=start.from=\"" + out + "/first\"";
        InProcess.run("train", conf, "--set=behaviour=1", testFile, "--set=rounds=2", "--out=" + out, "--run-id=first");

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
