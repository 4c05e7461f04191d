package org.quorumsgd.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.apache.spark.util.JsonProtocol;
import org.junit.jupiter.api.Test;
import org.quorumsgd.run.Resumption;
import org.quorumsgd.run.RoundsTable;

/** An event that Spark cannot read back would break the History Server's page of the whole application. */
final class EventFormatTest {
    private static final RoundCompleted ROUND = RoundCompleted.of(
            "r",
            RoundsTable.SCHEMA
                    .row()
                    .set(RoundsTable.ROUND, 3)
                    .set(RoundsTable.TRAIN_LOSS, 1.5)
                    .set(RoundsTable.TEST_ERROR, Double.POSITIVE_INFINITY)
                    .set(RoundsTable.GRADIENT_NORM, 1e-30)
                    .set(RoundsTable.PROBE_AGENT_LOSS, Double.NEGATIVE_INFINITY)
                    .set(RoundsTable.LARGEST_STALENESS, 7)
                    .set(RoundsTable.SET_DIFFERENCE, -0.0),
            List.of(new RoundCompleted.Agent(
                    0, "a\"<b>", "NVIDIA <L4>, 22.5 GiB", 1.5, 0.1, 2, 0.2, 0.05, 1, Double.NaN, 4)),
            List.of(new RoundCompleted.Layer("0_W", 0.25)));

    @Test
    void everyEventSurvivesTheEventLog() {
        for (SparkListenerEvent event : List.of(
                new RunStarted(
                        "r",
                        "a \"name\" <b>",
                        "qsgd",
                        4,
                        361_610,
                        100,
                        "agents = 4\n",
                        1,
                        new RunStarted.Origin("/r/report.html", List.of(new Resumption.Mark(2, 40, true)), false)),
                new RunForecast("r", 12.5, 1.25, 12.5, 1, Double.NaN, 0.05, 0.16, 0.05, Double.POSITIVE_INFINITY),
                ROUND,
                RoundCompleted.of("r", RoundsTable.SCHEMA.row(), List.of(), List.of())
                        .withOwnMetrics(Map.of("train_<b>", 0.5, "validation_f1", Double.NaN)),
                new AgentsLate(
                        "r", 3, 61.5, Double.NaN, List.of(new AgentsLate.Agent(1, "h", "2", "computing its round"))),
                new RunSummarized("r", "{\"status\": \"done\"}\n", "{\"classes\": [\"<b>\"]}"),
                new RunWarned("r", "a \"warning\" <b>"),
                new RunEnded("r", "diverged", "round 3, agent 1", 2))) {
            String line = JsonProtocol.sparkEventToJsonString(event);
            assertThat(line).startsWith("{\"Event\":\"" + event.getClass().getName() + "\"");
            SparkListenerEvent read = JsonProtocol.sparkEventFromJson(line);
            assertThat(read).hasSameClassAs(event);
            assertThat(JsonProtocol.sparkEventToJsonString(read)).isEqualTo(line);
        }
    }

    /** Names that event logs have: History Servers of other versions read them. */
    @Test
    void measuresAreCalledAsInEarlierVersions() throws IOException {
        JsonNode event = new ObjectMapper().readTree(JsonProtocol.sparkEventToJsonString(ROUND));
        assertThat(event.fieldNames())
                .toIterable()
                .contains(
                        "runId",
                        "round",
                        "step",
                        "epoch",
                        "trainLoss",
                        "validationLoss",
                        "validationError",
                        "testLoss",
                        "testError",
                        "spread",
                        "centerNorm",
                        "centerQuorumDistance",
                        "gradientNorm",
                        "learningRate",
                        "couplingGain",
                        "wallSeconds",
                        "overheadSeconds",
                        "imagesPerSecond",
                        "pairwiseMaxDistance",
                        "updateCosine",
                        "noiseScale",
                        "distortion",
                        "agentNoise",
                        "centerNoise",
                        "noiseRatio",
                        "probeCenterLoss",
                        "probeAgentLoss",
                        "virtualTime",
                        "meanStaleness",
                        "rmsStaleness",
                        "largestStaleness",
                        "centralEnergy",
                        "proxyEnergy",
                        "clampedShare",
                        "gradientsInFlight",
                        "setDifference",
                        "deviceBytes",
                        "agents",
                        "layers");
        assertThat(event.get("round").isIntegralNumber()).isTrue();
        assertThat(event.get("trainLoss").doubleValue()).isEqualTo(1.5);
        assertThat(event.get("testLoss").textValue()).isEqualTo("NaN");
    }

    @Test
    void propertiesOfLaterVersionsArePassedOver() {
        String line = JsonProtocol.sparkEventToJsonString(ROUND).replace("\"round\":3", "\"later\":[1],\"round\":3");
        assertThat(JsonProtocol.sparkEventToJsonString(JsonProtocol.sparkEventFromJson(line)))
                .isEqualTo(JsonProtocol.sparkEventToJsonString(ROUND));
    }

    @Test
    void propertiesOfEarlierVersionsMayBeMissing() {
        String line = "{\"Event\":\"org.quorumsgd.event.RoundCompleted\",\"runId\":\"r\",\"round\":3}";
        assertThat(JsonProtocol.sparkEventFromJson(line)).isInstanceOf(RoundCompleted.class);
    }

    @Test
    void whatEarlierVersionsDidNotMeasureIsNaN() {
        String line = "{\"Event\":\"org.quorumsgd.event.RoundCompleted\",\"runId\":\"r\",\"round\":3,"
                + "\"agents\":[{\"agent\":1,\"host\":\"h\"}]}";
        RoundCompleted round = (RoundCompleted) JsonProtocol.sparkEventFromJson(line);
        assertThat(RoundsTable.SCHEMA.columns())
                .filteredOn(column -> !column.equals(RoundsTable.ROUND))
                .allSatisfy(column -> assertThat(round.value(column)).isNaN());
        assertThat(round.agents())
                .singleElement()
                .extracting(RoundCompleted.Agent::staleness)
                .isEqualTo(Double.NaN);
    }

    @Test
    void whoIsLateIsSaidInOneSentence() {
        List<AgentsLate.Agent> late = List.of(
                new AgentsLate.Agent(1, "node-7", "2", "computing its round"),
                new AgentsLate.Agent(3, "", "", "waiting for a core"));
        assertThat(new AgentsLate("r", 12, 61.55, 0.0521, late).sentence())
                .isEqualTo("agent 1 on node-7 (executor 2): computing its round, agent 3: waiting for a core, "
                        + "no report for 61.6 s; a round usually takes 0.0521 s");
        assertThat(new AgentsLate("r", 1, 600, Double.NaN, Collections.nCopies(6, late.get(0))).sentence())
                .endsWith("computing its round and 2 more, no report for 600 s");
        assertThat(new AgentsLate("r", 12, 0, 0.05, List.of()).sentence()).isEmpty();
    }
}
