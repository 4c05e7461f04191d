package org.quorumsgd.ui;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.spark.util.kvstore.KVIndex;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.event.RunSummarized;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Summary;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The results of an ended run in Spark's store. They have a row of their own because they are large and written once. */
record ResultRow(String runId, String summary, String evaluation) {
    private static final Logger LOG = LoggerFactory.getLogger(ResultRow.class);

    static ResultRow of(RunSummarized event) {
        return new ResultRow(
                event.runId(),
                Objects.requireNonNullElse(event.summary(), ""),
                Objects.requireNonNullElse(event.evaluation(), ""));
    }

    @KVIndex
    public String key() {
        return runId;
    }

    Optional<Summary> readSummary() {
        return read("summary", summary, Summary::fromJson);
    }

    Optional<EvaluationReport> readEvaluation() {
        return read("evaluation", evaluation, EvaluationReport::fromJson);
    }

    /** An event log may come from a later version; the rest of its run is shown all the same. */
    private <T> Optional<T> read(String what, String json, BiFunction<String, byte[], T> reader) {
        try {
            return json.isEmpty()
                    ? Optional.empty()
                    : Optional.of(reader.apply(what, json.getBytes(StandardCharsets.UTF_8)));
        } catch (InvalidInputException e) {
            LOG.warn("The tab leaves out a result of {}. {}", runId, e.getMessage());
            return Optional.empty();
        }
    }
}
