package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/**
 * {@code checkpoints/round-.../state.json}: what a checkpoint holds. The vectors stand beside it as .npy files, the rows of the
 * tables in {@code checkpoints/rows}.
 *
 * @param rounds rounds completed
 * @param steps local steps that each agent has done
 * @param averaged values that the reported average holds
 * @param plateaus what the plateau rule remembers, in agent order
 * @param judgedAtStep local step at which the agents' success was last judged
 * @param success its measures, in agent order; empty before the first judgement
 * @param experimentSha256 of what decides the bits of a round, configuration and data
 * @param vectors .npy file to the {@link QuorumHash} of its vector
 * @param rows csv file to the SHA-256 of its bytes
 * @param asynchronous of agents that go in their own time to a server, or null
 * @param decentralized of agents without a server, or null
 * @param version of this format; version 1 did not write it and had no selection
 * @param selection the state of model selection, or null if there is none yet
 * @param pace null with a fixed period, as always before version 3
 * @param rule null unless a coupling rule keeps numbers, as always before version 5
 */
public record CheckpointState(
        int rounds,
        long steps,
        int agents,
        long averaged,
        List<AgentPlateau> plateaus,
        long judgedAtStep,
        List<Double> success,
        String experimentSha256,
        Map<String, String> vectors,
        Map<String, String> rows,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        AsynchronousNumbers asynchronous,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        DecentralizedNumbers decentralized,

        @JsonProperty @Nullable Integer version,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        SelectionNumbers selection,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        PaceNumbers pace,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        RuleNumbers rule) {
    /** The newest format. A state is written in the oldest one that holds it, from 3 on. */
    public static final int VERSION = 5;

    /**
     * What a coupling rule remembers.
     *
     * @param memories that of each group, or none
     * @param gains of the agents in the next round; none if they are those of the configuration
     */
    public record RuleNumbers(List<Map<String, Double>> memories, List<Double> gains) {}

    /** What the plateau rule remembers of one agent. */
    public record AgentPlateau(double reference, int stalled, int divisions) {}

    /** What {@code coupling.period-rule} remembers. */
    public record PaceNumbers(
            int lastSteps,
            double lastSpread,
            double spreadSum,

            @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
            SteeringNumbers steering) {
        /** Makes those of a run that is not steered. */
        public PaceNumbers(int lastSteps, double lastSpread, double spreadSum) {
            this(lastSteps, lastSpread, spreadSum, null);
        }
    }

    /** What the rule {@code steered} remembers, from version 4 on. */
    public record SteeringNumbers(
            double length, double bestLoss, double bestVariance, double momentumShare, double gradientNorm) {}

    /** Returns the oldest format that holds a state with this pace. */
    public static int versionFor(@Nullable PaceNumbers pace) {
        return pace != null && pace.steering != null ? 4 : 3;
    }

    public CheckpointState {
        plateaus = List.copyOf(plateaus);
        success = List.copyOf(success);
        vectors = new TreeMap<>(vectors);
        rows = new TreeMap<>(rows);
    }

    /** Makes a state with the components of version 4. */
    public CheckpointState(
            int rounds,
            long steps,
            int agents,
            long averaged,
            List<AgentPlateau> plateaus,
            long judgedAtStep,
            List<Double> success,
            String experimentSha256,
            Map<String, String> vectors,
            Map<String, String> rows,
            @Nullable AsynchronousNumbers asynchronous,
            @Nullable DecentralizedNumbers decentralized,
            @Nullable Integer version,
            @Nullable SelectionNumbers selection,
            @Nullable PaceNumbers pace) {
        this(
                rounds,
                steps,
                agents,
                averaged,
                plateaus,
                judgedAtStep,
                success,
                experimentSha256,
                vectors,
                rows,
                asynchronous,
                decentralized,
                version,
                selection,
                pace,
                null);
    }

    /** Makes a state with the components of version 2. */
    public CheckpointState(
            int rounds,
            long steps,
            int agents,
            long averaged,
            List<AgentPlateau> plateaus,
            long judgedAtStep,
            List<Double> success,
            String experimentSha256,
            Map<String, String> vectors,
            Map<String, String> rows,
            @Nullable AsynchronousNumbers asynchronous,
            @Nullable DecentralizedNumbers decentralized,
            @Nullable Integer version,
            @Nullable SelectionNumbers selection) {
        this(
                rounds,
                steps,
                agents,
                averaged,
                plateaus,
                judgedAtStep,
                success,
                experimentSha256,
                vectors,
                rows,
                asynchronous,
                decentralized,
                version,
                selection,
                null);
    }

    /** Makes a state without model selection. */
    public CheckpointState(
            int rounds,
            long steps,
            int agents,
            long averaged,
            List<AgentPlateau> plateaus,
            long judgedAtStep,
            List<Double> success,
            String experimentSha256,
            Map<String, String> vectors,
            Map<String, String> rows,
            @Nullable AsynchronousNumbers asynchronous,
            @Nullable DecentralizedNumbers decentralized) {
        this(
                rounds,
                steps,
                agents,
                averaged,
                plateaus,
                judgedAtStep,
                success,
                experimentSha256,
                vectors,
                rows,
                asynchronous,
                decentralized,
                versionFor(null),
                null);
    }

    /** Returns the same state with that of model selection. */
    public CheckpointState with(@Nullable SelectionNumbers numbers) {
        return new CheckpointState(
                rounds,
                steps,
                agents,
                averaged,
                plateaus,
                judgedAtStep,
                success,
                experimentSha256,
                vectors,
                rows,
                asynchronous,
                decentralized,
                rule == null ? versionFor(pace) : VERSION,
                numbers,
                pace,
                rule);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    public static CheckpointState fromJson(String file, byte[] json) {
        CheckpointState state = Json.read(file, json, CheckpointState.class);
        if (state.version != null && state.version > VERSION) {
            throw InvalidInputException.of("Invalid version of " + file + ": " + state.version + " (expected at most "
                    + VERSION + "; this file needs a newer Quorum)");
        }
        return state;
    }
}
