package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.predict.TableModel;

/** A spoilt night fails, and one name stays on the last good model. */
final class NightlyGateTest {
    private static final String SALES = "model.loss = poisson, data.time-column = day, selection.refit = true";
    private static final IntFunction<Object> SOLD = i -> Math.round(10 + 6 * Math.sin(i) + 2 * Math.sin(7.0 * i * i));
    private static final IntFunction<Object> CHURNS = i -> Math.sin(i) + Math.sin(7.0 * i * i) / 2 > 0;

    @TempDir
    private Path directory;

    private void export(int rows, IntFunction<Object> label) throws IOException {
        export(rows, Math::sin, label);
    }

    private void export(int rows, IntFunction<Object> x, IntFunction<Object> label) throws IOException {
        Files.write(
                directory.resolve("rows.csv"),
                Stream.concat(
                                Stream.of("day,x,label"),
                                IntStream.range(0, rows)
                                        .mapToObj(i -> i / 20 + "," + x.apply(i) + "," + label.apply(i)))
                        .toList());
    }

    private String night(int date, int exitCode, String settings, String... more) throws IOException {
        Path file = Files.writeString(
                directory.resolve("n.conf"),
                "name = n, agents = 2, model { preset = table, hidden = [16] }, start.from = last-night, batch.runs = [{ label = model }], "
                        + settings);
        Stream<String> command = Stream.of(
                "batch",
                file.toString(),
                "--date=2026-03-0" + date,
                "--out=" + directory,
                "--set=data.path=" + directory.resolve("rows.csv"),
                "--notify=cat >" + directory.resolve("sent.json"));
        InProcess night = InProcess.run(Stream.concat(command, Stream.of(more)).toArray(String[]::new));
        assertThat(night.exitCode()).as("%s", night).isEqualTo(exitCode);
        return night.toString();
    }

    private Path run(int date) {
        return directory.resolve("n-2026-03-0" + date + "/model");
    }

    private Path name() {
        return directory.resolve("n-last-good/model");
    }

    private void assertLastGood(int date) throws IOException {
        Map<String, Object> row = Map.of("day", 50, "x", 0.1);
        assertThat(TableModel.load(name()).predict(row))
                .isEqualTo(TableModel.load(run(date)).predict(row));
    }

    private InProcess score(Path model) {
        return InProcess.run("score", model.toString(), "--data=" + directory.resolve("rows.csv"));
    }

    @Test
    void labelsOfZeroAreRefusedUntilTheExportIsCorrected() throws IOException {
        export(1000, SOLD);
        night(1, 0, SALES);
        export(1020, i -> i == 0 ? "" : 0);
        String[] said = {
            "the label label is the same in all rows", "changed most: label (mean 10.0", "1 rows without label"
        };
        assertThat(night(2, 1, SALES)).contains(said);
        for (Path outlet :
                List.of(directory.resolve("sent.json"), directory.resolve("n.html"), run(2).resolve("report.html"))) {
            assertThat(outlet).content().contains(said);
        }
        assertThat(run(2).resolve("final")).doesNotExist();
        assertThatThrownBy(() -> TableModel.load(run(2))).hasMessageContaining("was refused");
        assertThat(score(run(2)).err()).singleElement().asString().contains("was refused");
        assertLastGood(1);

        export(1020, SOLD);
        night(2, 0, SALES);
        assertLastGood(2);
        InProcess.run("clean", "--older-than=2026-04-01", "--delete", "--out=" + directory);
        assertThat(run(1)).doesNotExist();
        assertThat(score(name()).toString()).contains(run(2) + "/final", "1,020 rows scored");
    }

    @Test
    @Tag("long")
    void aResumedFinalTrainingDoesNotLearnFromAnExportThatWasSpoiltMeanwhile() throws IOException {
        export(1000, SOLD);
        night(1, 0, SALES);
        FileUtils.deleteDirectory(run(1).resolve("final").toFile());
        export(1000, i -> 0);
        assertThat(night(1, 1, SALES)).contains("is the same in all rows");
    }

    @Test
    @Tag("long")
    void accidentsOfAClassifierAreRefusedAndARealChangeIsAcceptedOnce() throws IOException {
        export(1000, CHURNS);
        night(1, 0, "");
        export(1020, i -> CHURNS.apply(i * i % 997));
        assertThat(night(2, 1, "")).contains("lost skill");
        export(400, CHURNS);
        assertThat(night(3, 1, "", "--set=start.from=null")).contains("fell from 1,000 to 400");
        export(1060, i -> "", CHURNS);
        assertThat(night(4, 1, "")).contains("the column x has lost its values");
        export(1080, i -> CHURNS.apply(i).equals(false));
        assertThat(night(5, 1, "")).contains("looks inverted", "Agents start from file:" + run(1));
        assertLastGood(1);
        assertThat(night(5, 0, "", "--accept-change")).contains("Accepted by --accept-change");
        export(1100, i -> CHURNS.apply(i).equals(false));
        night(6, 0, "");
        night(7, 1, "learning-rate.initial = 1e30");
        assertLastGood(6);
    }

    @Test
    @Tag("long")
    void aNightWithoutAGateIsComparedWithAndOneThatWasKilledBeforeItIsSkipped() throws IOException {
        String settings = "model.loss = squared, data.time-column = day";
        export(1000, SOLD);
        night(1, 0, settings, "--set=behaviour=3");
        assertThat(run(1).resolve("gate.json")).doesNotExist();
        export(1020, i -> SOLD.apply(i) + "00");
        assertThat(night(2, 1, settings)).contains("the mean size of label went from");
        export(1040, SOLD);
        night(3, 0, settings);
        Files.createFile(run(3).resolveSibling(".model.held"));
        assertThat(night(4, 0, settings)).contains("Agents start from file:" + run(1));
        assertThat(night(3, 0, settings)).contains("starts again");
        assertLastGood(4);
        Files.delete(name().resolve("last-good.txt"));
        assertThat(night(4, 0, settings)).contains("nothing to resume");
        assertLastGood(4);
    }

    @Test
    @Tag("long")
    void aTableThatCannotBeTrainedOnFailsTheNightOnceThereIsAGoodOne() throws IOException {
        export(0, CHURNS);
        night(1, 2, "");
        export(1000, CHURNS);
        night(1, 0, "");
        for (int rows : new int[] {1020, 0}) {
            export(rows, i -> false);
            assertThat(night(2, 1, "")).contains("Not trained: Invalid");
            for (String outlet : List.of("sent.json", "n.html", "n-2026-03-02/report.html")) {
                assertThat(directory.resolve(outlet)).content().contains("Not trained: Invalid");
            }
            assertLastGood(1);
        }
        export(1020, CHURNS);
        night(2, 0, "");
        assertLastGood(2);
    }

    @Test
    @Tag("long")
    void strayTimesDoNotHideTheNewRows() throws IOException {
        String settings = "model.loss = poisson, data.time-column = day";
        List<String> strays = List.of("30000,0,10");
        export(1000, SOLD);
        Files.write(directory.resolve("rows.csv"), strays, StandardOpenOption.APPEND);
        night(1, 0, settings);
        export(1020, i -> SOLD.apply(i) + (i < 1000 ? "" : "00"));
        Files.write(directory.resolve("rows.csv"), strays, StandardOpenOption.APPEND);
        assertThat(night(2, 1, settings)).contains("in the newest rows");
    }
}
