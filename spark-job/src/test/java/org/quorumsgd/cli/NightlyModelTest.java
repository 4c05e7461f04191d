package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.RunStatus;

/** A model that is retrained every night from the last one. */
@Tag("slow")
final class NightlyModelTest {
    @TempDir
    private Path directory;

    /** Writes 20 rows a day. From day 55 on half of them are of a new shop, which sells 20 instead of 3, give or take 1. */
    private void writeSales(int days) throws IOException {
        Files.write(
                directory.resolve("sales.csv"),
                Stream.concat(
                                Stream.of("day,shop,noise,sold"),
                                IntStream.range(0, 20 * days).mapToObj(i -> {
                                    boolean isNew = i / 20 >= 55 && i % 2 == 0;
                                    return i / 20 + "," + (isNew ? "new" : "old" + i % 3) + "," + Math.cos(i) + ","
                                            + ((isNew ? 20 : 3) + Math.sin(7.0 * i * i));
                                }))
                        .toList());
    }

    private InProcess night(int date, String... more) throws IOException {
        return sales(
                "batch",
                Stream.concat(Stream.of("--date=2026-03-0" + date), Stream.of(more))
                        .toArray(String[]::new));
    }

    private InProcess sales(String verb, String... more) throws IOException {
        String manual = Files.readString(Path.of("../docs/batches.md"));
        int begin = manual.indexOf("# sales.conf");
        Path file = Files.writeString(
                directory.resolve("sales.conf"), manual.substring(begin, manual.indexOf("```", begin)));
        Stream<String> command = Stream.of(
                verb,
                file.toString(),
                "--out=" + directory,
                "--set=data.path=" + directory.resolve("sales.csv"),
                "--set=model.hidden=[16]");
        return InProcess.run(Stream.concat(command, Stream.of(more)).toArray(String[]::new));
    }

    private Path run(int date) {
        return directory.resolve("sales-2026-03-0" + date + "/model");
    }

    @Test
    void theFileOfTheManualSkipsAFailedNightAndLearnsANewShop() throws IOException {
        writeSales(55);
        InProcess cold = night(1);
        assertThat(cold.out()).as("%s", cold).anyMatch(line -> line.contains("starts cold"));
        writeSales(57);
        night(2, "--set=learning-rate.initial=1e30");
        assertThat(new RunFiles(run(2)).manifest().status()).isEqualTo(RunStatus.DIVERGED);
        writeSales(60);
        InProcess planned = sales("check");
        InProcess warm = night(3);
        long rounds = new RunFiles(run(3)).summary().rounds();

        assertThat(planned.out())
                .as("%s", planned)
                .anyMatch(line -> line.startsWith("Planning the night of "))
                .contains("model starts from file:" + run(1))
                .anyMatch(line -> line.matches(" +model +[\\d,]+ +" + rounds));

        assertThat(warm.exitCode()).as("%s", warm).isZero();
        assertThat(warm.toString()).contains("Agents start from file:" + run(1)).doesNotContain("too good");
        assertThat(new RunFiles(run(3)).summary().steps())
                .isLessThan(new RunFiles(run(1)).summary().steps() / 2);
        // The first model has not seen the new shop. The final one is left with the noise, whose RMSE is 0.71.
        assertThat(new RunFiles(run(3)).summary().testMeasures().get("rmse")).isGreaterThan(5);
        // The column noise has fine detail, which the new shop's labels drown.
        assertThat(run(1).resolve("preparation.json")).content().contains("noise (cells");
        assertThat(run(3).resolve("preparation.json")).content().doesNotContain("noise (cells");
        assertThat(run(3).resolve("warnings.txt")).content().contains("grids of the earlier model no longer pay");
        Path report = directory.resolve("scores.json");
        InProcess.run("score", run(3).toString(), "--data=" + directory.resolve("sales.csv"), "--report=" + report);
        assertThat(ReleasedRunsTest.json(Files.readString(report))
                        .at("/metrics/rmse")
                        .asDouble())
                .isBetween(0.5, 0.9);

        byte[] model = new RunFiles(run(3)).bytes("quorum.safetensors");
        FileUtils.deleteDirectory(run(3).resolve("final").toFile());
        assertThat(night(3).exitCode()).isZero();
        assertThat(run(3).resolve("final/quorum.safetensors")).hasBinaryContent(model);
    }

    private String train(String id, String rows, String settings) throws IOException {
        Path file = Files.writeString(
                directory.resolve("run.conf"),
                "model { preset = table, loss = squared, hidden = [4] }, agents = 1, rounds = 1\ndata { features = [x], table = \"SELECT id, sin(id) x, cos(7 * id) label, "
                        + rows + "\" }\n" + settings);
        InProcess trained = InProcess.run("train", file.toString(), "--out=" + directory, "--run-id=" + id);
        assertThat(trained.exitCode()).as("%s", trained).isZero();
        return trained.toString();
    }

    private String from(String id) {
        return "start.from = \"" + directory.resolve(id) + "\"\n";
    }

    @Test
    void rowsThatChangeSidesAreWarnedOfInThatRunAndItsDescendants() throws IOException {
        train("a", "1 exported FROM range(600)", "");

        assertThat(train("b", "1 exported FROM range(900)", from("a"))).doesNotContain("too good");
        assertThat(train("c", "2 exported FROM range(900)", from("b")))
                .contains("about 100 % of the rows", "data.id-column");
        assertThat(train("d", "2 exported FROM range(900)", from("c"))).contains("An ancestor of the run");
    }

    @Test
    void aFinalModelIsJudgedOnNewerRowsOnlyOrWithAWarning() throws IOException {
        train("a", "id t FROM range(700)", "data.time-column = t, selection { refit = true, keep = last }");

        assertThat(train("b", "id t FROM range(1000)", from("a")))
                .contains("700 training, 100 validation and 200 test")
                .doesNotContain("too good");
        assertThat(train("c", "id t FROM range(710)", from("a"))).contains("too good");
    }

    @Test
    void aSplitColumnGetsATuningRunAndItsLeaksAreWarnedOf() throws IOException {
        String rows = "if(id < 400, 'train', if(id < 500, 'validation', 'test')) s, %d w FROM range(600)";
        String split = "data { split-column = s, weight-column = w }\n";
        String refit = split + "selection.refit = true\n";

        assertThat(train("a", rows.formatted(1), refit)).contains("Tuning on a random split");
        assertThat(train("b", rows.formatted(1), split + from("a"))).contains("it was trained on all rows");
        assertThat(train("c", rows.formatted(2), refit + from("a"))).contains("intervals too narrow");
    }
}
