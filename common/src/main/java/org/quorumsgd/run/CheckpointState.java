package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.migration.StoredFile;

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
 * @param runStart when its run began, which tells it from other runs; null if that was not recorded
 * @param vectors .npy file to the {@link QuorumHash} of its vector
 * @param rows csv file to the SHA-256 of its bytes
 * @param asynchronous of agents that go in their own time to a server, or null
 * @param decentralized of agents without a server, or null
 * @param version of this format
 * @param selection the state of model selection, or null if there is none yet
 * @param pace null with a fixed period
 * @param rule null unless a coupling rule keeps numbers
 * @param growth null if an earlier release has written it
 */
public record CheckpointState(
        int rounds,
        long steps,
        int agents,
        long averaged,
        List<AgentPlateau> plateaus,
        long judgedAtStep,
        List<Double> success,
        @JsonProperty @Nullable Instant runStart,
        Map<String, String> vectors,
        Map<String, String> rows,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        AsynchronousNumbers asynchronous,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        DecentralizedNumbers decentralized,

        int version,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        SelectionNumbers selection,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        PaceNumbers pace,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        RuleNumbers rule,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
        GrowthNumbers growth) {
    public static final int VERSION = StoredFile.CHECKPOINT.newest();

    /**
     * What a coupling rule remembers.
     *
     * @param memories that of each group, or none
     * @param gains of the agents in the next round; none if they are those of the configuration
     */
    public record RuleNumbers(List<Map<String, Double>> memories, List<Double> gains) {}

    /**
     * What tells an exploding loss from a large one.
     *
     * @param early the peaks of the first 4, 8, 16, ... rounds
     * @param peak that of all rounds
     * @param beyond the newest rounds whose loss is far above the early ones
     * @param normWhenBeyond the parameters' length in the first of those
     */
    public record GrowthNumbers(long rounds, List<Peak> early, Peak peak, long beyond, double normWhenBeyond) {}

    /** The largest training loss, and the largest length of the agents' parameters. */
    public record Peak(double loss, double norm) {}

    /** What the plateau rule remembers of one agent. */
    public record AgentPlateau(double reference, int stalled, int divisions) {}

    /** What {@code coupling.period-rule} remembers. */
    public record PaceNumbers(
            int lastSteps,
            double lastSpread,
            double spreadSum,

            @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty @Nullable
            SteeringNumbers steering) {}

    /** What the rule {@code steered} remembers. */
    public record SteeringNumbers(double length, double bestLoss, double bestVariance, double momentumShare) {}

    public CheckpointState {
        plateaus = List.copyOf(plateaus);
        success = List.copyOf(success);
        vectors = new TreeMap<>(vectors);
        rows = new TreeMap<>(rows);
    }

    /** Returns the same state with what the run remembers beside its loop. */
    public CheckpointState with(@Nullable SelectionNumbers numbers, @Nullable GrowthNumbers itsGrowth) {
        return new CheckpointState(
                rounds,
                steps,
                agents,
                averaged,
                plateaus,
                judgedAtStep,
                success,
                runStart,
                vectors,
                rows,
                asynchronous,
                decentralized,
                version,
                numbers,
                pace,
                rule,
                itsGrowth);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    public static CheckpointState fromJson(String file, byte[] json) {
        return Json.read(file, json, CheckpointState.class, StoredFile.CHECKPOINT);
    }
}
