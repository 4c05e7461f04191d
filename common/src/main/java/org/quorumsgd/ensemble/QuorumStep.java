package org.quorumsgd.ensemble;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.measure.CentreAndSpread;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.Slice;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Piecewise;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * All that a round does with long vectors once the agents have stepped: centres, quorum variable, average, distances.
 *
 * @param gains of the round to come
 * @param update null where the quorum variable rests
 * @param averaged how many values the average holds so far
 * @param step local step with which the round ends
 * @param back that of the way to the agents, to which the quorum variable's moves are rounded
 * @param measures see {@link QuorumLoop#measureInExchange}
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares steps
record QuorumStep(
        double[] gains,
        @Nullable Update update,
        Reporting reporting,
        long averaged,
        long step,
        Merging merging,
        Compression back,
        @Nullable SliceFunction measures)
        implements SliceFunction {

    /**
     * @param centreMove |xbar' - xbar|
     * @param fromQuorum |xbar' - q|; 0 for fewer than three agents, which do not repay that pass
     */
    record Taken(
            CommonVectors vectors,
            double quorumNorm,
            double centreMove,
            double fromQuorum,
            Synchronization synchronization,
            List<ExactSum> measured) {}

    /** @param centre the agents' plain mean, in which embeddings are undiluted */
    record Gathered(CommonVectors before, CentreAndSpread spread, CommonVectors means, Vector centre, Slice slice) {
        static Gathered of(int begin, List<Vector> inputs, double[] gains, Merging merging) {
            List<Vector> agents = inputs.subList(0, gains.length);
            CommonVectors before = CommonVectors.of(inputs.subList(2 * gains.length, inputs.size()));
            CentreAndSpread spread = CentreAndSpread.of(agents);
            CommonVectors means = CommonVectors.means(spread.centre(), inputs.subList(0, 2 * gains.length), gains);
            Vector centre =
                    merging.undiluted(begin, means.centre(), before.quorum().quorum(), agents);
            Vector weighted = means.weightedCentre() == means.centre()
                    ? centre
                    : merging.undiluted(
                            begin, means.weightedCentre(), before.quorum().quorum(), agents);
            Slice slice = new Slice(begin, List.copyOf(agents), weighted, before.weightedCentre(), before.quorum());
            return new Gathered(before, spread, means, centre, slice);
        }
    }

    /** @param inputs p positions, p velocities, and the common vectors before the round */
    Taken take(VectorStore store, List<Vector> inputs, boolean isPiecewise) {
        Result result = store.map("exchange", inputs, isPiecewise ? new Piecewise(this) : this);
        int own = 5 + gains.length;
        return new Taken(
                CommonVectors.of(result.vectors()),
                Math.sqrt(result.sum(0)),
                Math.sqrt(result.sum(1)),
                Math.sqrt(result.sum(2)),
                Synchronization.of(result.sums().subList(3, own)),
                result.sums().subList(own, result.sums().size()));
    }

    @Override
    public Result apply(int begin, List<Vector> inputs) {
        Gathered gathered = Gathered.of(begin, inputs, gains, merging);
        CommonVectors before = gathered.before;
        CommonVectors means = gathered.means;
        CentreAndSpread spread = gathered.spread;
        QuorumState quorum = update == null ? before.quorum() : update.next(gathered.slice);
        if (update != null && !back.isNone()) {
            float[] rounded = back.rounded(
                    quorum.quorum().hostValues(), before.quorum().quorum().hostValues());
            quorum = new QuorumState(HeapVector.owning(rounded), quorum.rate(), quorum.squares());
        }
        Vector source = reporting.sourceOf(quorum.quorum(), gathered.centre);
        Reporting.Average average = reporting.next(new Reporting.Average(before.average(), averaged), source, step);

        List<ExactSum> squares = Synchronization.squares(spread, quorum.quorum());
        List<ExactSum> sums = new ArrayList<>();
        sums.add(quorum.quorum() == spread.centre() ? squares.get(0) : Slices.squaredNorm(quorum.quorum()));
        sums.add(Slices.squaredDistance(means.centre(), before.centre()));
        sums.add(
                gains.length < 3
                        ? ExactSum.of(0)
                        : Slices.squaredDistance(means.centre(), before.quorum().quorum()));
        sums.addAll(squares);
        if (measures != null) {
            List<Vector> measured = new ArrayList<>(List.of(means.centre()));
            measured.addAll(gathered.slice.agents());
            sums.addAll(measures.apply(begin, measured).sums());
        }
        return new Result(means.with(quorum, average.vector()).list(), sums);
    }
}
