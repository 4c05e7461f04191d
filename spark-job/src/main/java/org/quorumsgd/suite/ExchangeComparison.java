package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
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
        List<Entrant> entrants = new ArrayList<>();
        List<Claim> claims = new ArrayList<>();
        for (Case each : CASES) {
            Entrant entrant = new Entrant(each.name(), "ms", 0, entrants.size(), job);
            claims.add(Claim.of(entrant, null));
            if (each.placement == AgentPlacement.SPREAD) {
                claims.add(Claim.ratio(
                        "sharded / spread, " + each.size(), entrants.get(entrants.size() - 1), entrant, null));
            }
            entrants.add(entrant);
        }
        for (RoundCost.Part part : RoundCost.Part.values()) {
            Entrant entrant = new Entrant(part.text, part.unit, 0, entrants.size(), job);
            entrants.add(entrant);
            claims.add(Claim.of(entrant, null));
        }
        for (Case each : CASES) {
            if (each.placement == AgentPlacement.SHARDED) {
                claims.add(over(
                        "predicted", each, parts -> RoundCost.millis(parts, each.parameters, each.agents, EXECUTORS)));
                claims.add(over(
                        "bare copies",
                        each,
                        parts -> 1e-6
                                * parts.applyAsDouble(RoundCost.Part.BARE)
                                * each.parameters
                                * (each.agents + 1)
                                / EXECUTORS));
            }
        }
        claims.add(slope());
        return new Comparison(
                "exchange",
                "a round beyond the agents' steps, two executor JVMs of one core",
                repetitions,
                entrants,
                claims);
    }

    /** A case's time over what follows from the parts of the same repetition. */
    private static Claim over(String what, Case each, ToDoubleFunction<ToDoubleFunction<RoundCost.Part>> millis) {
        return new Claim(
                "sharded / " + what + ", " + each.size(),
                "ratio",
                measured -> {
                    List<Double> times = measured.apply(each.name());
                    return IntStream.range(0, times.size())
                            .mapToObj(i -> times.get(i)
                                    / millis.applyAsDouble(
                                            part -> measured.apply(part.text).get(i)))
                            .toList();
                },
                null);
    }

    /** Of the time in n p, by least squares over the sharded cases, over that of the bare copies. */
    private static Claim slope() {
        return new Claim(
                "slope in n p / that of the bare copies",
                "ratio",
                measured -> {
                    List<Double> bare = measured.apply(RoundCost.Part.BARE.text);
                    return IntStream.range(0, bare.size())
                            .mapToObj(i -> {
                                SimpleRegression line = new SimpleRegression();
                                CASES.stream()
                                        .filter(each -> each.placement == AgentPlacement.SHARDED)
                                        .forEach(each -> line.addData(
                                                (double) each.parameters * each.agents,
                                                1e6
                                                        * measured.apply(each.name())
                                                                .get(i)));
                                return line.getSlope() * EXECUTORS / bare.get(i);
                            })
                            .toList();
                },
                Target.atMost(2));
    }
}
