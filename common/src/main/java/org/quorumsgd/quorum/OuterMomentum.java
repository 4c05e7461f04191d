package org.quorumsgd.quorum;

import org.quorumsgd.vector.Vector;

/**
 * The quorum variable moves with its agents and has a momentum of its own. Agents begin a round at q; c is their centre after it and d = c -
 * q their move, the negative "pseudo-gradient":
 *
 * <pre>
 *   v' = m v + d
 *   q' = q + nu v'              heavy ball: BMUF (Chen &amp; Huo 2016), FedAvgM; Lookahead for m = 0
 *   q' = q + nu (d + m v')      Nesterov: DiLoCo (Douillard et al. 2023)
 *   q' = q + nu (1 + m) v'      "Nesterov block momentum" as codes of BMUF have it
 *   v' = m v + d / eta,   q' = q + nu eta v'      SlowMo (Wang et al. 2020): the velocity follows the agents' learning rate eta
 * </pre>
 *
 * Here as q' = c + (A - 1) d + B v, which is c to the bit for nu = 1 and m = 0: local SGD.
 *
 * @param learningRate nu, above 0
 * @param momentum m in [0, 1)
 */
public record OuterMomentum(double learningRate, double momentum, Form form) implements QuorumDynamics {
    /** What the momentum is to the step. */
    public enum Form {
        HEAVY_BALL,
        SLOWMO,
        NESTEROV,
        NBM
    }

    @Override
    public boolean agentsBeginAtQuorum() {
        return true;
    }

    /** By how far the agents have come from the quorum variable when they return to it. */
    @Override
    public boolean movesAfter(boolean exchanged, boolean exchangesNext) {
        return exchangesNext;
    }

    /** A momentum of exactly 0 would keep no velocity for the later rounds. */
    @Override
    public QuorumDynamics withMomentumShare(double share) {
        return momentum == 0
                ? this
                : new OuterMomentum(learningRate, Math.max(Double.MIN_NORMAL, share * momentum), form);
    }

    @Override
    public QuorumState start(Vector centre) {
        return momentum == 0 ? QuorumState.of(centre) : new QuorumState(centre, centre.zeros());
    }

    @Override
    public QuorumState next(
            QuorumState state, Vector centre, Vector nextCentre, double beta, double agentsLearningRate) {
        if (learningRate == 1 && momentum == 0) {
            return QuorumState.of(nextCentre);
        }
        Vector move = nextCentre.copy();
        move.axpy(-1f, state.quorum());
        Vector quorum = nextCentre.copy();
        quorum.axpy((float) (ofMove() - 1), move);
        if (momentum == 0) {
            return QuorumState.of(quorum);
        }
        if (form == Form.SLOWMO) {
            if (agentsLearningRate == 0) {
                return state;
            }
            quorum.axpy((float) (ofVelocity() * agentsLearningRate), state.rate());
            move.scale((float) (1 / agentsLearningRate));
        } else {
            quorum.axpy((float) ofVelocity(), state.rate());
        }
        move.axpy((float) momentum, state.rate());
        return new QuorumState(quorum, move);
    }

    /** A, the share of the round's own move in q' - q. */
    public double ofMove() {
        return form == Form.HEAVY_BALL || form == Form.SLOWMO ? learningRate : learningRate * (1 + momentum);
    }

    /** B, the share of the velocity before the round. */
    public double ofVelocity() {
        return momentum * (form == Form.NESTEROV ? learningRate * momentum : ofMove());
    }
}
