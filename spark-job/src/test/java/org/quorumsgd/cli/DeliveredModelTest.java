package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorumsgd.cli.SpoiltSales.DAYS;
import static org.quorumsgd.cli.SpoiltSales.ROWS_PER_DAY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.predict.TableModel;

/** The model that gets the name {@code last-good} is judged by its predictions. */
@Tag("slow")
final class DeliveredModelTest {
    private static final String NIGHTLY = "--set=start.from=last-night";

    @TempDir
    private Path directory;

    /** The long tests have the default one. */
    private String network = "";

    private InProcess run(String command, SpoiltSales table, String settings, String... more) throws IOException {
        table.write(directory.resolve("rows.csv"));
        Path file = Files.writeString(
                directory.resolve("n.conf"),
                "name = n, agents = 2, effort = fast, model.preset = table, " + network + table.settings() + ", "
                        + settings);
        return InProcess.run(Stream.concat(
                        Stream.of(
                                command,
                                file.toString(),
                                "--out=" + directory,
                                "--set=data.path=" + directory.resolve("rows.csv")),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private InProcess night(int date, SpoiltSales table, String settings, String... more) throws IOException {
        return run(
                "batch",
                table,
                "batch.runs = [{ label = model }], " + settings,
                Stream.concat(Stream.of(NIGHTLY, "--date=2026-03-0" + date), Stream.of(more))
                        .toArray(String[]::new));
    }

    private TableModel lastGood() throws IOException {
        return TableModel.load(directory.resolve("n-last-good/model"));
    }

    /** Delivers a first night, and returns the table of the second. */
    private SpoiltSales afterAGoodNight(boolean counts) throws IOException {
        InProcess first = night(1, SpoiltSales.of(counts, DAYS, 1), "");
        assertThat(first.exitCode()).as("%s", first).isZero();
        return SpoiltSales.of(counts, DAYS + 1, 1);
    }

    private static SpoiltSales withPlaceholder(SpoiltSales table) {
        return table.with("label", row -> row == 1150, label -> 999_999);
    }

    @Test
    void aFinalModelThatOnePlaceholderHasRuinedIsNotDelivered() throws IOException {
        network = "model.hidden = [32], ";
        SpoiltSales table = afterAGoodNight(true);
        double before = table.laterLoss(lastGood());
        InProcess spoilt = night(2, withPlaceholder(table), "");
        assertThat(spoilt.exitCode()).as("%s", spoilt).isEqualTo(1);
        assertThat(spoilt.toString()).contains("Not delivered", "such as 999999", "with the final model");
        assertThat(table.laterLoss(lastGood())).isEqualTo(before).isLessThan(1.5);

        // Another seed renames the runs.
        InProcess renamed =
                night(2, table.with("label", row -> true, label -> label + "00"), "batch.grid.seed = [1, 2]");
        assertThat(renamed.exitCode()).as("%s", renamed).isEqualTo(1);
        assertThat(renamed.toString())
                .contains("the mean size of label went from", "n-last-good/model is no longer updated");
        assertThat(directory.resolve("n-last-good").toFile().list()).containsExactly("model");
    }

    @Test
    @Tag("long")
    void aRefusedFinalModelIsTrainedAgainOrAccepted() throws IOException {
        SpoiltSales table = afterAGoodNight(true);
        assertThat(night(2, withPlaceholder(table), "").exitCode()).isEqualTo(1);
        assertThat(InProcess.run(
                                "score",
                                directory.resolve("n-2026-03-02/model").toString(),
                                "--data=" + directory.resolve("rows.csv"))
                        .toString())
                .contains("was refused");
        assertThat(night(2, table, "").exitCode()).isZero();
        assertThat(table.laterLoss(lastGood())).isLessThan(1.5);
        assertThat(night(3, withPlaceholder(table), "", "--accept-change").toString())
                .contains("Accepted by --accept-change", "with the final model");
        assertThat(table.laterLoss(lastGood())).isGreaterThan(3);
    }

    @Test
    @Tag("long")
    void aBaselineThatJoinsTheBatchIsNotJudgedByTheOtherModel() throws IOException {
        SpoiltSales table = afterAGoodNight(true);
        InProcess both = night(2, table, "batch.runs += { label = baseline, data.features = [shop] }");
        assertThat(both.exitCode()).as("%s", both).isZero();
        assertThat(both.toString()).contains("The run baseline is new, and the gate has no earlier model");

        // As if the night had been killed before the check of its final model.
        Path run = directory.resolve("n-2026-03-02/model");
        Files.delete(run.resolve("final/delivered"));
        assertThat(InProcess.run("score", run.toString(), "--data=" + directory.resolve("rows.csv"))
                        .toString())
                .contains("the gate has not checked this model");
    }

    @Test
    @Tag("long")
    void changedWeightsAreNamed() throws IOException {
        SpoiltSales table = afterAGoodNight(false);
        String cause = "as it does if the weights in weight have changed";
        InProcess byTwenty = night(2, table.with("weight", row -> true, weight -> weight.equals(1) ? 4 : 1), "");
        assertThat(byTwenty.exitCode()).as("%s", byTwenty).isEqualTo(1);
        assertThat(byTwenty.toString()).contains(cause);
        assertThat(night(2, table.with("weight", row -> true, weight -> 1), "").toString())
                .contains(cause);
    }

    @Test
    @Tag("long")
    void soAreThoseThatOnlyTheFinalModelLearns() throws IOException {
        SpoiltSales table = afterAGoodNight(false);
        InProcess done = night(
                2,
                table.with("weight", row -> row >= (DAYS - 5) * ROWS_PER_DAY, weight -> weight.equals(1) ? 20 : 1),
                "");
        assertThat(done.toString()).contains("After the final training: for the same rows", "the weights in weight");
    }

    @Test
    @Tag("long")
    void aRunOutsideABatchWarnsOfItsRuinedFinalModel() throws IOException {
        SpoiltSales table = SpoiltSales.of(true, DAYS + 1, 1);
        assertThat(run("train", table, "", "--run-id=clean").toString()).doesNotContain("final training has made");
        assertThat(run("train", withPlaceholder(table), "", "--run-id=spoilt").exitCode())
                .isZero();
        assertThat(directory.resolve("spoilt/warnings.txt"))
                .content()
                .contains("The final training has made the model worse", "such as 999999");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void noRandomAccidentDeliversAWorseModelSilently(boolean counts) throws IOException {
        SpoiltSales table = afterAGoodNight(counts);
        double before = table.laterLoss(lastGood());
        assertThat(secondNight(table, table, before, "none")).endsWith("delivered silently");

        Random random = new Random(counts ? 1 : 2);
        List<String> outcomes = new ArrayList<>();
        for (int night = 0; night < 15; night++) {
            // The label and the weights do most harm.
            String column = List.of("day", "shop", "price", "visits", "label", "label", "label", "weight", "weight")
                    .get(random.nextInt(9));
            int row = (DAYS + 1) * ROWS_PER_DAY - 1 - random.nextInt(random.nextBoolean() ? 100 : 1200);
            int extent = random.nextInt(3);
            IntPredicate where = List.<IntPredicate>of(
                            at -> at == row, at -> at / ROWS_PER_DAY == row / ROWS_PER_DAY, at -> true)
                    .get(extent);
            boolean isNumber = !List.of("day", "shop").contains(column);
            int constant = List.of(0, 1, 999, 999_999).get(random.nextInt(4));
            int factor = List.of(2, 10, 100).get(random.nextInt(3));
            int kind = random.nextInt(4);
            SpoiltSales spoilt = switch (kind) {
                case 0 -> table.with(column, where, value -> column.equals("day") ? "1970-01-01" : constant);
                case 1 ->
                    isNumber
                            ? table.with(column, where, value -> Math.round(((Number) value).doubleValue() * factor))
                            : table.shuffled(column, where, random);
                case 2 -> table.shuffled(column, where, random);
                default -> table.with(column, where, value -> "");
            };
            String accident = column + " in "
                    + List.of("row " + row, "day " + row / ROWS_PER_DAY, "all rows")
                            .get(extent) + ", "
                    + List.of("set to " + constant, isNumber ? "times " + factor : "shuffled", "shuffled", "null")
                            .get(kind);
            outcomes.add(secondNight(table, spoilt, before, accident));
        }
        outcomes.forEach(System.out::println);
        assertThat(outcomes).noneMatch(outcome -> outcome.endsWith("worse and delivered silently"));
        assertThat(outcomes).anyMatch(outcome -> outcome.endsWith("refused"));
    }

    /** Runs a second night, describes what became of it, and takes it back. */
    private String secondNight(SpoiltSales clean, SpoiltSales spoilt, double before, String accident)
            throws IOException {
        Path night = directory.resolve("n-2026-03-02");
        InProcess done = night(2, spoilt, "");
        double ratio = clean.laterLoss(lastGood()) / before;
        Path warnings = night.resolve("model/warnings.txt");
        String outcome = done.exitCode() != 0
                ? "refused"
                : Files.exists(warnings) && Files.size(warnings) > 0
                        ? "delivered with a warning"
                        : "delivered silently";
        if (done.exitCode() == 0) {
            assertThat(InProcess.run("withdraw", night.toString()).exitCode()).isZero();
        } else {
            assertThat(ratio).as("%s", done).isEqualTo(1);
        }
        FileUtils.deleteDirectory(night.toFile());
        return String.format(
                Locale.ROOT, "%s: loss x %.2f, %s%s", accident, ratio, ratio <= 1.5 ? "" : "worse and ", outcome);
    }
}
