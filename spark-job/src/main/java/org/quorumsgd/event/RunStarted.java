package org.quorumsgd.event;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.Serializable;
import java.util.List;
import java.util.Objects;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.quorumsgd.run.Resumption;

/**
 * A run begins or goes on. If another application has trained its earlier rounds, their events follow.
 *
 * @param runId names the run in all its events
 * @param name what the user calls it
 * @param configuration the resolved configuration as HOCON text
 * @param parameters n, the length of the parameter vector
 * @param rounds how many are planned
 * @param startMillis time since the epoch at which its first round was begun
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RunStarted(
        String runId,
        String name,
        String algorithm,
        int agents,
        long parameters,
        long rounds,
        String configuration,
        long startMillis,
        Origin origin)
        implements SparkListenerEvent, Serializable {
    /** Event logs of earlier versions have no origin. */
    public RunStarted {
        origin = Objects.requireNonNullElse(origin, Origin.UNKNOWN);
    }

    /**
     * What happened to a run before this event.
     *
     * @param report the path that its report has when it has ended; empty if that is not known
     * @param resumptions the last of them leads to this event
     * @param kept whether an earlier application has trained it to its end, so that its events only recall that
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Origin(String report, List<Resumption.Mark> resumptions, boolean kept) implements Serializable {
        public static final Origin UNKNOWN = new Origin("", List.of(), false);

        public Origin {
            report = Objects.requireNonNullElse(report, "");
            resumptions = resumptions == null ? List.of() : List.copyOf(resumptions);
        }

        /** Returns the last round that was trained before. */
        public long lastRound() {
            return kept
                    ? Long.MAX_VALUE
                    : resumptions.isEmpty()
                            ? 0
                            : resumptions.get(resumptions.size() - 1).afterRound();
        }
    }
}
