package org.quorumsgd.suite;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.preflight.ChosenPlacement;
import org.quorumsgd.training.session.Ensembles;
import org.quorumsgd.training.session.Exchange;
import org.quorumsgd.training.workload.NoiseWorkload;

/**
 * Rounds of QSGD on the noisy quadratic. The amount says which of {@link ExchangeComparison#CASES}; the answer is the median of a
 * round's milliseconds less the steps of the executor whose agents took longest, which leaves cuts of the lineage out. Amounts beyond the
 * cases ask for the parts of {@link RoundCost}.
 */
public final class ExchangeContender implements Contender {
    private static final int WARM_UP_ROUNDS = 100;

    /** Coordinates that all agents step through in the rounds of one answer, about. */
    private static final double COORDINATES = 5e8;

    private static final ExchangeComparison.Case OF_PARTS =
            new ExchangeComparison.Case(RoundParts.PARAMETERS, RoundParts.AGENTS, AgentPlacement.SHARDED);
    private static final int FEW = 2;
    private static final int MANY = 32;

    private static final String HEAP = ExchangeComparison.EXECUTOR_MIB + "m";

    /** A heap's first use, which a long run pays once, would be much of a few rounds. */
    private final JavaSparkContext context = JobContender.openContext(
            "exchange",
            new SparkConf()
                    .set("spark.executor.memory", HEAP)
                    .set("spark.executor.extraJavaOptions", "-Xms" + HEAP + " -XX:+AlwaysPreTouch"));

    public ExchangeContender() {
        ExchangeComparison.CASES.subList(0, 2).forEach(each -> millis(each, WARM_UP_ROUNDS));
        millis(new ExchangeComparison.Case(1, MANY, AgentPlacement.SHARDED), WARM_UP_ROUNDS);
        millis(OF_PARTS, 5);
    }

    @Override
    public String description() {
        return "QSGD on the noisy quadratic; " + context.master();
    }

    @Override
    public double run(int amount) {
        if (amount >= ExchangeComparison.CASES.size()) {
            return measure(RoundCost.Part.values()[amount - ExchangeComparison.CASES.size()]);
        }
        ExchangeComparison.Case asked = ExchangeComparison.CASES.get(amount);
        return millis(asked, (int) Math.max(3, Math.min(25, COORDINATES / asked.parameters() / asked.agents())));
    }

    private double measure(RoundCost.Part part) {
        return switch (part) {
            case CALLS -> (MANY * withoutBytes(FEW) - FEW * withoutBytes(MANY)) / (MANY - FEW);
            case AGENT -> (withoutBytes(MANY) - withoutBytes(FEW)) / (MANY - FEW);
            case BARE -> BareCopies.nanos();
            case MOVE, FETCH, SUM, CENTRE -> {
                Experiment experiment = experiment(OF_PARTS);
                try (RoundParts parts = new RoundParts(ensembles(experiment)
                        .together(
                                experiment.workload().loadHere().problem(),
                                experiment.agentRules(),
                                Coupled.POSITION))) {
                    yield parts.nanos(part);
                }
            }
        };
    }

    private double withoutBytes(int agents) {
        return millis(new ExchangeComparison.Case(1, agents, AgentPlacement.SHARDED), 15);
    }

    private static Experiment experiment(ExchangeComparison.Case size) {
        List<String> settings = Comparisons.quadratic(size.agents(), size.parameters(), size.placement());
        Configuration configuration = ConfigurationLoader.fromText("optimiser.name = sgd", "bench", settings);
        return new Experiment(configuration, NoiseWorkload.of(configuration), null);
    }

    /** No gradient begins early. */
    private Ensembles ensembles(Experiment experiment) {
        return Ensembles.of(
                context,
                new JobLabels("exchange", "bench", 0),
                experiment,
                ChosenPlacement.of(experiment, context.getConf()),
                Optional.empty());
    }

    private double millis(ExchangeComparison.Case size, int rounds) {
        Experiment experiment = experiment(size);
        double[] millis = new double[rounds];
        try (Exchange exchange = Exchange.begin(
                experiment,
                experiment.workload().loadHere().problem(),
                ensembles(experiment),
                Optional.empty(),
                Optional.empty())) {
            exchange.loop().advance(); // makes the arrays that all later rounds use again
            for (int round = 0; round < rounds; round++) {
                millis[round] =
                        1e-6 * nanosBeyondSteps(() -> exchange.loop().advance().reports());
            }
        }
        Arrays.sort(millis);
        return millis[rounds / 2];
    }

    static double nanosBeyondSteps(Supplier<List<AgentReport>> round) {
        long begin = System.nanoTime();
        List<AgentReport> reports = round.get();
        long nanos = System.nanoTime() - begin;
        Map<String, Double> seconds = reports.stream()
                .collect(Collectors.groupingBy(
                        report -> report.place().executor(), Collectors.summingDouble(AgentReport::seconds)));
        return nanos - 1e9 * Collections.max(seconds.values());
    }

    @Override
    public void close() {
        context.close();
    }
}
