package org.quorumsgd.measure;

/** Whether the agents move the same way. */
public final class UpdateAlignment {
    private UpdateAlignment() {}

    /**
     * The mean over all pairs of agents of u^i . u^j, divided by the mean of |u^i|^2, where u^i is the agent's move in a round: 1 when
     * all move alike, 0 when at right angles, at least -1 / (p - 1). Where all moves are equally long it is the mean cosine. It
     * needs no more than the move of the centre, since |sum_i u^i| = p |ubar|. NaN for one agent, and when none moved.
     *
     * @param updateNorms |u^i| of each agent
     * @param centreUpdateNorm |ubar|, how far the centre moved
     */
    public static double cosine(double[] updateNorms, double centreUpdateNorm) {
        int agents = updateNorms.length;
        double squares = 0;
        for (double norm : updateNorms) {
            squares += norm * norm;
        }
        double sum = agents * centreUpdateNorm;
        return (sum * sum - squares) / ((agents - 1) * squares);
    }

    /**
     * Returns the number of agents whose mean move would have as much noise as signal: the gradient noise scale, in
     * agents. It is at most 100 p, because no more can be told.
     *
     * @param spread the mean of |u^i - ubar|^2, of agents that began at one point
     */
    public static double usefulAgents(int agents, double spread, double centreUpdateNorm) {
        double noise = spread * agents / (agents - 1);
        double signal = centreUpdateNorm * centreUpdateNorm - noise / agents;
        return signal > 0 ? Math.min(noise / signal, 100.0 * agents) : 100.0 * agents;
    }
}
