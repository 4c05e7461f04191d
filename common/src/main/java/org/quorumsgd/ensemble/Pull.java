package org.quorumsgd.ensemble;

import java.util.Arrays;

/**
 * How the gains pull the agents at the start of a round.
 *
 * @param strength alpha, the share of its distance to the quorum variable that each agent loses
 * @param gains those that give this strength at the agents' current learning rate, in agent order
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares pulls
record Pull(double strength, double[] gains) {
    static Pull none(int agents) {
        return new Pull(0, new double[agents]);
    }

    /**
     * @param couplingRate the learning rate for which the gains are given
     * @param rate the one at which the agents step
     */
    static Pull of(double[] gains, double couplingRate, double rate) {
        return new Pull(couplingRate * mean(gains), rate > 0 ? times(gains, couplingRate / rate) : gains);
    }

    /** Returns the pull with beta = alpha x agents at or below a limit. */
    Pull within(double betaLimit, int agents) {
        return strength * agents > betaLimit
                ? new Pull(betaLimit / agents, times(gains, betaLimit / (strength * agents)))
                : this;
    }

    private static double[] times(double[] values, double factor) {
        return Arrays.stream(values).map(value -> value * factor).toArray();
    }

    static double mean(double[] values) {
        double sum = 0;
        boolean equal = true;
        for (double value : values) {
            sum += value;
            equal &= value == values[0];
        }
        // p times k divided by p need not be k.
        return equal ? values[0] : sum / values.length;
    }
}
