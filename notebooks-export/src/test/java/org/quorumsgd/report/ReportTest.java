package org.quorumsgd.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.quorumsgd.report.Pages.data;
import static org.quorumsgd.report.Pages.html;
import static org.quorumsgd.report.Pages.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.StalenessTable;

class ReportTest {
    @TempDir
    private Path directory;

    @Test
    void aRunsPageCarriesItsRoundsAgentsLayersAndFacts() throws IOException {
        Path run = MadeUpRun.of("qsgd", 1, 0.125).write(directory.resolve("run"));

        JsonNode data = data(html(run));

        assertThat(data.at("/series/train_loss/1").asDouble()).isCloseTo(0.51, within(1e-6));
        assertThat(data.at("/latest/test_error").asDouble()).isEqualTo(0.125);
        assertThat(data.at("/table/round")).hasSize(30);
        assertThat(data.at("/rounds").asInt()).isEqualTo(41);
        assertThat(data.at("/perAgent/distance/1/0").asDouble()).isEqualTo(2);
        assertThat(data.at("/perAgent/slowestShare").toString()).isEqualTo("[0.0,1.0]");
        assertThat(data.at("/layers").toString()).isEqualTo("[{\"block\":\"0_W\",\"parameters\":10,\"spread\":4.0}]");
        assertThat(data.at("/configuration").asText()).contains("algorithm = qsgd\n", "coupling {\n");
        assertThat(data.at("/facts").toString())
                .contains("[\"hosts\",\"node-0, node-1\"]", "[\"seed\",\"1\"]", "1".repeat(64));
    }

    @Test
    void nothingInARunCanEndTheScriptThatHoldsIt() throws IOException {
        String name = "</script><script>window.broken = 1</script><!-- \"quoted\" & 'co'";
        Path run = MadeUpRun.of("qsgd", 1, 0.1).named(name).write(directory.resolve("run"));

        String html = html(run);

        assertThat(data(html).at("/name").asText()).isEqualTo(name);
        assertThat(html).doesNotContain("<script>window.broken", "<!-- \"");
        assertThat(html).contains("<title>&lt;/script>");
    }

    @Tag("long")
    @Test
    void aHundredThousandRoundsAreLessThan600Kilobytes() throws IOException {
        Path run = MadeUpRun.of("qsgd", 1, 0.1).of(100_000, 2).write(directory.resolve("run"));

        String html = html(run);

        assertThat(html.getBytes(StandardCharsets.UTF_8).length).isBetween(150_000, 600_000);
        assertThat(data(html).at("/series/round").size()).isBetween(500, 1_100);
        assertThat(data(html).at("/logged").asInt()).isEqualTo(100_001);
    }

    @Test
    void aRunThatGoesOnIsReportedAsFarAsItsTablesAreWritten() throws IOException {
        Path run = MadeUpRun.of("qsgd", 1, 0.1).with(RunStatus.RUNNING).write(directory.resolve("run"));
        String rounds = Files.readString(run.resolve("rounds.csv"));
        Files.writeString(run.resolve("rounds.csv"), rounds.substring(0, rounds.length() - 4));
        Path begun =
                MadeUpRun.of("qsgd", 1, 0.1).with(RunStatus.RUNNING).of(0, 2).write(directory.resolve("begun"));
        try (Stream<Path> files = Files.list(begun)) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".csv")).toList()) {
                Files.delete(table);
            }
        }

        assertThat(data(html(run)).at("/status").asText()).isEqualTo("running");
        assertThat(data(html(run)).at("/latest/round").asInt()).isEqualTo(40);
        assertThat(data(html(run)).at("/rounds").asInt()).as("planned").isEqualTo(40);
        assertThat(data(html(begun)).at("/latest").isEmpty()).isTrue();
    }

    @Test
    void theoryStandsBesideWhatTheRunDid() throws IOException {
        Path run = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("run"));
        Forecast forecast = new Forecast(-1, 0.1, 4, 0.1, 10, 2, 1, 3, 0.2, 0.1, 0.5, 0.3, 1.9, null, null);
        Files.write(run.resolve("theory.json"), forecast.toJson());

        JsonNode theory = data(html(run)).at("/theory");

        assertThat(theory.toString())
                .contains(
                        "[\"learning rate η\",\"stable below 0.500 there\",\"0.100 at most\",\"yes\"]",
                        "[\"coupling gain k\",\"gradient agents synchronize above 1.00\",\"3.00 at the beginning\",\"yes\"]",
                        "\"below 0.200 on average, bound (22)\"");
    }

    @Test
    void whatTheTabAlarmsOfStandsInTheReportToo() throws IOException {
        Path run = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("run"));
        Forecast forecast = new Forecast(-1, 0.1, 4, 0.1, 10, 2, 1, 3, 0.05, 0.1, 0.5, 0.3, 1.9, null, null);
        Files.write(run.resolve("theory.json"), forecast.toJson());
        // The spread of the last fifteen rounds, ninth of the columns.
        String growing = Files.readString(run.resolve("rounds.csv"))
                .replaceAll("(?m)^((2[6-9]|3\\d|40)(,[^,\n]*){7}),[^,\n]*", "$1,7.5");
        Files.writeString(run.resolve("rounds.csv"), growing);

        JsonNode data = data(html(run));

        assertThat(data.at("/spreadBound").asDouble()).isEqualTo(0.05);
        assertThat(data.at("/alarms/0/kind").asText()).isEqualTo("Desynchronized");
        assertThat(data.at("/alarms/0/from").asInt()).isBetween(27, 30);
    }

    @Test
    void aRunOnAClockHasTheStalenessOfItsCommitsAndTheEnergiesOfGem() throws IOException {
        Path run = MadeUpRun.of("gem", 1, 0.1).on(ClockName.VIRTUAL).write(directory.resolve("run"));
        Files.write(run.resolve("summary.json"), MadeUpRun.summaryOf("gem").toJson());

        JsonNode data = data(html(run));

        assertThat(data.at("/series/rms_staleness/0").asDouble()).isCloseTo(Math.sqrt(0.5), within(1e-6));
        assertThat(data.at("/series/central_energy/1").asDouble()).isEqualTo(1);
        assertThat(data.at("/series/proxy_energy/1").asDouble()).isEqualTo(0.75);
        assertThat(data.at("/series/virtual_time/3").asDouble()).isEqualTo(6);
        assertThat(data.at("/perAgent/staleness/1/0").asInt()).isOne();
        assertThat(data.at("/staleness/bars").findValues("from").toString()).isEqualTo("[[0,1]]");
        assertThat(data.at("/staleness/bars").findValues("commits").toString()).isEqualTo("[[40,40]]");
        assertThat(data.at("/staleness/commits").asInt()).isEqualTo(80);
        assertThat(data.at("/staleness/mean").asDouble()).isEqualTo(0.5);
        assertThat(data.at("/staleness/largest").asInt()).isOne();
        assertThat(data.at("/staleness/agents").findValuesAsText("mean")).containsExactly("0.0", "1.0");
        assertThat(data.at("/implicitMomentum").asDouble()).isEqualTo(0.5);
        assertThat(data.at("/facts").toString())
                .contains(
                        "[\"staleness\",\"S_avg 0.5000, S_rms 0.7071, S_max 1\"]",
                        "[\"implicit momentum\",\"0.500, standard error 0.031\"]")
                .doesNotContain("\"commits\"");
        assertThat(report(run).figures().stream().map(Figure::name))
                .containsExactly(
                        "loss",
                        "error",
                        "spread",
                        "staleness",
                        "staleness-histogram",
                        "gem-energies",
                        "gem-clamped",
                        "learning-rate",
                        "coupling-gain",
                        "throughput",
                        "agents");
    }

    @Test
    void aRunOnARealClockSaysHowManyCommitsItsOrderHas() throws IOException {
        Path run = MadeUpRun.of("downpour", 1, 0.1).on(ClockName.REAL).write(directory.resolve("run"));

        JsonNode data = data(html(run));

        assertThat(data.at("/facts").toString())
                .contains(
                        "[\"commits\",\"80, the last of them 20.0 s after the agents began; their order is in order.csv\"]");
        assertThat(data.at("/series").has("virtual_time")).isFalse();
    }

    @Test
    void theSpreadOfAgentsInTheirOwnTimeIsNotJudgedOnEitherClock() throws IOException {
        for (ClockName clock : List.of(ClockName.NONE, ClockName.VIRTUAL, ClockName.REAL)) {
            Path run = MadeUpRun.of("qsgd", 1, 0.1).on(clock).write(directory.resolve("on-" + clock));
            String growing = Files.readString(run.resolve("rounds.csv"))
                    .replaceAll("(?m)^((2[6-9]|3\\d|40)(,[^,\n]*){7}),[^,\n]*", "$1,7.5");
            Files.writeString(run.resolve("rounds.csv"), growing);

            assertThat(data(html(run)).at("/alarms")).as(clock.toString()).hasSize(clock == ClockName.NONE ? 1 : 0);
        }
    }

    @Test
    void agentsThatGoTogetherHaveNoStalenessToShow() throws IOException {
        JsonNode data = data(html(MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("run"))));

        assertThat(data.has("staleness")).isFalse();
        assertThat(data.at("/perAgent").has("staleness")).isFalse();
        assertThat(data.at("/series").has("mean_staleness")).isFalse();
    }

    @Test
    void ofManyStalenessesSeveralStandInOneBar() {
        StalenessDigest digest = new StalenessDigest();
        for (int staleness = 0; staleness < 2 * StalenessDigest.MOST_BARS; staleness++) {
            digest.add(StalenessTable.SCHEMA
                    .row()
                    .set(StalenessTable.AGENT, staleness % 3)
                    .set(StalenessTable.STALENESS, staleness)
                    .set(StalenessTable.COMMITS, 1 + staleness));
        }
        assertThat(digest.bars())
                .hasSize(StalenessDigest.MOST_BARS)
                .containsEntry(0L, 3L)
                .containsEntry(2L, 7L);
        assertThat(digest.bars().values().stream().mapToLong(count -> count).sum())
                .isEqualTo(120L * 121 / 2);
    }

    /** A run that diverges leaves the range of single precision long before that of double. */
    @Test
    void numbersOfARunThatDivergesAreNumbersInItsPages() throws IOException {
        Path batch = directory.resolve("batch");
        Path run = MadeUpRun.of("qsgd", 1, 0.1).with(RunStatus.DIVERGED).write(batch.resolve("run"));
        List<String> rounds = new ArrayList<>(List.of("round,train_loss,spread,gradient_norm,center_norm"));
        rounds.add("1,2.5,0.125,1e-60,1");
        rounds.add("2,1e39,1e300,-1e200,Infinity");
        rounds.add("3,NaN,Infinity,-Infinity,1e39");
        Files.write(run.resolve("rounds.csv"), rounds);
        Files.write(run.resolve("agents.csv"), List.of("round,agent,train_loss,distance_to_center", "2,0,1e300,1e39"));

        JsonNode page = data(html(run));
        JsonNode ofBatch = data(html(batch));

        assertThat(page.at("/series/train_loss").toString()).isEqualTo("[2.5,1.0E39,null]");
        assertThat(page.at("/series/spread").toString()).isEqualTo("[0.125,1.0E300,null]");
        assertThat(page.at("/series/gradient_norm").toString()).isEqualTo("[1.0E-60,-1.0E200,null]");
        assertThat(page.at("/perAgent/loss/0/0").doubleValue()).isEqualTo(1e300);
        assertThat(page.toString() + ofBatch).doesNotContain("Infinity\"", "\"NaN");
        assertThat(ofBatch.at("/groups/0/curves/train_loss/mean").toString()).contains("1.0E39");
    }

    @Test
    void aRowOfAnAgentThatTheRunHasNotIsOneLine() throws IOException {
        Path run = MadeUpRun.of("qsgd", 1, 0.1).write(directory.resolve("run"));
        for (String agent : List.of("2000000000", "-1", "9000000000000000000")) {
            Files.write(run.resolve("agents.csv"), List.of("round,agent,host", "1,0,a", "1," + agent + ",b"));
            assertThatThrownBy(() -> html(run))
                    .isInstanceOfSatisfying(
                            InvalidInputException.class,
                            e -> assertThat(e.problems())
                                    .containsExactly("Invalid " + run.resolve("agents.csv") + " line 3: agent " + agent
                                            + " (expected an agent from 0 to 1)"));
        }
    }
}
