package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The division of the agents into groups of equal size. Agent i is in group i mod count and is coupled only to the agents of that group.
 *
 * @param count the number of groups, a divisor of the number of agents
 */
public record Groups(int count) implements Serializable {
    /** All agents are coupled to each other. */
    public static final Groups ONE = new Groups(1);

    public Groups {
        if (count < 1) {
            throw new IllegalArgumentException("Invalid number of groups: " + count + " (expected at least 1)");
        }
    }

    /** Splits values in agent order into one list for each group. */
    public <T> List<List<T>> split(List<T> ofAgents) {
        if (ofAgents.size() % count != 0) {
            throw new IllegalArgumentException(
                    "Invalid number of groups: " + count + " (expected a divisor of " + ofAgents.size() + ")");
        }
        return IntStream.range(0, count)
                .mapToObj(group -> IntStream.range(0, ofAgents.size() / count)
                        .mapToObj(member -> ofAgents.get(member * count + group))
                        .toList())
                .toList();
    }

    /** Returns one group's part of values in agent order. */
    public double[] part(double[] ofAgents, int group) {
        return IntStream.range(0, ofAgents.length / count)
                .mapToDouble(member -> ofAgents[member * count + group])
                .toArray();
    }

    /** Puts the parts of all groups back in agent order. */
    public double[] mergeParts(List<double[]> parts) {
        return IntStream.range(0, count * parts.get(0).length)
                .mapToDouble(agent -> parts.get(agent % count)[agent / count])
                .toArray();
    }

    /** Returns a result for each group. Groups share nothing, so they are worked on in parallel. */
    public <T> List<T> each(IntFunction<T> work) {
        IntStream indices = IntStream.range(0, count);
        return (count > 1 ? indices.parallel() : indices).mapToObj(work).toList();
    }

    /** Puts the groups' values back in agent order, which is the inverse of {@link #split}. */
    public <T> List<T> merge(List<List<T>> ofGroups) {
        return IntStream.range(0, count * ofGroups.get(0).size())
                .mapToObj(agent -> ofGroups.get(agent % count).get(agent / count))
                .toList();
    }

    /** Returns the problem in which all agents of group g start where agent g starts. A single group keeps its agents' own starts. */
    public Problem withSharedStarts(Problem problem) {
        if (count == 1) {
            return problem;
        }
        return new StartedProblem(problem, agent -> {
            AgentState first = problem.start(agent % count);
            return new AgentState(
                    agent, first.step(), first.position(), first.velocity(), first.squares(), first.statistics());
        });
    }
}
