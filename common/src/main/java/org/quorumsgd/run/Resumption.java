package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.Serializable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * One {@code --resume} or restart of a run.
 *
 * @param at when
 * @param afterRound rounds of the checkpoint that it went on from; 0 when none was intact
 * @param commit the version-control commit of the code that went on, or null when it is not known
 * @param restart why the run went back by itself; null for {@code --resume}
 */
public record Resumption(
        Instant at,
        int afterRound,
        @JsonProperty @Nullable String commit,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Restart restart) {
    public Resumption {
        at = at.truncatedTo(ChronoUnit.MILLIS);
    }

    /** What events and pages have of it. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Mark(long atMillis, int afterRound, boolean restart) implements Serializable {}

    public Mark mark() {
        return new Mark(at.toEpochMilli(), afterRound, restart != null);
    }
}
