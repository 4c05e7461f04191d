package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.predict.TableModel;
import org.quorumsgd.values.ColumnType;

/** A spoilt night fails, and one name stays on the last good model. */
@Tag("slow")
final class NightlyGateTest {
    private static final String SALES = "model.loss = poisson, data.time-column = day, selection.refit = true";
    private static final String BRIEF = "rounds = 3";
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
        return night("2026-03-0" + date, exitCode, settings, more);
    }

    private String night(String date, int exitCode, String settings, String... more) throws IOException {
        Path file = Files.writeString(
                directory.resolve("n.conf"),
                "name = n, agents = 2, model { preset = table, hidden = [16] }, start.from = last-night, batch.runs = [{ label = model }], "
                        + settings);
        Stream<String> command = Stream.of(
                "batch",
                file.toString(),
                "--date=" + date,
                "--out=" + directory,
                "--set=data.path=" + directory.resolve("rows.csv"),
                "--notify=cat >" + directory.resolve("sent.json"));
        InProcess night = InProcess.run(Stream.concat(command, Stream.of(more)).toArray(String[]::new));
        assertThat(night.exitCode()).as("%s", night).isEqualTo(exitCode);
        return night.toString();
    }

    /** Checks the file of the last night, and asserts that no file changes. */
    private InProcess check(String... more) throws IOException {
        Stream<String> command = Stream.of(
                "check",
                directory.resolve("n.conf").toString(),
                "--out=" + directory,
                "--set=data.path=" + directory.resolve("rows.csv"),
                "--notify=cat >" + directory.resolve("sent.json"));
        List<String> before = filesWithTimes();
        InProcess check = InProcess.run(Stream.concat(command, Stream.of(more)).toArray(String[]::new));
        assertThat(filesWithTimes()).isEqualTo(before);
        return check;
    }

    private List<String> filesWithTimes() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(file -> file + " " + file.toFile().lastModified())
                    .sorted()
                    .toList();
        }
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
        String[] said = {"the label label is the same in all rows", "1 rows without label"};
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
        InProcess planned = check("--date=2026-03-02", "--accept-change");
        night(2, 0, SALES);
        assertThat(planned.out())
                .as("%s", planned)
                .contains("model starts from file:" + run(1))
                .anyMatch(line -> line.matches(" +model +[\\d,]+ +\\d+ +starts again"));
        assertLastGood(2);
        InProcess.run("clean", "--older-than=2026-04-01", "--delete", "--out=" + directory);
        assertThat(run(1)).doesNotExist();
        assertThat(score(name()).toString()).contains(run(2) + "/final", "1,020 rows scored");
    }

    private InProcess withdraw(Path night, int exitCode) {
        InProcess withdrawn = InProcess.run("withdraw", night.toString());
        assertThat(withdrawn.exitCode()).as("%s", withdrawn).isEqualTo(exitCode);
        return withdrawn;
    }

    @Test
    void aWithdrawnOrMisdatedNightDoesNotKeepTheName() throws IOException {
        export(400, CHURNS);
        night(1, 0, BRIEF);
        export(420, CHURNS);
        assertThat(night("2962-03-02", 0, BRIEF)).contains("lies in the future");
        export(440, CHURNS);
        assertThat(night(3, 0, BRIEF)).contains("Agents start from file:" + run(1));
        assertLastGood(3);
        assertThat(directory.resolve("n.html"))
                .content()
                .contains("\"kind\":\"passed\"", "\"command\":\"bin/quorum score ");

        assertThat(withdraw(name(), 2).err()).singleElement().asString().contains("n-2026-03-03/model");
        withdraw(directory, 2);
        withdraw(directory.resolve("n-2962-03-02"), 0);
        withdraw(directory.resolve("n-2026-03-03"), 0);
        withdraw(run(3), 0);
        assertLastGood(1);
        for (Path page : List.of(directory.resolve("n.html"), run(3).resolveSibling("report.html"))) {
            assertThat(page)
                    .content()
                    .contains("night of 3 Mar 2026, withdrawn", "\"kind\":\"withdrawn\"")
                    .doesNotContain("bin/quorum score ");
        }
        assertThat(run(3).resolve("report.html")).content().contains("\"status\":\"withdrawn\"");
        assertThat(run(3).resolveSibling("batch.csv"))
                .content()
                .contains(",withdrawn,")
                .doesNotContain(",done,");
        assertThat(directory.resolve("cells/batch=n/night=2026-03-03/batch.parquet"))
                .hasSameBinaryContentAs(run(3).resolveSibling("batch.parquet"));
        assertThat(score(run(3)).err()).singleElement().asString().contains("was withdrawn");
        assertThat(withdraw(run(1), 0).toString()).contains("There is no last good model");
        assertThat(score(name()).exitCode()).isEqualTo(2);
        assertThat(check().toString()).contains("Planning the night of 20", "model starts cold");
        assertThat(check("--date=2026-03-03").toString()).contains("starts again", "model starts cold");
        assertThat(night(3, 0, BRIEF)).contains("starts again", "starts cold");
        assertLastGood(3);
    }

    @Test
    @Tag("long")
    void aNightThatCannotGetTheNameSaysWhy() throws IOException {
        export(400, CHURNS);
        night("2026-08-01", 0, BRIEF);
        night(2, 0, BRIEF);
        assertThat(run(2).resolve("warnings.txt")).content().contains("bin/quorum withdraw", "n-2026-08-01");
        withdraw(directory.resolve("n-2026-08-01"), 0);
        assertLastGood(2);

        // A night that ran long before its date is trained again once that has come.
        night(9, 0, BRIEF);
        Path manifest = run(9).resolve("manifest.json");
        Files.writeString(manifest, Files.readString(manifest).replaceFirst("(\"start\" ?: ?\")\\d{4}", "$12020"));
        assertThat(night(9, 0, BRIEF)).contains("starts again");
        assertLastGood(9);
    }

    @Test
    @Tag("long")
    void nightsThatStartedFromAWithdrawnOneCanBeRepeated() throws IOException {
        export(400, CHURNS);
        night(1, 0, BRIEF);
        night(2, 0, BRIEF);
        night(3, 0, BRIEF);
        assertThat(withdraw(run(2), 0).toString()).contains("Later nights may have continued");
        assertThat(night(3, 0, BRIEF)).contains("nothing to resume");

        // As if it had been killed while it was training.
        Files.createFile(run(3).resolveSibling(".model.held"));
        Path manifest = run(3).resolve("manifest.json");
        Files.writeString(manifest, Files.readString(manifest).replaceFirst("\"done\"", "\"running\""));
        assertThat(night(3, 0, BRIEF)).contains("starts again", "Agents start from file:" + run(1));
    }

    @Test
    @Tag("long")
    void aColumnThatWasEmptyIsReadByItsFirstValues() throws IOException {
        export(400, i -> "", CHURNS);
        night(1, 0, BRIEF);
        export(420, CHURNS);
        assertThat(night(2, 0, BRIEF)).contains("x (another type or length)");
        assertThat(TableReading.fromJson(Files.readString(run(2).resolve(TableReading.NAME)), "")
                        .of("x"))
                .hasValueSatisfying(column -> assertThat(column.type()).isEqualTo(ColumnType.NUMBER));
    }

    @Test
    @Tag("long")
    void aGateThatBreaksDoesNotBlameTheData() throws IOException {
        export(400, CHURNS);
        night(1, 0, BRIEF);
        Files.writeString(run(1).resolve("gate.json"), "{");
        assertThat(night(2, 1, BRIEF)).contains("the gate itself has failed").doesNotContain("Correct the data");
        night(2, 0, BRIEF, "--accept-change");
        assertThat(night(3, 0, BRIEF)).doesNotContain("the gate itself");
    }

    @Test
    @Tag("long")
    void accidentsOfAnOrdinaryExportAreRefusedWithTheirCause() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<String[]> rows = IntStream.range(0, 1220)
                .mapToObj(i -> {
                    int price = random.nextInt(5, 15);
                    long sold = Math.round(Math.exp(4 - price / 10.0 + i % 20 % 3 / 2.0) * random.nextDouble(0.8, 1.2));
                    return Stream.of(
                                    i,
                                    LocalDate.ofEpochDay(20_000 + i / 20),
                                    "s" + i % 20,
                                    price,
                                    sold,
                                    sold > 30 ? "yes" : "no",
                                    sold * price)
                            .map(String::valueOf)
                            .toArray(String[]::new);
                })
                .toList();
        String header = "id,day,shop,price,label,busy,revenue";
        String settings = "effort = fast, data { id-column = id, time-column = day, features = [day, shop, price] }, ";
        String sales = settings + "model.loss = poisson";
        export(header, rows.stream().limit(1200));
        night(1, 0, sales);

        export(header, rows.stream().filter(row -> !row[2].equals("s2")));
        assertThat(night(2, 1, sales)).contains("values of shop have vanished: s2");
        export(header, rows.stream().map(row -> with(row, 2, "s" + (Integer.parseInt(row[0]) + 1) % 20)));
        assertThat(night(2, 1, sales)).contains("its errors depend most on shop");
        export(
                header,
                rows.stream()
                        .flatMap(row ->
                                row[5].equals("yes") ? Stream.of(row, with(row, 3, "1")) : Stream.<String[]>of(row)));
        assertThat(night(2, 1, sales)).contains("repeat another row or its id");
        export(header.replace("price", "cost"), rows.stream());
        assertThat(night(2, 1, sales + ", data.features = [day, shop]"))
                .contains("the column price has lost its values");
        export(header, rows.stream());
        assertThat(night(2, 1, sales + ", data.features = [day, shop, price, revenue]"))
                .contains("quotient of the columns revenue and price");
        assertThat(name().resolve("last-good.txt")).content().contains("03-01");

        String busy = settings + "name = busy, data.label-column = busy";
        export(header, rows.stream().limit(1200));
        night(1, 0, busy);
        export(header, Stream.concat(rows.stream().limit(1219), Stream.<String[]>of(with(rows.get(1219), 5, "Yes"))));
        assertThat(night(2, 1, busy)).contains("is now spelt \"Yes\"");
    }

    private void export(String header, Stream<String[]> rows) throws IOException {
        Files.write(
                directory.resolve("rows.csv"),
                Stream.concat(Stream.of(header), rows.map(row -> String.join(",", row)))
                        .toList());
    }

    private static String[] with(String[] row, int column, String value) {
        String[] changed = row.clone();
        changed[column] = value;
        return changed;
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
        assertThat(night(2, 1, "")).contains("no longer tells apart the class", "now have another label");
        export(400, CHURNS);
        assertThat(night(3, 1, "", "--set=start.from=null")).contains("fell from 1,000 to 400");
        export(1060, i -> "", CHURNS);
        assertThat(night(4, 1, "")).contains("the column x has lost its values");
        export(1080, i -> CHURNS.apply(i).equals(false));
        assertThat(night(5, 1, "")).contains("is inverted", "Agents start from file:" + run(1));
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
        night(1, 0, settings);
        Files.delete(run(1).resolve("gate.json"));
        export(1020, i -> SOLD.apply(i) + "00");
        assertThat(night(2, 1, settings)).contains("the last good model of label has an error of");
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
            assertThat(check().err()).anyMatch(line -> line.startsWith("Not trained: Invalid"));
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
