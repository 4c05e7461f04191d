package org.quorumsgd.simulate;

import java.io.Serializable;
import java.util.Map;
import org.quorumsgd.quorum.LowPassFilter;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.schedule.Period;
import org.quorumsgd.schedule.Schedule;

/**
 * When and how the agents of a simulation are coupled.
 *
 * @param gains the schedules of the gain by its first value, for those that do not stay constant
 * @param betaLimit the largest learning rate x gain x agents
 * @param filter that of {@link CommonVariable#LOW_PASS}: of the first order, of the second, or saturating
 */
public record Exchanges(Period period, Map<Double, Schedule> gains, double betaLimit, QuorumDynamics filter)
        implements Serializable {
    /** A constant gain at every step. */
    public static final Exchanges PLAIN =
            new Exchanges(Period.of(1), Map.of(), Double.POSITIVE_INFINITY, new LowPassFilter());

    /** Returns whether a step, counted from 0, begins with an exchange. */
    public boolean at(long step) {
        return step < period.singleSteps() || (step - period.singleSteps()) % period.stepsPerExchange() == 0;
    }

    boolean haveConstantGains() {
        return gains.isEmpty() && Double.isInfinite(betaLimit);
    }
}
