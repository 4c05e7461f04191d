package org.quorumsgd.event;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.io.Serializable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;

/**
 * A logged round is over. Its measures are properties of the event, named as the columns of {@code rounds.csv}, in camel case; NaN, or
 * absent in event logs of earlier versions, is not measured.
 */
public final class RoundCompleted implements SparkListenerEvent, Serializable {
    private static final long serialVersionUID = 1L;
    private static final Pattern LETTER = Pattern.compile("_(.)");
    private static final Map<String, String> PROPERTIES = RoundsTable.SCHEMA.columns().stream()
            .map(Column::name)
            .collect(Collectors.toMap(
                    Function.identity(),
                    column -> LETTER.matcher(column)
                            .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT))));

    @JsonProperty
    private final String runId;

    @JsonProperty
    private final List<Agent> agents;

    @JsonProperty
    private final List<Layer> layers;

    @JsonProperty
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    private final Map<String, Double> ownMetrics = new LinkedHashMap<>();

    private final Map<String, Object> measures = new LinkedHashMap<>();

    @JsonCreator
    RoundCompleted(
            @JsonProperty("runId") String runId,
            @JsonProperty("agents") @Nullable List<Agent> agents,
            @JsonProperty("layers") @Nullable List<Layer> layers) {
        this.runId = runId;
        this.agents = Objects.requireNonNullElse(agents, List.of());
        this.layers = Objects.requireNonNullElse(layers, List.of());
    }

    /**
     * The event of a round.
     *
     * @param round its row in {@code rounds.csv}
     * @param agents in agent order
     * @param layers in the order of the parameter vector
     */
    public static RoundCompleted of(String runId, Row round, List<Agent> agents, List<Layer> layers) {
        RoundCompleted event = new RoundCompleted(runId, agents, layers);
        for (Column column : RoundsTable.SCHEMA.columns()) {
            event.measured(property(column), Objects.requireNonNullElse(round.cell(column), Double.NaN));
        }
        return event;
    }

    /** What is no number is a property of a later version and passed over. */
    @JsonAnySetter
    private void measured(String property, @Nullable Object value) {
        if (value instanceof Number) {
            measures.put(property, value);
        } else if (value instanceof String text && text.matches("NaN|-?Infinity")) {
            measures.put(property, Double.valueOf(text));
        }
    }

    @JsonAnyGetter
    private Map<String, Object> measures() {
        return measures;
    }

    public String runId() {
        return runId;
    }

    /** Rounds completed since the run began. */
    public long round() {
        return (long) value(RoundsTable.ROUND);
    }

    /** A measure of the round; NaN where it was not taken. */
    public double value(Column column) {
        return measures.get(property(column)) instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    /** Adds the numbers that a PyTorch model computes for itself, named as in {@code metrics.csv}, and returns this event. */
    public RoundCompleted withOwnMetrics(Map<String, Double> values) {
        ownMetrics.putAll(values);
        return this;
    }

    public Map<String, Double> ownMetrics() {
        return Collections.unmodifiableMap(ownMetrics);
    }

    public List<Agent> agents() {
        return agents;
    }

    public List<Layer> layers() {
        return layers;
    }

    private static String property(Column column) {
        return PROPERTIES.getOrDefault(column.name(), column.name());
    }

    /**
     * One agent's measures.
     *
     * @param staleness of its last commit where agents go in their own time, 0 before its first; otherwise NaN
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Agent(
            int agent,
            String host,
            @Nullable String device,
            double trainLoss,
            double distanceToCenter,
            double gradientNorm,
            double computeSeconds,
            double learningRate,
            double couplingGain,
            double validationLoss,
            @JsonDeserialize(using = NanWhereAbsent.class) double staleness)
            implements Serializable {}

    /** The spread over one block of the parameter vector. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Layer(String block, double spread) implements Serializable {}
}
