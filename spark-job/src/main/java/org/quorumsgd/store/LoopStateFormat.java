package org.quorumsgd.store;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.ensemble.LoopState;
import org.quorumsgd.ensemble.RuleState;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.run.CheckpointState;
import org.quorumsgd.schedule.Pace;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.schedule.Steering;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** The numbers of a {@link LoopState} as a checkpoint's {@code state.json} has them; its vectors are files of their own. */
final class LoopStateFormat {
    private static final String QUORUM = "quorum.npy";
    private static final String QUORUM_RATE = "quorum-rate.npy";
    /** There for dynamics that keep them. */
    private static final String QUORUM_SQUARES = "quorum-squares.npy";

    private static final String AVERAGE = "average.npy";

    private LoopStateFormat() {}

    static Map<String, Vector> vectors(LoopState state) {
        Map<String, Vector> vectors = new TreeMap<>(Map.of(
                QUORUM, state.quorum().quorum(), QUORUM_RATE, state.quorum().rate(), AVERAGE, state.average()));
        if (state.quorum().squares().length() > 0) {
            vectors.put(QUORUM_SQUARES, state.quorum().squares());
        }
        return vectors;
    }

    static boolean isOfDriver(String name) {
        return Set.of(QUORUM, QUORUM_RATE, QUORUM_SQUARES, AVERAGE).contains(name);
    }

    static CheckpointState write(
            LoopState state, long steps, Instant runStart, Map<String, String> vectors, Map<String, String> rows) {
        List<CheckpointState.AgentPlateau> plateaus = state.plateaus().stream()
                .map(each -> new CheckpointState.AgentPlateau(each.reference(), each.stalled(), each.divisions()))
                .toList();
        CheckpointState.PaceNumbers pace = numbers(state.pace());
        CheckpointState.RuleNumbers rule = state.rule().equals(RuleState.NONE)
                ? null
                : new CheckpointState.RuleNumbers(
                        state.rule().memories(), state.rule().gains());
        return new CheckpointState(
                state.rounds(),
                steps,
                plateaus.size(),
                state.averaged(),
                plateaus,
                state.judgement().step(),
                state.judgement().measures(),
                runStart,
                vectors,
                rows,
                null,
                null,
                CheckpointState.VERSION,
                null,
                pace,
                rule,
                null);
    }

    private static CheckpointState.@Nullable PaceNumbers numbers(@Nullable Pace pace) {
        if (pace == null) {
            return null;
        }
        Steering.State own = pace.steering();
        return new CheckpointState.PaceNumbers(
                pace.lastSteps(),
                pace.lastSpread(),
                pace.spreadSum(),
                own == null
                        ? null
                        : new CheckpointState.SteeringNumbers(
                                own.length(), own.bestLoss(), own.bestVariance(), own.momentumShare()));
    }

    /** @param vectors by the names of their files */
    static LoopState read(CheckpointState state, Function<String, Vector> vectors) {
        QuorumState quorum = new QuorumState(
                vectors.apply(QUORUM),
                vectors.apply(QUORUM_RATE),
                state.vectors().containsKey(QUORUM_SQUARES) ? vectors.apply(QUORUM_SQUARES) : HeapVector.zeros(0));
        return read(state, quorum, vectors.apply(AVERAGE));
    }

    static LoopState read(CheckpointState state, QuorumState quorum, Vector average) {
        return new LoopState(
                state.rounds(),
                quorum,
                average,
                state.averaged(),
                state.plateaus().stream()
                        .map(each -> new Plateau.State(each.reference(), each.stalled(), each.divisions()))
                        .toList(),
                new Judgement(state.judgedAtStep(), state.success()),
                pace(state),
                rule(state));
    }

    private static RuleState rule(CheckpointState state) {
        CheckpointState.RuleNumbers rule = state.rule();
        if (rule == null) {
            return RuleState.NONE;
        }
        if (!rule.gains().isEmpty()) {
            StateChecks.size("gains", rule.gains(), state.agents());
        }
        return new RuleState(rule.memories(), rule.gains());
    }

    private static @Nullable Pace pace(CheckpointState state) {
        CheckpointState.PaceNumbers pace = state.pace();
        if (pace == null) {
            return null;
        }
        StateChecks.require(
                pace.lastSteps() >= 1 && pace.lastSteps() <= state.steps(),
                "last_steps",
                pace.lastSteps(),
                "1 to " + state.steps());
        CheckpointState.SteeringNumbers own = pace.steering();
        if (own != null) {
            StateChecks.require(own.length() >= 1, "length", own.length(), "at least 1");
        }
        return new Pace(
                state.steps(),
                pace.lastSteps(),
                pace.lastSpread(),
                pace.spreadSum(),
                own == null
                        ? null
                        : new Steering.State(own.length(), own.bestLoss(), own.bestVariance(), own.momentumShare()));
    }
}
