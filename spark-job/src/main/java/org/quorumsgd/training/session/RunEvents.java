package org.quorumsgd.training.session;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.ensemble.Asynchrony;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.event.RoundCompleted;
import org.quorumsgd.event.RunEnded;
import org.quorumsgd.event.RunForecast;
import org.quorumsgd.event.RunStarted;
import org.quorumsgd.event.RunSummarized;
import org.quorumsgd.event.RunWarned;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.Report;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.Resumption;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.training.experiment.Experiment;

/** Tells Spark's listener bus about a run. */
record RunEvents(Home home, String runId) {

    /** @param name what readers call the run */
    void started(String name, Manifest manifest, Experiment experiment, Directory directory) {
        home.post(new RunStarted(
                runId,
                name,
                experiment.configuration().algorithm(),
                manifest.agents(),
                manifest.parameters(),
                experiment.plannedRounds(),
                Secrets.masked(experiment.configuration().render()),
                manifest.start().toEpochMilli(),
                new RunStarted.Origin(
                        Secrets.masked(Report.pathIn(directory)),
                        manifest.resumptions().stream().map(Resumption::mark).toList(),
                        manifest.status() != RunStatus.RUNNING)));
    }

    void forecast(Forecast forecast) {
        home.post(new RunForecast(
                runId,
                forecast.largestEigenvalue(),
                forecast.agentNoise(),
                forecast.gainThreshold(),
                forecast.gain(),
                orNan(forecast.spreadBound()),
                forecast.learningRate(),
                forecast.learningRateLimit(),
                forecast.couplingStrength(),
                orNan(forecast.couplingLimit())));
    }

    private static double orNan(@Nullable Double value) {
        return value == null ? Double.NaN : value;
    }

    /** @param row of the round in {@code rounds.csv} */
    void completed(Row row, RoundRecord record, RoundDetail detail, Map<String, Double> own) {
        List<RoundCompleted.Agent> agents =
                record.reports().stream().map(report -> agent(record, report)).toList();
        home.post(RoundCompleted.of(runId, row, agents, layers(detail)).withOwnMetrics(own));
    }

    void warned(String warning) {
        home.post(new RunWarned(runId, warning));
    }

    void summarized(Summary summary, Optional<EvaluationReport> evaluation) {
        home.post(new RunSummarized(
                runId,
                new String(summary.toJson(), StandardCharsets.UTF_8),
                evaluation
                        .map(report -> new String(report.toJson(), StandardCharsets.UTF_8))
                        .orElse("")));
    }

    void ended(Manifest manifest) {
        long endMillis =
                Objects.requireNonNullElseGet(manifest.end(), Instant::now).toEpochMilli();
        String failure = manifest.failure();
        home.post(new RunEnded(
                runId, manifest.status().name().toLowerCase(Locale.ROOT), failure == null ? "" : failure, endMillis));
    }

    private static List<RoundCompleted.Layer> layers(RoundDetail detail) {
        return IntStream.range(0, detail.blocks().size())
                .mapToObj(block -> new RoundCompleted.Layer(
                        detail.blocks().get(block).name(), detail.blockSpread().get(block)))
                .toList();
    }

    private static RoundCompleted.Agent agent(RoundRecord record, AgentReport report) {
        Asynchrony asynchrony = record.asynchrony();
        return new RoundCompleted.Agent(
                report.agent(),
                report.place().host(),
                report.place().device(),
                report.trainLoss(),
                record.synchronization().distances().get(report.agent()),
                report.gradientNorm(),
                report.seconds(),
                record.learningRates().get(report.agent()),
                record.gains().get(report.agent()),
                record.agentValidation().isEmpty()
                        ? Double.NaN
                        : record.agentValidation().get(report.agent()).meanLoss(),
                asynchrony == null ? Double.NaN : asynchrony.lastStaleness().get(report.agent()));
    }
}
