package org.quorumsgd.training.session;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.measure.BlockSpread;
import org.quorumsgd.measure.PairwiseDistance;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * Measures of a round that cost passes over all parameters and are therefore taken for logged rounds only.
 *
 * @param pairwiseMaximum see {@link PairwiseDistance}
 * @param blocks of the parameter vector
 * @param blockSpread of each of them, see {@link BlockSpread}
 */
public record RoundDetail(double pairwiseMaximum, List<ParameterBlock> blocks, List<Double> blockSpread) {

    public static RoundDetail of(RoundRecord record, List<ParameterBlock> blocks) {
        return of(
                VectorStore.HEAP,
                record.reports().stream()
                        .<Vector>map(AgentReport::positionVector)
                        .toList(),
                record.centre(),
                blocks);
    }

    /** Combines the measures within groups: the largest of their distances and the mean of their spreads. */
    static RoundDetail within(List<RoundDetail> groups) {
        List<ParameterBlock> blocks = groups.get(0).blocks;
        return new RoundDetail(
                groups.stream().mapToDouble(RoundDetail::pairwiseMaximum).max().orElseThrow(),
                blocks,
                IntStream.range(0, blocks.size())
                        .mapToObj(block -> groups.stream()
                                        .mapToDouble(group -> group.blockSpread.get(block))
                                        .sum()
                                / groups.size())
                        .toList());
    }

    /** The same wherever the vectors lie. */
    public static RoundDetail of(
            VectorStore store, List<Vector> positions, Vector centre, List<ParameterBlock> blocks) {
        List<Vector> inputs = new ArrayList<>(List.of(centre));
        inputs.addAll(positions);
        return of(store, positions, store.map("distances", inputs, sums(blocks)).sums(), blocks);
    }

    /** Returns the pass over the centre and the positions. */
    static SliceFunction sums(List<ParameterBlock> blocks) {
        return (begin, slices) -> {
            List<HeapVector> x = slices.stream()
                    .skip(1)
                    .map(slice -> HeapVector.owning(slice.hostValues()))
                    .toList();
            List<ExactSum> sums = new ArrayList<>(BlockSpread.sums(begin, x, slices.get(0), blocks));
            sums.addAll(PairwiseDistance.firstLook(x));
            return SliceFunction.Result.of(sums);
        };
    }

    /** Completes the measures after that pass. */
    static RoundDetail of(VectorStore store, List<Vector> positions, List<ExactSum> sums, List<ParameterBlock> blocks) {
        return new RoundDetail(
                PairwiseDistance.maximum(store, positions, sums.subList(blocks.size(), sums.size())),
                blocks,
                sums.stream().limit(blocks.size()).map(ExactSum::value).toList());
    }
}
