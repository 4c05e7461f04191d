package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Releases 0.4.0 to 0.7.0 have delivered the nights in their archives, with formats 1 and 2 of {@code gate.json}. */
@Tag("slow")
final class ReleasedNightsTest {
    @TempDir
    private Path home;

    /** Runs the next night on more rows, whose cells are x, customer, shop, day, price and kind. */
    private String night(String name, int rows, int exitCode, Consumer<String[]> accident) throws IOException {
        List<String> lines =
                new ArrayList<>(Files.readAllLines(home.resolve("all.csv")).subList(0, 1 + rows));
        for (int i = 1; i < lines.size(); i++) {
            String[] cells = lines.get(i).split(",", -1);
            accident.accept(cells);
            lines.set(i, String.join(",", cells));
        }
        InProcess night = InProcess.run(
                "batch",
                home.resolve("nightly-" + name + ".conf").toString(),
                "--set=data.path=" + Files.write(home.resolve("tonight.csv"), lines),
                "--set=rounds=3",
                "--set=selection.refit=false",
                "--out=" + home.resolve("nights"),
                "--date=2025-03-21");
        assertThat(night.exitCode()).as("%s", night).isEqualTo(exitCode);
        return night.toString();
    }

    private Path link(String name) {
        return home.resolve("nights/" + name + "-last-good/model/last-good.txt");
    }

    @ParameterizedTest
    @CsvSource({
        "3dc2554d, the mean of price has moved",
        "17e971a6, the mean size of price went from",
        "9ab00f5a, the mean size of price went from",
        "fc963a2f, the mean size of price went from"
    })
    void theNextNightIsComparedWithTheirRecordAndOneOfThemCanBeWithdrawn(String release, String finding)
            throws IOException {
        ReleasedRunsTest.unpack(release, home);
        assertThat(night("forecast", 720, 1, cells -> cells[4] += "e2"))
                .contains(finding, "the last good model of price has an error of");
        assertThat(link("forecast")).hasContent("forecast-2025-03-17/model");
        assertThat(InProcess.run(
                                "withdraw",
                                home.resolve("nights/forecast-2025-03-17").toString())
                        .exitCode())
                .isZero();
        assertThat(link("forecast")).hasContent("forecast-2025-03-13/model");

        assertThat(night("ids", 660, 0, cells -> {})).contains("ids-2025-03-13").doesNotContain("Since the last good");
        assertThat(link("ids")).hasContent("ids-2025-03-21/model");
    }

    @ParameterizedTest
    @CsvSource({"3dc2554d, has an error of", "17e971a6, is inverted", "9ab00f5a, is inverted", "fc963a2f, is inverted"})
    @Tag("long")
    void aForecastIsContinuedAndAClassifierKeepsItsColumnsAndLabels(String release, String finding) throws IOException {
        ReleasedRunsTest.unpack(release, home);
        assertThat(night("forecast", 720, 0, cells -> {})).contains("forecast-2025-03-17");
        assertThat(night("ids", 660, 1, cells -> cells[0] = "")).contains("the column x has lost its values");
        assertThat(night("ids", 660, 1, cells -> cells[5] = cells[5].equals("no") ? "yes" : "no"))
                .contains("the last good model of kind " + finding);
    }
}
