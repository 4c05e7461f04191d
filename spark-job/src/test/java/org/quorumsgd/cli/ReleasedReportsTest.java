package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code report}, {@code export} and the History Server open what every release has written. */
@Tag("slow")
final class ReleasedReportsTest {
    private static final String MANIFEST = "manifest.json";

    @TempDir
    private Path home;

    @TempDir
    private Path results;

    static List<Path> archives() throws IOException {
        return Archives.all();
    }

    @ParameterizedTest
    @MethodSource("archives")
    void eachRunAndBatchIsReportedAndExported(Path archive) throws IOException {
        Archives.unpack(archive, home);
        List<Path> runs = Archives.having(home, MANIFEST).stream()
                .filter(run -> !Files.exists(run.resolveSibling(MANIFEST))) // not the trainings inside a run
                .toList();

        assertThat(runs).isNotEmpty();
        for (Path run : runs) {
            assertOpened(run, List.of(run));
        }
        for (Path batch : Archives.having(home, "batch.csv")) {
            assertOpened(
                    batch, runs.stream().filter(run -> run.startsWith(batch)).toList());
        }
    }

    private void assertOpened(Path directory, List<Path> runs) throws IOException {
        Path to = Files.createTempDirectory(results, "of");
        InProcess report = InProcess.run("report", directory.toString(), "--to=" + to.resolve("page.html"));
        InProcess export = InProcess.run("export", directory.toString(), "--to=" + to.resolve("export"));

        assertThat(report.exitCode()).as("%s: %s", directory, report).isZero();
        assertThat(export.exitCode()).as("%s: %s", directory, export).isZero();
        List<String> names =
                runs.stream().map(run -> run.getFileName().toString()).toList();
        assertThat(to.resolve("page.html")).content().contains(names);
        long rounds =
                runs.stream().mapToLong(run -> new RunFiles(run).roundsSoFar()).sum();
        assertThat(new RunFiles(to.resolve("export")).roundsSoFar())
                .as("%s", directory)
                .isEqualTo(rounds);
    }

    /** HistoryServerTest has the log of the first release. */
    @ParameterizedTest
    @CsvSource({
        "cases-e4a4e34c, workbook, whole/workbook",
        "cases-3dc2554d, shapes, whole/shapes",
        "cases-17e971a6, digits, whole/digits",
        "cases-9ab00f5a, steered, whole/steered",
        "runs-fc963a2f, rule, whole/rule",
        "runs-fc963a2f, ids-2025-03-13, nights/ids-2025-03-13/model"
    })
    void theHistoryServerShowsTheRunOfALog(String archive, String name, String run) throws Exception {
        Archives.unpack(Archives.OF_TABLES.resolve(archive + ".zip"), home);
        Path log = Files.createDirectory(results.resolve(".events")).resolve(name);
        Files.copy(home.resolve("logs").resolve(name), log);
        String application;
        try (Stream<String> lines = Files.lines(log)) {
            application = lines.map(line -> ReleasedRunsTest.json(line).path("App ID"))
                    .filter(JsonNode::isTextual)
                    .findFirst()
                    .orElseThrow()
                    .asText();
        }

        try (LocalHistory history = new LocalHistory(results, home.resolve("store"))) {
            JsonNode runs = history.data(application, "runs.json").get("runs");
            assertThat(runs).hasSize(1);
            JsonNode shown = history.data(
                    application, "run.json?id=" + runs.get(0).get("id").asText());

            assertThat(shown.get("status").asText()).isEqualTo("done");
            assertThat(shown.at("/series/round")).isNotEmpty();
            assertThat(shown.at("/latest/test_loss").asDouble())
                    .isCloseTo(new RunFiles(home.resolve(run)).summary().testLoss(), within(1e-5));
        }
    }
}
