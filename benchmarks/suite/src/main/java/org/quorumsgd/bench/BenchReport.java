package org.quorumsgd.bench;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Json;

/**
 * What a benchmark was run on and what came out: {@code bench.json}.
 *
 * @param seconds wall time of all
 * @param quick whether the short form was run
 * @param leftOut comparisons that were asked for and could not be made, with the reason
 */
public record BenchReport(
        Instant start,
        double seconds,
        boolean quick,
        @JsonProperty @Nullable String commit,
        Map<String, String> machine,
        Map<String, String> versions,
        List<Row> rows,
        List<Measurements> contenders,
        Map<String, String> leftOut) {

    public BenchReport {
        start = start.truncatedTo(ChronoUnit.MILLIS);
        machine = ordered(machine);
        versions = ordered(versions);
        rows = List.copyOf(rows);
        contenders = List.copyOf(contenders);
        leftOut = ordered(leftOut);
    }

    /** One line of the table, with the columns of {@link BenchTable}; side, target and met are null without a target. */
    public record Row(
            String comparison,
            String what,
            String unit,
            double median,
            double minimum,
            double maximum,
            int samples,
            @JsonProperty @Nullable String side,
            @JsonProperty @Nullable Double target,
            @JsonProperty @Nullable Boolean met) {}

    /**
     * Every value that a contender measured.
     *
     * @param parameters trained parameters of its network, 0 without one
     * @param amount rounds or steps of each value
     */
    public record Measurements(
            String comparison,
            String name,
            String description,
            long parameters,
            String unit,
            int amount,
            List<Double> values) {
        public Measurements {
            values = List.copyOf(values);
        }
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** Reads what {@link #toJson} wrote; properties of later versions are passed over. */
    public static BenchReport fromJson(String file, byte[] json) {
        return Json.read(file, json, BenchReport.class);
    }

    private static Map<String, String> ordered(Map<String, String> map) {
        return Collections.unmodifiableMap(new LinkedHashMap<>(map));
    }
}
