package org.quorumsgd.suite;

import java.util.function.ToDoubleFunction;
import org.quorumsgd.vector.Slices;

/**
 * What a sharded round of QSGD takes beyond the agents' steps, from parts that are measured one by one. With E executors of one core
 * and S = min(E, slices) that share the slices:
 *
 * <pre>
 *   jobs + p task + n (fetch + (p / E) (read + write)) + (n / S) ((p + 1) sum + write)
 * </pre>
 *
 * An executor fetches the signal; an agent reads its position and writes the new one; each slice is summed over all agents and the old
 * centre, and written.
 */
final class RoundCost {
    private static final String A_COORDINATE = "core-ns";

    enum Part {
        JOBS("the jobs of a round", "ms"),
        TASK("an agent's task", "ms"),
        READ("a coordinate read where it lies", A_COORDINATE),
        FETCH("a coordinate fetched from its slice", A_COORDINATE),
        WRITE("a coordinate written", A_COORDINATE),
        SUM("a coordinate gathered and summed", A_COORDINATE),
        /** Not of the model, but its limit. */
        BARE("all copies of a coordinate without Spark", A_COORDINATE);

        final String text;
        final String unit;

        Part(String text, String unit) {
            this.text = text;
            this.unit = unit;
        }
    }

    private RoundCost() {}

    static double millis(ToDoubleFunction<Part> part, int parameters, int agents, int executors) {
        double write = part.applyAsDouble(Part.WRITE);
        double ofAgents = part.applyAsDouble(Part.FETCH) + agents * (part.applyAsDouble(Part.READ) + write) / executors;
        double ofSlices =
                ((agents + 1) * part.applyAsDouble(Part.SUM) + write) / Math.min(executors, Slices.count(parameters));
        return part.applyAsDouble(Part.JOBS)
                + agents * part.applyAsDouble(Part.TASK)
                + 1e-6 * parameters * (ofAgents + ofSlices);
    }
}
