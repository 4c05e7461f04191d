package org.quorumsgd.config;

import java.util.Map;

/** How the agents are coupled. */
public enum Algorithm implements Choice {
    /** Each agent is pulled to the centre of mass of all agents; on a clock, to the running mean of their commits. */
    QSGD,
    /** Each agent is pulled to a filter of the centre of mass; on a clock, to a centre with which it exchanges in its own time. */
    EASGD,
    /** Each agent is pulled to a mean of the agents that gives more weight to the more successful ones. */
    SD_QSGD,
    /** The agents do not feel each other. */
    NONE,
    /** Agents begin each round at the mean of all agents: federated averaging. */
    LOCAL_SGD,
    /** Agents begin each round at a quorum variable that follows them part of the way. */
    LOOKAHEAD,
    /** Agents begin each round at a quorum variable that has momentum, with the defaults of SlowMo's code. */
    SLOWMO,
    /** The same with those of BMUF's. */
    BMUF,
    /** The same with those of DiLoCo's. */
    DILOCO,
    /** Agents add what their steps changed to a server's centre, and go on from there. */
    DOWNPOUR,
    /** DOWNPOUR with momentum that the server keeps. */
    MDOWNPOUR,
    /** DOWNPOUR divided by the local steps: accumulated gradient normalization. */
    AGN,
    /** DOWNPOUR damped where the centre has moved since the pull. */
    ADAG,
    /** DOWNPOUR divided by staleness + 1. */
    DYNSGD,
    /** DOWNPOUR divided by the staleness. */
    STALENESS_AWARE,
    /** DOWNPOUR divided by the largest staleness so far + 1. */
    WORST_CASE,
    /** The same, divided by the number of commits as well. */
    WORST_CASE_DECAY,
    /** Gradient energy matching: commits scaled so that the centre moves as one agent's momentum would. */
    GEM,
    /** Agents send each other their gradients, without a server. */
    DASGD,
    /** Agents without momentum begin each round at a quorum variable whose move is flattened and stretched. */
    SPECTRAL,
    /** A user's {@code CouplingRule}, which a configuration names by its class. {@link Configuration#rule} tells what it does. */
    CUSTOM;

    /** Whether agents are pulled with a coupling gain. */
    public boolean hasGain() {
        return rule().hasGain();
    }

    /** Whether agents begin each round at the quorum variable, which then moves by what the round has changed. */
    public boolean beginsAtQuorum() {
        return rule().beginsAtQuorum();
    }

    /** Whether the quorum variable takes a step of its own after each round. */
    public boolean hasOuterStep() {
        return rule().hasOuterStep();
    }

    /** Returns its rule with nothing stated. */
    RuleTraits rule() {
        return RuleTraits.of(Map.of(Keys.ALGORITHM, this));
    }

    /** Whether agents exchange with each other, over the links of a topology, and with no server. */
    public boolean isDecentralized() {
        return this == DASGD;
    }

    /** Whether agents go round together, no one waiting for a clock. */
    public boolean runsWithoutClock() {
        return hasGain() || !rule().isCoupled() || beginsAtQuorum();
    }

    /** Whether agents may commit in their own time. */
    public boolean runsOnClock() {
        return this == QSGD || this == EASGD || !runsWithoutClock();
    }
}
