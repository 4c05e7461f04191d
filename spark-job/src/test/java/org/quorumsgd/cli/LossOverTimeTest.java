package org.quorumsgd.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.EvaluationReport.Period;
import org.quorumsgd.run.TimeColumn;

final class LossOverTimeTest {
    private static final LocalDate FIRST = LocalDate.of(2024, 1, 1);

    /** Writes a run on 100 days of 10 rows, whose label rises by 5 on day 90, and returns its configuration. */
    static Path drifting(Path directory) throws IOException {
        Path rows = Files.writeString(
                directory.resolve("rows.csv"),
                IntStream.range(0, 1000)
                        .mapToObj(i -> FIRST.plusDays(i / 10) + "," + Math.sin(i) + "," + (1 + i % 3) + ","
                                + (Math.sin(i) + 0.3 * Math.sin(7.0 * i * i) + (i < 900 ? 0 : 5)))
                        .collect(Collectors.joining("\n", "day,a,w,y\n", "\n")));
        return Files.writeString(
                directory.resolve("run.conf"),
                "agents = 2, epochs = 10, model { preset = table, loss = squared }\n" + "data { path = \"" + rows
                        + "\", label-column = y, features = [a], weight-column = w, time-column = day }");
    }

    @Test
    void thePeriodsShowWhenTheLabelChangedAndAddUpToTheTestFigure(@TempDir Path directory) throws IOException {
        InProcess trained =
                InProcess.run("train", drifting(directory).toString(), "--out=" + directory, "--run-id=run");

        assertThat(trained.exitCode()).as("%s", trained).isZero();
        EvaluationReport report =
                EvaluationReport.fromJson("", Files.readAllBytes(directory.resolve("run/evaluation.json")));
        var overTime = requireNonNull(report.overTime());
        assertThat(overTime.column()).isEqualTo(new TimeColumn("day", true));
        List<Period> periods = overTime.periods();
        assertThat(periods.get(0).from()).isEqualTo(FIRST.plusDays(64).toEpochDay());
        assertThat(periods.stream().mapToLong(Period::examples).sum()).isEqualTo(360);
        double change = FIRST.plusDays(90).toEpochDay();
        assertThat(periods)
                .filteredOn(period -> period.to() < change)
                .hasSize(10)
                .allMatch(period -> period.value() < 1);
        assertThat(periods)
                .filteredOn(period -> period.from() >= change)
                .hasSize(4)
                .allMatch(period -> period.value() > 4);
        double squares = 0;
        for (Period period : periods.subList(6, 14)) {
            squares += weight(period.from(), period.to()) * period.value() * period.value();
        }
        assertThat(Math.sqrt(squares / weight(change - 10, change + 9)))
                .isCloseTo(report.metrics().get(0).model(), withinPercentage(1e-3));
    }

    @Tag("slow")
    @Test
    void theLinesThatInitSuggestsForATimeColumnSplitByIt(@TempDir Path directory) throws IOException {
        drifting(directory);
        Path file = directory.resolve("first.conf");
        InProcess init = InProcess.run("init", directory.resolve("rows.csv").toString(), "--label=y", "--to=" + file);
        assertThat(init.out()).as("%s", init).anyMatch(line -> line.contains("the column day looks like a time"));

        Files.writeString(file, Files.readString(file).replaceAll("# (data.time-column|selection.refit) =", "$1 ="));
        InProcess trained =
                InProcess.run("train", file.toString(), "--out=" + directory, "--set=epochs=1", "--run-id=run");

        assertThat(trained.out()).as("%s", trained).anyMatch(line -> line.endsWith("test from 2024-03-21"));
        assertThat(directory.resolve("run/final/model.onnx")).exists();
    }

    private static int weight(double firstDay, double lastDay) {
        return IntStream.range(
                        10 * (int) (firstDay - FIRST.toEpochDay()), 10 * (int) (lastDay + 1 - FIRST.toEpochDay()))
                .map(i -> 1 + i % 3)
                .sum();
    }
}
