package org.example;

import java.util.Arrays;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** Agents begin each round at their mean, without the smallest and largest values of each coordinate. */
public final class TrimmedMean implements CouplingRule {
    private static final long serialVersionUID = 1L;

    /** The share of the agents that is left out on each side; 0.5 gives the median. */
    private final double trim;

    public TrimmedMean(RuleSettings settings) {
        trim = settings.number("trim", 0.25, 0, 0.5);
    }

    @Override
    public Update update(Round round) {
        int agents = round.losses().length;
        int cut = Math.min((int) (trim * agents), (agents - 1) / 2);
        return slice -> {
            float[][] values = slice.agents().stream().map(Vector::hostValues).toArray(float[][]::new);
            float[] sorted = new float[agents];
            float[] mean = new float[slice.length()];
            for (int i = 0; i < mean.length; i++) {
                for (int agent = 0; agent < agents; agent++) {
                    sorted[agent] = values[agent][i];
                }
                Arrays.sort(sorted);
                double sum = 0;
                for (int rank = cut; rank < agents - cut; rank++) {
                    sum += sorted[rank];
                }
                mean[i] = (float) (sum / (agents - 2 * cut));
            }
            return QuorumState.of(HeapVector.owning(mean));
        };
    }
}
