package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.migration.StoredFile;

/**
 * What a run is made of, enough to repeat it: {@code manifest.json}. Credentials, which it does not take to repeat it, are masked.
 *
 * @param configuration the resolved configuration, nested as in its file
 * @param configurationSha256 identifies the resolved configuration: equal for equal values of all keys
 * @param commit the version-control commit of the code, or null when it is not known
 * @param parameters length n of the parameter vector
 * @param versions component to version, such as {@code spark -> 3.5.5}
 * @param dataSha256 data file to the SHA-256 of its bytes
 * @param lateReports how often an agent's earlier report stood in for a late one, see {@code deadline.action}
 * @param replays directory of the run on a real clock whose order of commits this one repeats, or null
 * @param computing what else the bits depend on, by name: processor, threads, variables that native libraries read; empty in
 *     manifests of earlier versions
 * @param cluster master, application id, executors, as Spark names them
 * @param start when the first round was begun
 * @param resumptions each time that the run went on after an interruption or a crash, in order
 * @param choices the settings that Quorum has chosen, with the placement
 * @param dataChecksums checksums of a table that, unlike its SHA-256, do not depend on the agents; they tell whether two runs had the same data
 * @param begunWith the {@link #release} that began the run, or null if no other has continued it
 * @param quirks what sets the run apart from a new one
 * @param failure null, or what ended the run before its time; round, agent and quantity when it diverged
 */
@JsonPropertyOrder({
    "format",
    "run_id",
    "name",
    "status",
    "failure",
    "start",
    "resumptions",
    "end",
    "agents",
    "parameters",
    "late_reports",
    "bit_exact"
})
public record Manifest(
        String runId,
        String name,
        RunStatus status,
        @JsonProperty @Nullable String failure,
        Instant start,
        @JsonProperty List<Resumption> resumptions,
        @JsonProperty @Nullable Instant end,
        int agents,
        long parameters,
        @JsonProperty Long lateReports,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        String replays,

        long seed,
        @JsonProperty @Nullable String commit,
        @JsonProperty Map<String, String> versions,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonProperty
        Map<String, String> computing,

        @JsonProperty Map<String, Object> cluster,
        @JsonProperty Map<String, String> dataSha256,
        @JsonProperty String configurationSha256,
        @JsonProperty Map<String, Object> configuration,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonProperty
        List<ChosenSetting> choices,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonProperty
        Map<String, String> dataChecksums,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        String begunWith,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonProperty
        Set<Quirk> quirks) {

    /** The entry of {@code dataChecksums} that depends on all selected columns and on the split. The others are of single columns. */
    public static final String ROWS = "rows";

    /** The entry of {@code computing} that lists {@link #kernels}. */
    public static final String KERNELS = "kernels";

    /** The entry of {@code computing} that names an operator whose sums have no fixed order. */
    public static final String NONDETERMINISTIC = "nondeterministic";

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public int format() {
        return StoredFile.MANIFEST.newest();
    }

    /** Names the build of Quorum that has written it. */
    public String release() {
        return release(versions.getOrDefault("quorum", "unknown"), commit);
    }

    public static String release(String version, @Nullable String commit) {
        return commit == null
                ? version
                : version + " (commit " + commit.substring(0, Math.min(8, commit.length())) + ")";
    }

    public Manifest {
        Objects.requireNonNull(runId, "run_id");
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(status, "status");
        start = start.truncatedTo(ChronoUnit.MILLIS);
        resumptions = resumptions == null ? List.of() : List.copyOf(resumptions); // earlier versions wrote none
        end = end == null ? null : end.truncatedTo(ChronoUnit.MILLIS);
        failure = failure == null ? null : Secrets.masked(failure);
        lateReports = Objects.requireNonNullElse(lateReports, 0L); // of a run of an older version
        replays = replays == null ? null : Secrets.masked(replays);
        versions = ordered(versions);
        computing = ordered(computing);
        cluster = ordered(cluster);
        dataSha256 = ordered(dataSha256);
        dataChecksums = ordered(dataChecksums);
        configuration = ordered(configuration);
        choices = choices == null ? List.of() : List.copyOf(choices);
        quirks = quirks == null ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(quirks));
    }

    /** Makes that of a new run that replays none, reads no table and has no choices. */
    public Manifest(
            String runId,
            String name,
            RunStatus status,
            @Nullable String failure,
            Instant start,
            List<Resumption> resumptions,
            @Nullable Instant end,
            int agents,
            long parameters,
            Long lateReports,
            long seed,
            @Nullable String commit,
            Map<String, String> versions,
            Map<String, Object> cluster,
            Map<String, String> dataSha256,
            String configurationSha256,
            Map<String, Object> configuration) {
        this(
                runId,
                name,
                status,
                failure,
                start,
                resumptions,
                end,
                agents,
                parameters,
                lateReports,
                null,
                seed,
                commit,
                versions,
                Map.of(),
                cluster,
                dataSha256,
                configurationSha256,
                configuration,
                List.of(),
                Map.of(),
                null,
                Set.of());
    }

    /**
     * Whether the result is a function of configuration, seed and data alone: no report was late, commits did not come in an order
     * of their own, and all agents computed with the same, deterministic native kernels.
     */
    @JsonProperty(value = "bit_exact", access = JsonProperty.Access.READ_ONLY)
    public boolean bitExact() {
        return lateReports == 0
                && kernels().size() <= 1
                && !computing.containsKey(NONDETERMINISTIC)
                && !ClockName.REAL.label().equals(configuration.get(Keys.CLOCK.name()));
    }

    /**
     * Refuses the model of a run that is not done.
     *
     * @param awaitsGate whether a nightly batch has yet to check it
     * @param option what opens it all the same
     */
    public void requireDone(String directory, boolean awaitsGate, String option) {
        if (status != RunStatus.DONE || awaitsGate) {
            String state = status == RunStatus.DONE
                    ? "the gate has not checked this model"
                    : "its status is " + status.name().toLowerCase(Locale.ROOT);
            throw InvalidInputException.of("Invalid run directory: " + directory + " (expected a finished run; " + state
                    + ", so resume it, or open it with " + option + ")");
        }
    }

    /** Returns the kinds of native kernels that agents have computed with; each kind rounds differently. */
    public List<String> kernels() {
        String all = computing.get(KERNELS);
        return all == null ? List.of() : List.of(all.split("; ", -1));
    }

    /** Returns the manifest after agents have computed with these kinds of kernels too. */
    public Manifest withKernels(Collection<String> more) {
        Set<String> all = new TreeSet<>(kernels());
        all.addAll(more);
        Map<String, String> settings = new TreeMap<>(computing);
        if (!all.isEmpty()) {
            settings.put(KERNELS, String.join("; ", all));
        }
        return computedWith(settings);
    }

    /** The manifest with what else the bits depend on. */
    public Manifest computedWith(Map<String, String> itsComputing) {
        return with(lateReports, status, end, failure, itsComputing);
    }

    /** The manifest of the run as it stands after its end. */
    public Manifest ended(RunStatus endStatus, Instant endTime, @Nullable String endFailure) {
        return with(lateReports, endStatus, endTime, endFailure, computing);
    }

    /** The manifest after so many late reports. */
    public Manifest withLateReports(long count) {
        return with(count, status, end, failure, computing);
    }

    private Manifest with(
            long newLateReports,
            RunStatus newStatus,
            @Nullable Instant newEnd,
            @Nullable String newFailure,
            Map<String, String> newComputing) {
        return new Manifest(
                runId,
                name,
                newStatus,
                newFailure,
                start,
                resumptions,
                newEnd,
                agents,
                parameters,
                newLateReports,
                replays,
                seed,
                commit,
                versions,
                newComputing,
                cluster,
                dataSha256,
                configurationSha256,
                configuration,
                choices,
                dataChecksums,
                begunWith,
                quirks);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** Reads a manifest of any release. Unknown properties are passed over. */
    public static Manifest fromJson(String file, byte[] json) {
        return Json.read(file, json, Manifest.class, StoredFile.MANIFEST);
    }

    private static <V> Map<String, V> ordered(@Nullable Map<String, V> map) {
        return map == null ? Map.of() : Collections.unmodifiableMap(Secrets.masked(map));
    }
}
