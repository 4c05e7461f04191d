package org.quorumsgd.config;

/** What agents without a server ask of other keys. */
final class DecentralizedChecks {
    private DecentralizedChecks() {}

    static void run(Inspection look) {
        Algorithm algorithm = look.value(Keys.ALGORITHM);
        if (look.is(Keys.CLOCK, ClockName.NONE) || !algorithm.isDecentralized()) {
            return;
        }
        look.refuse(
                !look.is(Keys.CLOCK, ClockName.VIRTUAL), Keys.CLOCK, "virtual with algorithm = " + algorithm.label());
        look.refuse(
                !look.is(Keys.START, StartPoint.COMMON),
                Keys.START,
                "common with algorithm = dasgd, whose agents exchange only gradients and would never meet");
        int agents = look.value(Keys.AGENTS);
        look.refuse(
                look.is(Keys.TOPOLOGY_GRAPH, TopologyName.TORUS) && !isProduct(agents),
                Keys.AGENTS,
                "a product of two numbers of at least 2 with topology.graph = torus, or use ring");
        if (look.is(Keys.TOPOLOGY_GRAPH, TopologyName.RANDOM_REGULAR)) {
            degree(look, agents);
        }
        look.refuseUnlessANumberAnAgent(Keys.LINK_DELAY_MULTIPLIERS);
    }

    private static boolean isProduct(int agents) {
        for (int factor = 2; factor * factor <= agents; factor++) {
            if (agents % factor == 0) {
                return true;
            }
        }
        return false;
    }

    private static void degree(Inspection look, int agents) {
        int degree = look.value(Keys.TOPOLOGY_DEGREE);
        look.refuse(agents < 3, Keys.AGENTS, "at least 3 with topology.graph = random-regular");
        look.refuse(
                agents >= 3 && (degree >= agents || (long) agents * degree % 2 != 0),
                Keys.TOPOLOGY_DEGREE,
                (agents % 2 == 0 ? "a number" : "an even number") + " from 2 to " + (agents - 1)
                        + " with topology.graph = random-regular and " + agents + " agents");
    }
}
