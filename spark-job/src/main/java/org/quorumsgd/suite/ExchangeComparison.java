package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.quorumsgd.bench.Claim;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.contender.Contender;

/** What a round costs beyond the agents' own steps, through the driver and in slices, by parameters n and agents p. */
record ExchangeComparison(Launcher launcher) {
    static final int EXECUTORS = 2;
    static final int EXECUTOR_MIB = 5120;

    /** n p up to which the driver's 4 GiB hold all agents. */
    private static final long MOST_IN_DRIVER = 200_000_000;

    static final List<Case> CASES = cases();

    record Case(int parameters, int agents, AgentPlacement placement) {
        String size() {
            return String.format(Locale.ROOT, "n = %,d, p = %d", parameters, agents);
        }
    }

    private static List<Case> cases() {
        List<Case> cases = new ArrayList<>();
        for (int parameters : List.of(361_610, 3_000_000, 25_000_000)) {
            for (int agents : List.of(4, 16, 64)) {
                cases.add(new Case(parameters, agents, AgentPlacement.SHARDED));
                if ((long) parameters * agents <= MOST_IN_DRIVER) {
                    cases.add(new Case(parameters, agents, AgentPlacement.SPREAD));
                }
            }
        }
        return List.copyOf(cases);
    }

    Comparison of(int repetitions) {
        String cluster = "local-cluster[" + EXECUTORS + ",1," + EXECUTOR_MIB + "]";
        Supplier<Contender> job = Entrant.shared(
                () -> launcher.jobOnExecutors("exchange", cluster, ContenderKind.EXCHANGE.arguments(List.of())));
        List<Entrant> entrants = new ArrayList<>();
        List<Claim> claims = new ArrayList<>();
        for (Case each : CASES) {
            Entrant entrant = new Entrant(each.placement.label() + ", " + each.size(), "ms", 0, entrants.size(), job);
            claims.add(Claim.of(entrant, null));
            if (each.placement == AgentPlacement.SPREAD) {
                claims.add(Claim.ratio(
                        "sharded / spread, " + each.size(), entrants.get(entrants.size() - 1), entrant, null));
            }
            entrants.add(entrant);
        }
        return new Comparison(
                "exchange",
                "a round beyond the agents' steps, two executor JVMs of one core",
                repetitions,
                entrants,
                claims);
    }
}
