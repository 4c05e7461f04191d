package org.quorumsgd.agent;

import java.util.List;
import org.quorumsgd.optimise.Memory;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VersionedVector;

/**
 * The optimiser's velocity and squares during a round. Writing them leaves the earlier state as it is.
 *
 * @param edits those behind the two vectors if steps are sparse; none if the vectors are copies
 */
record Moments(Vector velocity, Vector squares, List<VersionedVector.Edit> edits) {

    static Moments of(AgentState state, RoundPlan plan, Optimiser optimiser, Objective objective, Residence here) {
        boolean isFirst = optimiser.keepsSquares() && state.squares().length() == 0;
        Vector squares = isFirst ? state.position().zeros() : state.squares();
        if (optimiser.isSparse()
                && plan.velocityStrength() == 0
                && objective.residence() == Residence.HOST
                && !GradientSupport.isDense(state.position(), objective.blocks())
                && !isFirst) {
            VersionedVector.Edit ofVelocity = VersionedVector.edit(state.velocity());
            VersionedVector.Edit ofSquares = VersionedVector.edit(squares);
            return new Moments(ofVelocity.values(), ofSquares.values(), List.of(ofVelocity, ofSquares));
        }
        boolean velocityMoves = optimiser.keepsVelocity() || plan.velocityStrength() != 0;
        return new Moments(
                velocityMoves ? here.writable(state.velocity()) : state.velocity(),
                optimiser.keepsSquares() && !isFirst ? here.writable(squares) : squares,
                List.of());
    }

    /** Returns the memory for a step whose gradient is 0 outside of the support. */
    Memory forStep(long step, Ranges support) {
        edits.forEach(edit -> edit.allow(support));
        return new Memory(velocity, squares, step);
    }

    /** Returns the state after the last step. */
    AgentState finish(int agent, long step, Vector position, Vector statistics) {
        return edits.isEmpty()
                ? new AgentState(agent, step, position, velocity, squares, statistics)
                : new AgentState(
                        agent,
                        step,
                        position,
                        edits.get(0).finish(),
                        edits.get(1).finish(),
                        statistics);
    }
}
