package org.quorumsgd.report.nights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.ComparisonReport;
import org.quorumsgd.report.LocalDirectory;
import org.quorumsgd.report.MeanDifference;
import org.quorumsgd.report.Report;
import org.quorumsgd.run.BatchTable;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableWriter;

/** Nights as a machine brings them: errors, spreads and speeds scatter over seeds, speeds also from night to night. */
final class NightsTest {
    private static final LocalDate FIRST = LocalDate.of(2026, 11, 20);
    private static final List<String> GROUPS = List.of("gain=0", "gain=0.1", "gain=1", "gain=<10>");

    @TempDir
    private Path output;

    @Test
    void welchsTestGivesTheNumbersOfStudentsDensity() {
        // t = 3 / sqrt(2.5) with 5.8824 degrees of freedom; the density integrated numerically.
        MeanDifference test = MeanDifference.welch(new double[] {1, 2, 3, 4, 5}, new double[] {2, 4, 6, 8, 10});
        assertThat(test.value()).isEqualTo(3);
        assertThat(test.pValue()).isCloseTo(0.1075, within(5e-5));
        assertThat(test.halfWidth(0.95)).isCloseTo(3.8877, within(5e-5));
    }

    /**
     * Two families of tests, each with a rate of 0.01 for certain changes, and one with 0.05 for doubtful ones. Of 500 honest nights more
     * than 25 have a certain one with probability 2e-5 at a rate of 0.02, more than 55 any at 0.06 with 1e-5. The seed is fixed.
     */
    @Test
    void honestNightsRaiseAlarmsNoMoreOftenThanSaid() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        int certain = 0;
        int any = 0;
        for (int trial = 0; trial < 500; trial++) {
            Night before = inMemory(night(random, 0, 1, 1));
            Night tonight = inMemory(night(random, 3, 1, 1));
            List<Change> changes = NightComparison.of(List.of(before), tonight).changes();
            certain += changes.stream().anyMatch(Change::isCertain) ? 1 : 0;
            any += changes.isEmpty() ? 0 : 1;
        }
        assertThat(certain).isLessThanOrEqualTo(25);
        assertThat(any).isLessThanOrEqualTo(55);
    }

    /** Three standard errors of the difference in one of four settings, three seeds each: a doubtful change, but often named. */
    @Test
    void threeStandardErrorsAreNamedTwiceInFiveNights() throws IOException {
        SplittableRandom random = new SplittableRandom(11);
        double planted = 1 + 3 * 0.04 * Math.sqrt(2.0 / 3);
        int named = 0;
        for (int trial = 0; trial < 200; trial++) {
            Night before = inMemory(night(random, 0, 1, 1));
            Night tonight = inMemory(night(random, 3, planted, 1));
            named += NightComparison.of(List.of(before), tonight).changes().stream()
                            .anyMatch(change -> change.group().equals("gain=1") && change.isForTheWorse())
                    ? 1
                    : 0;
        }
        assertThat(named).isGreaterThan(70);
    }

    /** What Welch's test of two seeds alone did not show. */
    @Test
    void aHugeChangeOfTwoSeedsAndOneOfASingleSeedAreNamed() throws IOException {
        SplittableRandom random = new SplittableRandom(12);
        for (int seeds = 1; seeds <= 2; seeds++) {
            List<Result> before = new ArrayList<>(night(random, 0, 12, 1));
            List<Result> tonight = new ArrayList<>(night(random, 3, 1.5, 1));
            int last = seeds;
            before.removeIf(result -> result.seed >= last);
            tonight.removeIf(result -> result.seed >= 3 + last);
            Path place = output.resolve("of-" + seeds);
            write(place, FIRST, before);
            write(place, FIRST.plusDays(1), tonight);
            assertThat(Nights.read(new LocalDirectory(place), "grid", FIRST.plusDays(1))
                            .text())
                    .element(1)
                    .asString()
                    .startsWith(
                            seeds == 1
                                    ? "  improvement, perhaps: gain=1: test error"
                                    : "  improvement: gain=1: test error");
        }
    }

    @Test
    void aResultThatIsNoLongerFiniteIsARegression() throws IOException {
        write(FIRST, List.of(new Result("gain=1", 1, RunStatus.DONE, 0.1, 100, "a")));
        write(FIRST.plusDays(1), List.of(new Result("gain=1", 1, RunStatus.DONE, Double.POSITIVE_INFINITY, 100, "b")));
        assertThat(read(FIRST.plusDays(1)).text())
                .contains("  regression: gain=1,seed=1 ended without a finite result, but succeeded last night");
    }

    @Test
    void theBitsOfLastNightAreNoNews() throws IOException {
        List<Result> results = night(new SplittableRandom(13), 0, 1, 1);
        write(FIRST, results);
        write(FIRST.plusDays(1), results);
        assertThat(read(FIRST.plusDays(1)).text())
                .containsExactly("Nothing changed: every finished run is bit-identical to last night's");
    }

    @Test
    void nothingIsNamedOnHonestNightsWithOtherSeeds() throws IOException {
        SplittableRandom random = new SplittableRandom(2);
        write(FIRST, night(random, 0, 1, 1));
        write(FIRST.plusDays(1), night(random, 3, 1, 1.08));
        Nights nights = read(FIRST.plusDays(1));
        assertThat(nights.text())
                .singleElement()
                .asString()
                .matches("0 regressions and 0 improvements against 2026-11-20\\. Changes of test error below"
                        + " [\\d.]+ % \\(for the noisiest configuration, below [\\d.]+ %\\) cannot be detected with these seeds;"
                        + " 1 night in 100 raises a false alarm, and 1 in 20 reports a possible change");
        assertThat(nights.hasRegressions()).isFalse();
    }

    @Test
    void aPlantedErrorIsNamedWithItsSpreadAndNothingElse() throws IOException {
        SplittableRandom random = new SplittableRandom(3);
        write(FIRST, night(random, 0, 1, 1));
        write(FIRST.plusDays(1), night(random, 3, 4, 1));
        Nights nights = read(FIRST.plusDays(1));
        assertThat(nights.hasRegressions()).isTrue();
        assertThat(nights.text()).hasSize(3).last().asString().startsWith("  regression: gain=1: spread ");
        assertThat(nights.text().get(1))
                .matches(
                        "  regression: gain=1: test error 0\\.0\\d+ -> 0\\.[12]\\d+ \\(\\+.* %, expected by chance in 1 of .* nights; runs: 3 before, 3 tonight\\)");
    }

    @Test
    void plantedSlownessIsNamedAndNothingElse() throws IOException {
        SplittableRandom random = new SplittableRandom(4);
        write(FIRST, night(random, 0, 1, 1));
        write(FIRST.plusDays(1), night(random, 3, 1, 0.6));
        assertThat(read(FIRST.plusDays(1)).text())
                .hasSize(2)
                .element(1)
                .asString()
                .matches("  regression: examples/s of all runs \\(-[34]\\d % .*runs: 12 before, 12 tonight\\)");
    }

    @Test
    void anImprovementIsNotARegression() throws IOException {
        SplittableRandom random = new SplittableRandom(5);
        write(FIRST, night(random, 0, 1, 1));
        write(FIRST.plusDays(1), night(random, 3, 1, 1.9));
        Nights nights = read(FIRST.plusDays(1));
        assertThat(nights.text().get(1)).startsWith("  improvement: examples/s");
        assertThat(nights.hasRegressions()).isFalse();
    }

    @Test
    void aRunThatLostAgainstTheOthersOfItsNightIsNoRegression() throws IOException {
        List<Result> before = night(new SplittableRandom(9), 0, 1, 1);
        write(FIRST, before);
        List<Result> tonight = new ArrayList<>(before);
        tonight.set(0, before.get(0).with(RunStatus.STOPPED));
        write(FIRST.plusDays(1), tonight);
        assertThat(read(FIRST.plusDays(1)).hasRegressions()).isFalse();
        assertThat(read(FIRST.plusDays(1)).text()).hasSize(1);
    }

    @Test
    void aRunThatNoLongerEndsAndBitsThatChangedAreNamed() throws IOException {
        SplittableRandom random = new SplittableRandom(6);
        List<Result> before = night(random, 0, 1, 1);
        write(FIRST, before);
        List<Result> tonight = new ArrayList<>(before);
        tonight.set(0, before.get(0).with(RunStatus.DIVERGED));
        tonight.set(5, before.get(5).with("0".repeat(64)));
        write(FIRST.plusDays(1), tonight);
        Nights nights = read(FIRST.plusDays(1));
        assertThat(nights.hasRegressions()).isTrue();
        assertThat(nights.text())
                .contains(
                        "  regression: gain=0,seed=0 diverged, but succeeded last night",
                        "  not bit-identical to last night, with the same configuration and seed: gain=0.1,seed=2; no recorded"
                                + " setting has changed");
    }

    @Test
    void aSettingThatNoLongerEndsIsNamedThoughItsSeedsAreOthers() throws IOException {
        write(FIRST, night(new SplittableRandom(8), 0, 1, 1));
        write(
                FIRST.plusDays(1),
                night(new SplittableRandom(9), 3, 1, 1).stream()
                        .map(result -> result.group.equals("gain=1") ? result.with(RunStatus.DIVERGED) : result)
                        .toList());
        assertThat(read(FIRST.plusDays(1)).text())
                .contains("  regression: gain=1 (all 3 seeds) diverged, but succeeded last night");
    }

    @Test
    void earlierNightsOfTheSameBatchCountAndLaterOnesAndOtherBatchesDoNot() throws IOException {
        SplittableRandom random = new SplittableRandom(7);
        for (int day = 0; day < 4; day++) {
            write(FIRST.plusDays(day), night(random, 3 * day, 1, 1));
        }
        Files.createDirectories(output.resolve("grid-wide-2026-11-20"));
        Files.copy(output.resolve("grid-2026-11-20/batch.csv"), output.resolve("grid-wide-2026-11-20/batch.csv"));
        assertThat(read(FIRST.plusDays(2)).text().get(0)).contains("against 2 nights since 2026-11-20");
        assertThat(read(FIRST).text())
                .containsExactly("The first night of grid; the next one will be compared with it");
    }

    @Test
    void thePageOfANightHasTheNightsBeforeIt() throws IOException {
        SplittableRandom random = new SplittableRandom(8);
        write(FIRST, night(random, 0, 1, 1));
        write(FIRST.plusDays(1), night(random, 3, 4, 1));
        LocalDirectory tonight = new LocalDirectory(output.resolve("grid-" + FIRST.plusDays(1)));
        Report report = Nights.report(List.of(tonight));
        assertThat(report.html(tonight))
                .contains("grid, night of 21 Nov 2026", "regression: gain=1: test error", "gain=\\u003c10>")
                .doesNotContain("gain=<10>");
        assertThat(((ComparisonReport) report).comparison().verdict().lines())
                .last()
                .asString()
                .startsWith("Next: ");
    }

    @Test
    void aWithdrawnNightSaysSoAndIsNoYardstickForLaterOnes() throws IOException {
        SplittableRandom random = new SplittableRandom(2);
        write(FIRST, night(random, 0, 1, 1));
        write(FIRST.plusDays(1), night(random, 3, 0.1, 1));
        write(FIRST.plusDays(2), night(random, 6, 1, 1));
        assertThat(read(FIRST.plusDays(2)).text().get(0)).contains("against 2 nights");

        Path table = output.resolve("grid-" + FIRST.plusDays(1) + "/batch.csv");
        Files.writeString(table, Files.readString(table).replace(",done,", ",withdrawn,"));

        assertThat(read(FIRST.plusDays(1)).text())
                .containsExactly("This night was withdrawn, so later nights are not compared with it");
        assertThat(read(FIRST.plusDays(2)).text().get(0))
                .startsWith("0 regressions and 0 improvements against " + FIRST);
    }

    private record Result(String group, int seed, RunStatus status, double error, double speed, String sha256) {
        Result with(RunStatus other) {
            return new Result(group, seed, other, error, speed, sha256);
        }

        Result with(String other) {
            return new Result(group, seed, status, error, speed, other);
        }
    }

    /** Three seeds a group; the third group's errors and all speeds are multiplied. */
    private static List<Result> night(SplittableRandom random, int firstSeed, double error, double speed) {
        List<Result> results = new ArrayList<>();
        for (String group : GROUPS) {
            for (int seed = firstSeed; seed < firstSeed + 3; seed++) {
                results.add(new Result(
                        group,
                        seed,
                        RunStatus.DONE,
                        (0.05 + 0.002 * normal(random)) * (group.equals("gain=1") ? error : 1),
                        (2000 + 60 * normal(random)) * speed,
                        Long.toHexString(random.nextLong())));
            }
        }
        return results;
    }

    /** Sum of twelve uniform numbers. */
    private static double normal(SplittableRandom random) {
        double sum = -6;
        for (int i = 0; i < 12; i++) {
            sum += random.nextDouble();
        }
        return sum;
    }

    private Night inMemory(List<Result> results) {
        List<BatchRun> runs = results.stream()
                .map(result -> new BatchRun(
                        label(result),
                        label(result),
                        result.group,
                        "done",
                        null,
                        Map.of(
                                "test_error",
                                result.error,
                                "spread",
                                result.error * result.error,
                                "images_per_second",
                                result.speed),
                        result.sha256))
                .toList();
        return new Night(FIRST, new LocalDirectory(output), runs);
    }

    private void write(LocalDate date, List<Result> results) throws IOException {
        write(output, date, results);
    }

    private static void write(Path place, LocalDate date, List<Result> results) throws IOException {
        Path directory = Files.createDirectories(place.resolve("grid-" + date));
        BatchTable table = new BatchTable(List.of("gain", "seed"));
        try (OutputStream out = Files.newOutputStream(directory.resolve("batch.csv"));
                TableWriter writer = new TableWriter(out, table.schema())) {
            for (Result result : results) {
                Map<String, String> values = Map.of("gain", result.group, "seed", Integer.toString(result.seed));
                String status = result.status.name().toLowerCase(Locale.ROOT);
                writer.append(table.row(
                        label(result), label(result), result.group, Map.copyOf(values), status, summary(result), null));
            }
        }
    }

    private static String label(Result result) {
        return result.group + ",seed=" + result.seed;
    }

    private static Summary summary(Result result) {
        return new Summary(
                result.status,
                "QSGD",
                2,
                10,
                10,
                1.0,
                null,
                null,
                null,
                null,
                result.error,
                result.error * result.error,
                result.speed,
                0.1,
                0.05,
                1,
                result.sha256,
                null,
                null,
                null,
                null,
                null,
                Map.of());
    }

    private Nights read(LocalDate tonight) throws IOException {
        return Nights.read(new LocalDirectory(output), "grid", tonight);
    }
}
