package org.quorumsgd.ensemble;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.schedule.Pace;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * All that the driver carries from round to round beside the agents themselves; immutable.
 *
 * @param rounds done so far
 * @param average the reported vector, shape (n,)
 * @param averaged how many values the average holds
 * @param plateaus one an agent
 * @param pace null with a fixed period
 */
public record LoopState(
        int rounds,
        QuorumState quorum,
        Vector average,
        long averaged,
        List<Plateau.State> plateaus,
        Judgement judgement,
        @Nullable Pace pace,
        RuleState rule)
        implements TrainingState {
    /** Makes the state of a run with a fixed period. */
    public LoopState(
            int rounds,
            QuorumState quorum,
            Vector average,
            long averaged,
            List<Plateau.State> plateaus,
            Judgement judgement) {
        this(rounds, quorum, average, averaged, plateaus, judgement, null, RuleState.NONE);
    }

    public LoopState {
        plateaus = List.copyOf(plateaus);
    }

    /** Returns its long vectors. */
    public List<Vector> vectors() {
        return List.of(quorum.quorum(), quorum.rate(), quorum.squares(), average);
    }

    LoopState withPlateaus(List<Plateau.State> others) {
        return new LoopState(rounds, quorum, average, averaged, others, judgement, pace, rule);
    }

    /** The same with vectors of a store. */
    LoopState in(VectorStore store) {
        QuorumState held =
                new QuorumState(store.hold(quorum.quorum()), store.hold(quorum.rate()), store.hold(quorum.squares()));
        return new LoopState(rounds, held, store.hold(average), averaged, plateaus, judgement, pace, rule);
    }
}
