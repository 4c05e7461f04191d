package org.quorumsgd.cli;

import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.Vector;

/** A user's rule with an option, a remembered number and a second vector. bin/archive-runs trains with it, so archived runs name this class. */
public final class ArchivedRule implements CouplingRule {
    private static final long serialVersionUID = 1L;

    private final float share;

    public ArchivedRule(RuleSettings settings) {
        share = (float) settings.number("share", 0.5, 0, 1);
    }

    @Override
    public QuorumState start(Vector centre) {
        return new QuorumState(centre, centre.copy());
    }

    @Override
    public Update update(Round round) {
        round.report("rounds", round.memory().merge("rounds", 1.0, Double::sum));
        return slice -> {
            Vector smooth = slice.state().rate().copy();
            smooth.moveTowards(slice.centre(), share);
            return new QuorumState(smooth, smooth);
        };
    }
}
