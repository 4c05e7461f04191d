package org.quorumsgd.suite;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.experiment.NoiseWorkload;
import org.quorumsgd.session.Ensembles;
import org.quorumsgd.session.Exchange;

/**
 * Rounds of QSGD on the noisy quadratic. The amount says which of {@link ExchangeComparison#CASES}; the answer is the median of a
 * round's milliseconds less the steps of an executor's agents, which leaves cuts of the lineage out.
 */
public final class ExchangeContender implements Contender {
    private static final int WARM_UP_ROUNDS = 100;

    /** Coordinates that all agents step through in the rounds of one answer, about. */
    private static final double COORDINATES = 2e8;

    private final JavaSparkContext context = JobContender.openContext(
            "exchange", new SparkConf().set("spark.executor.memory", ExchangeComparison.EXECUTOR_MIB + "m"));

    public ExchangeContender() {
        ExchangeComparison.CASES.subList(0, 2).forEach(each -> millis(each, WARM_UP_ROUNDS));
    }

    @Override
    public String description() {
        return "QSGD on the noisy quadratic; " + context.master();
    }

    @Override
    public long parameters() {
        return 0;
    }

    @Override
    public double run(int amount) {
        ExchangeComparison.Case asked = ExchangeComparison.CASES.get(amount);
        return millis(asked, (int) Math.max(3, Math.min(15, COORDINATES / asked.parameters() / asked.agents())));
    }

    private double millis(ExchangeComparison.Case size, int rounds) {
        List<String> settings = Comparisons.quadratic(size.agents(), size.parameters(), size.placement());
        Configuration configuration = ConfigurationLoader.fromText("optimiser.name = sgd", "bench", settings);
        Experiment experiment = new Experiment(configuration, NoiseWorkload.of(configuration));
        Ensembles ensembles =
                Ensembles.of(context, new JobLabels("exchange", "bench", 0), experiment); // no gradient begins early
        double[] millis = new double[rounds];
        try (Exchange exchange = Exchange.begin(
                experiment,
                experiment.workload().loadHere().problem(),
                ensembles,
                Optional.empty(),
                Optional.empty())) {
            for (int round = 0; round < rounds; round++) {
                long begin = System.nanoTime();
                double steps = exchange.loop().advance().reports().stream()
                        .mapToDouble(AgentReport::seconds)
                        .sum();
                millis[round] = (System.nanoTime() - begin) * 1e-6 - steps * 1e3 / ExchangeComparison.EXECUTORS;
            }
        }
        Arrays.sort(millis);
        return millis[rounds / 2];
    }

    @Override
    public void close() {
        context.close();
    }
}
