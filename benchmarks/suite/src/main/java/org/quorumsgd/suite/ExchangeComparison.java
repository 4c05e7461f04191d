package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.apache.commons.math3.stat.regression.SimpleRegression;
import org.quorumsgd.bench.Claim;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.bench.Target;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.contender.Contender;

/** What a round costs beyond the agents' own steps, through the driver and in slices, by parameters n and agents p. */
record ExchangeComparison(Launcher launcher) {
    static final int EXECUTORS = 2;

    /** Room for all slices of the largest case. */
    static final int EXECUTOR_MIB = 7168;

    /** n p up to which the driver's 4 GiB hold all agents. */
    private static final long MOST_IN_DRIVER = 200_000_000;

    static final List<Case> CASES = cases();

    record Case(int parameters, int agents, AgentPlacement placement) {
        String name() {
            return placement.label() + ", " + size();
        }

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
        Lineup lineup = new Lineup();
        List<Entrant> entrants = lineup.entrants();
        for (Case each : CASES) {
            Entrant entrant = lineup.enter(new Entrant(each.name(), "ms", 0, entrants.size(), job), null);
            if (each.placement == AgentPlacement.SPREAD) {
                lineup.ratio("sharded / spread, " + each.size(), entrants.get(entrants.size() - 2), entrant, null);
            }
        }
        for (RoundCost.Part part : RoundCost.Part.values()) {
            lineup.enter(new Entrant(part.text, part.unit, 0, entrants.size(), job), null);
        }
        List<Claim> claims = lineup.claims();
        for (Case each : CASES) {
            if (each.placement == AgentPlacement.SHARDED) {
                int n = each.parameters;
                int p = each.agents;
                claims.add(over("predicted", each, parts -> RoundCost.millis(parts, n, p, EXECUTORS)));
                claims.add(over(
                        "bare copies",
                        each,
                        parts -> 1e-6 * parts.applyAsDouble(RoundCost.Part.BARE) * n * (p + 1) / EXECUTORS));
            }
        }
        String slope = "slope in n p / that of the bare copies";
        claims.add(Claim.ratio(slope, RoundCost.Part.BARE.text, ExchangeComparison::slope, Target.atMost(2)));
        return lineup.as("exchange", "a round beyond the agents' steps, two executor JVMs of one core", repetitions);
    }

    /** A case's time over what follows from the parts of the same repetition. */
    private static Claim over(String what, Case each, ToDoubleFunction<ToDoubleFunction<RoundCost.Part>> millis) {
        return Claim.ratio(
                "sharded / " + what + ", " + each.size(),
                each.name(),
                (time, measured) -> time / millis.applyAsDouble(part -> measured.applyAsDouble(part.text)),
                null);
    }

    /** Of the time in n p, by least squares over the sharded cases, over that of the bare copies. */
    private static double slope(double bare, ToDoubleFunction<String> measured) {
        SimpleRegression line = new SimpleRegression();
        for (Case each : CASES) {
            if (each.placement == AgentPlacement.SHARDED) {
                line.addData((double) each.parameters * each.agents, 1e6 * measured.applyAsDouble(each.name()));
            }
        }
        return line.getSlope() * EXECUTORS / bare;
    }
}
