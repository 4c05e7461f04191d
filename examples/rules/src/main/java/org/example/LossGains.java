package org.example;

import java.util.Arrays;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Update;

/** QSGD whose gains follow the agents' smoothed training losses, so that the better agents lead the others. */
public final class LossGains implements CouplingRule {
    private static final long serialVersionUID = 1L;

    private final double sharpness;
    private final double smoothing;

    public LossGains(RuleSettings settings) {
        sharpness = settings.number("sharpness", 1, 0, 1000);
        smoothing = settings.number("smoothing", 0.9, 0, 1);
    }

    @Override
    public boolean beginsAtQuorum() {
        return false;
    }

    @Override
    public double[] gains(Round round) {
        double[] losses = round.losses();
        for (int agent = 0; agent < losses.length; agent++) {
            losses[agent] = round.memory()
                    .merge("loss " + agent, losses[agent], (old, last) -> smoothing * old + (1 - smoothing) * last);
        }
        double least = Arrays.stream(losses).min().orElseThrow();
        double[] weights = Arrays.stream(losses)
                .map(loss -> StrictMath.exp(-sharpness * (loss - least)))
                .toArray();
        double total = Arrays.stream(weights).sum();
        round.report("leader_share", 1 / total);

        double totalGain = Arrays.stream(round.gains()).sum();
        return Arrays.stream(weights).map(weight -> totalGain * weight / total).toArray();
    }

    @Override
    public Update update(Round round) {
        return slice -> QuorumState.of(slice.centre());
    }
}
