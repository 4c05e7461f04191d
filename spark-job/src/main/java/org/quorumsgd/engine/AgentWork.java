package org.quorumsgd.engine;

import java.util.List;
import org.quorumsgd.event.AgentsLate;

/** What agents do while the driver waits. */
public interface AgentWork {
    /**
     * Waits so many seconds at most; fails if the work has failed.
     *
     * @return whether all are done
     */
    boolean await(double seconds);

    /** How many are done. */
    int answered();

    /**
     * Those that are not done, where they are and what they do there.
     *
     * @param hosts where each agent was last, in agent order
     */
    List<AgentsLate.Agent> late(List<String> hosts);
}
