package org.quorumsgd.ensemble;

import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.Vector;

/** The rule that only follows given dynamics. */
public record DynamicsRule(QuorumDynamics dynamics) implements CouplingRule {
    @Override
    public Update update(Round round) {
        return round.follow(dynamics);
    }

    @Override
    public boolean beginsAtQuorum() {
        return dynamics.agentsBeginAtQuorum();
    }

    @Override
    public QuorumState start(Vector centre) {
        return dynamics.start(centre);
    }
}
