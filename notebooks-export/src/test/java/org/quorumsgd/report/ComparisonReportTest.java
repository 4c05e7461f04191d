package org.quorumsgd.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.quorumsgd.report.Pages.data;
import static org.quorumsgd.report.Pages.html;
import static org.quorumsgd.report.Pages.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.apache.commons.math3.stat.StatUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.RunStatus;

/** The report of several runs. */
class ComparisonReportTest {
    @TempDir
    private Path directory;

    @Test
    void runsOnAClockAreComparedWithTheirStalenessAndTime() throws IOException {
        Path clock = MadeUpRun.of("downpour", 1, 0.1).on(ClockName.VIRTUAL).write(directory.resolve("batch/downpour"));
        Files.write(
                clock.resolve("summary.json"), MadeUpRun.summaryOf("downpour").toJson());
        MadeUpRun.of("qsgd", 1, 0.2).write(directory.resolve("batch/qsgd"));

        JsonNode groups = data(html(directory.resolve("batch"))).at("/groups");

        assertThat(groups.at("/0/name").asText()).contains("downpour");
        assertThat(groups.at("/0/results/mean_staleness/mean").asDouble()).isEqualTo(0.5);
        assertThat(groups.at("/0/results/virtual_time/mean").asDouble()).isEqualTo(60);
        assertThat(groups.at("/0/axes/virtual_time/0").asDouble())
                .as("of the first round")
                .isEqualTo(1.5);
        assertThat(groups.at("/1/results").has("mean_staleness")).isFalse();
        assertThat(groups.at("/1/axes").has("virtual_time")).isFalse();
    }

    @Test
    void runsThatDifferInTheirSeedOnlyAreOneGroupAndTheBestGroupIsFirst() throws IOException {
        Path batch = batch();

        JsonNode data = data(html(batch));

        assertThat(data.at("/groups").findValuesAsText("name")).containsExactly("easgd", "qsgd");
        JsonNode best = data.at("/groups/0/results/test_error");
        assertThat(best.at("/n").asInt()).isEqualTo(3);
        assertThat(best.at("/mean").asDouble()).isCloseTo(0.2, within(1e-6));
        assertThat(best.at("/deviation").asDouble()).isCloseTo(0.1, within(1e-6));
        assertThat(best.at("/lowest").asDouble()).isCloseTo(0.1, within(1e-6));
        assertThat(best.at("/highest").asDouble()).isCloseTo(0.3, within(1e-6));
        JsonNode curve = data.at("/groups/0/curves/train_loss");
        assertThat(curve.at("/mean/0").asDouble()).isCloseTo(1.02, within(1e-6));
        assertThat(curve.at("/low/0").asDouble()).isCloseTo(1.01, within(1e-6));
        assertThat(curve.at("/high/0").asDouble()).isCloseTo(1.03, within(1e-6));
        assertThat(data.at("/runs/0/configuration").asText())
                .isEqualTo("algorithm = easgd\noutput.dir = \"somewhere/1\"\nseed = 1");
        assertThat(data.at("/common").asText()).contains("coupling.gain = 1.0").doesNotContain("seed");
    }

    /** Of one difference of three seeds the interval is Student's: 4.3027 x 0.05 / sqrt(3). */
    @Test
    void theVerdictIsOfDifferencesSeedBySeed() throws IOException {
        JsonNode data = data(html(batch()));

        assertThat(data.at("/verdict").toString())
                .isEqualTo(
                        "[\"easgd is best: validation loss 0.510, the mean of 3 seeds.\","
                                + "\"easgd has a test error of 0.200.\","
                                + "\"All other configurations have a significantly worse validation loss (false alarm rate 1 in 20).\"]");
        assertThat(data.at("/rankings/0/differences/0/1/0").asDouble()).isCloseTo(0.3, within(1e-9));
        assertThat(data.at("/rankings/0/differences/0/1/1").asDouble()).isCloseTo(0.124, within(1e-9));
        assertThat(data.at("/ended").asText()).isEqualTo("6 done, 0 diverged, 0 failed");
        assertThat(data.at("/times").asText()).isEqualTo("finished 04:05 UTC, took 4 s");
    }

    @Test
    void theValidationLossChoosesTheWinnerWhoseTestErrorIsReported() throws IOException {
        Path batch = directory.resolve("lucky");
        MadeUpRun.of("a", 1, 0.1).named("overfitted").write(batch.resolve("a"));
        MadeUpRun.of("b", 1, 0.2).write(batch.resolve("b"));

        assertThat(data(html(batch)).at("/verdict").toString())
                .containsPattern("b is best: validation loss 0.510.*b has a test error of 0.200");
    }

    @Test
    void exactTiesShareARankAndOneSeedSaysNothingOfChance() throws IOException {
        Path batch = directory.resolve("tied");
        for (String algorithm : List.of("a", "b", "c")) {
            MadeUpRun.of(algorithm, 1, algorithm.equals("c") ? 0.3 : 0.1).write(batch.resolve(algorithm));
        }
        JsonNode data = data(html(batch));
        assertThat(data.at("/groups").findValuesAsText("rank")).containsExactly("1", "1", "3");
        assertThat(data.at("/verdict/0").asText())
                .isEqualTo("a and b are equally good: validation loss 0.410, one seed.");
        assertThat(data.at("/verdict/2").asText())
                .isEqualTo(
                        "With fewer than two common seeds, differences in validation loss cannot be tested for significance.");
        assertThat(data.at("/next").asText()).isEqualTo("2 more seeds would allow a significance test");
    }

    /**
     * A family of false alarms in 1 of 20 batches: of 1,000 batches of four settings and three seeds, whose scatter differs by factors,
     * more than 90 with probability 1e-7. The seed is fixed.
     */
    @Test
    void settingsThatAreNotDifferentAreCalledSoAsOftenAsSaid() {
        SplittableRandom random = new SplittableRandom(5);
        int alarms = 0;
        for (int trial = 0; trial < 1_000; trial++) {
            List<Variance> variances = new ArrayList<>();
            List<Double> means = new ArrayList<>();
            for (int setting = 0; setting < 4; setting++) {
                double scatter = Math.exp(0.7 * random.nextGaussian());
                double[] differences = {
                    scatter * random.nextGaussian(), scatter * random.nextGaussian(), scatter * random.nextGaussian()
                };
                variances.add(new Variance(StatUtils.variance(differences), 2));
                means.add(StatUtils.mean(differences));
            }
            List<Variance> moderated = Variance.moderated(variances);
            boolean alarm = false;
            for (int setting = 0; setting < 4; setting++) {
                Variance variance = moderated.get(setting);
                double error = Math.sqrt(variance.value() / 3);
                alarm |= new MeanDifference(means.get(setting), error, variance.degrees()).pValue() < 0.05 / 4;
            }
            alarms += alarm ? 1 : 0;
        }
        assertThat(alarms).isBetween(10, 90);
    }

    @Test
    void aDivergedRunIsNamedAndCountsInNoMean() throws IOException {
        Path batch = batch();
        MadeUpRun.of("easgd", 4, 0.9).with(RunStatus.DIVERGED).write(batch.resolve("easgd-4"));
        MadeUpRun.of("none", 1, 0.01).with(RunStatus.DIVERGED).write(batch.resolve("none-1"));

        JsonNode data = data(html(batch));

        assertThat(data.at("/groups").findValuesAsText("name")).containsExactly("qsgd", "easgd", "none");
        assertThat(data.at("/groups/1/states").toString()).isEqualTo("{\"done\":3,\"diverged\":1}");
        assertThat(data.at("/groups/1/results/test_error/n").asInt()).isEqualTo(3);
        assertThat(data.at("/groups/2/results").isEmpty()).isTrue();
        assertThat(data.at("/groups/2/curves/train_loss/mean")).hasSize(40);
    }

    @Test
    void runsThatEndedEarlyForOneReasonAreOneLine() throws IOException {
        Path batch = batch();
        for (int seed : List.of(4, 5, 6)) {
            Path run = MadeUpRun.of("easgd", seed, 0.9).with(RunStatus.DIVERGED).write(batch.resolve("easgd-" + seed));
            String manifest = Files.readString(run.resolve("manifest.json"));
            Files.writeString(
                    run.resolve("manifest.json"), manifest.replace("round 7, agent 1", "round 1" + seed + ", agent 1"));
        }
        Files.writeString(batch.resolve("easgd-5/report.html"), "");
        MadeUpRun.of("qsgd", 4, 0.9).with(RunStatus.FAILED).write(batch.resolve("qsgd-4"));

        assertThat(data(html(batch)).at("/early")).hasSize(2).last().satisfies(diverged -> {
            assertThat(diverged.get("reason").asText()).isEqualTo("round 14 to 16, agent 1: loss NaN");
            assertThat(diverged.get("runs").toString())
                    .isEqualTo("[[\"easgd-4\",null],[\"easgd-5\",\"easgd-5/report.html\"],[\"easgd-6\",null]]");
        });
    }

    /** Below the report of a run its own name would say nothing: all of a batch may have one. */
    @Test
    void aRunOfABatchIsCalledByItsLabel() throws IOException {
        Path batch = batch();
        assertThat(data(html(batch.resolve("qsgd-1"))).at("/name").asText()).isEqualTo("made-up");
        Files.writeString(batch.resolve("batch.json"), "{\"resume\": \"bin/quorum batch\"}");
        assertThat(data(html(batch.resolve("qsgd-1"))).at("/name").asText()).isEqualTo("qsgd-1");
    }

    @Test
    void runsOfABatchLinkToTheirReportsWhereTheseAreThere() throws IOException {
        Path batch = batch();
        Files.writeString(batch.resolve("easgd-1/report.html"), "");

        JsonNode runs = data(html(batch)).at("/runs");

        assertThat(runs.findValuesAsText("page")).containsExactly("easgd-1/report.html");
    }

    @Test
    void linksLeadToDirectoriesOfAnyName() throws IOException {
        Path batch = directory.resolve("odd");
        for (String name : List.of("run #3", "javascript:alert(1)", "50% ?", "é")) {
            MadeUpRun.of("qsgd", 1, 0.1).write(batch.resolve(name));
            Files.writeString(batch.resolve(name).resolve("report.html"), "");
        }

        List<String> pages = data(html(batch)).at("/runs").findValuesAsText("page");

        URI place = batch.resolve("report.html").toUri();
        assertThat(pages)
                .hasSize(4)
                .allSatisfy(page -> assertThat(Path.of(place.resolve(page))).exists())
                .doesNotHaveDuplicates();
    }

    @Test
    void directoriesOfOneNameAreToldApartByTheirPaths() throws IOException {
        Path one = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("a/run"));
        Path other = MadeUpRun.of("qsgd", 2, 0.1).write(directory.resolve("b/run"));

        JsonNode data = data(html(one, other, one));

        assertThat(data.at("/runs").findValuesAsText("id")).containsExactly(one.toString(), other.toString());
        assertThat(data.at("/title").asText()).isEqualTo("2 runs");
    }

    @Test
    void problemsOfAllDirectoriesAreOneLineEach() throws IOException {
        Path good = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("good"));
        Path torn = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("torn"));
        Files.writeString(torn.resolve("rounds.csv"), "round,spread\n1,x\n");
        Files.writeString(torn.resolve("summary.json"), "[]");
        Path half = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("half"));
        Files.writeString(
                half.resolve("manifest.json"),
                Files.readString(half.resolve("manifest.json")).substring(0, 200));
        Path without = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("without"));
        Files.delete(without.resolve("rounds.csv"));
        Path foreign = Files.createDirectories(directory.resolve("foreign"));
        Files.writeString(foreign.resolve("notes.txt"), "no run");
        Path file = Files.writeString(directory.resolve("file"), "no directory");
        Path missing = directory.resolve("missing");

        assertThatThrownBy(() -> html(good, torn, half, without, foreign, file, missing))
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        e -> assertThat(e.problems())
                                .hasSize(7)
                                .contains(
                                        "Invalid run directory: " + foreign
                                                + " (expected a directory that a run or a batch has written)",
                                        "Invalid run directory: " + file
                                                + " (expected a directory that a run or a batch has written)",
                                        "Invalid run directory: " + missing
                                                + " (expected a directory that a run or a batch has written)",
                                        "Invalid " + torn.resolve("rounds.csv")
                                                + " line 2: spread x (expected a number)",
                                        "Invalid run directory: " + without
                                                + " (expected a directory that contains rounds.csv)")
                                .anyMatch(line -> line.startsWith("Invalid " + torn.resolve("summary.json")))
                                .anyMatch(line -> line.startsWith("Invalid " + half.resolve("manifest.json"))));
    }

    @Test
    void everyChartIsAFigureToo() throws IOException {
        Path batch = batch();
        List<Figure> ofRun = report(batch.resolve("qsgd-1")).figures();
        List<Figure> ofBatch = report(batch).figures();

        assertThat(ofRun.stream().map(Figure::name))
                .containsExactly(
                        "loss", "error", "spread", "learning-rate", "coupling-gain", "time", "throughput", "agents");
        assertThat(ofBatch.stream().map(Figure::name)).containsExactly("train-loss", "spread", "images-per-second");
        for (Figure figure : Stream.concat(ofRun.stream(), ofBatch.stream()).toList()) {
            ByteArrayOutputStream png = new ByteArrayOutputStream();
            figure.writePng(png);
            assertThat(ImageIO.read(new ByteArrayInputStream(png.toByteArray())).getWidth())
                    .isEqualTo(2 * figure.drawing().width());
            ByteArrayOutputStream svg = new ByteArrayOutputStream();
            figure.writeSvg(svg);
            assertThat(svg.toString(StandardCharsets.UTF_8)).contains("<svg ", "</svg>");
        }
    }

    /** Means 0.2 and 0.5 of the test errors. */
    private Path batch() throws IOException {
        Path batch = directory.resolve("batch");
        for (int seed = 1; seed <= 3; seed++) {
            MadeUpRun.of("easgd", seed, seed / 10.0).write(batch.resolve("easgd-" + seed));
            MadeUpRun.of("qsgd", seed, 0.4 + seed / 20.0).write(batch.resolve("qsgd-" + seed));
        }
        Files.createDirectories(batch.resolve(".lineage"));
        Files.createDirectories(batch.resolve("no-run"));
        return batch;
    }
}
