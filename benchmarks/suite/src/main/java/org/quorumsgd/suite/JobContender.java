package org.quorumsgd.suite;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.util.Utils;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Notice;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.NextGradient;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.preflight.ChosenPlacement;
import org.quorumsgd.training.session.Ensembles;
import org.quorumsgd.training.session.Exchange;
import org.quorumsgd.training.workload.LoadedWorkload;
import org.quorumsgd.training.workload.Workload;

/** Rounds of the whole Spark job, put together as for a run; the amount is rounds, and the result images per second. */
public final class JobContender implements Contender {
    private final Experiment experiment;
    private final String library;
    private final JavaSparkContext context;
    private final Exchange exchange;
    private final TrainingLoop loop;

    JobContender(Configuration configuration, Workload workload) {
        this.experiment = new Experiment(configuration, workload, null);
        this.library =
                experiment.workload().enable().stream().map(Notice::toString).collect(Collectors.joining("; "));
        this.context = openContext("job");
        LoadedWorkload loaded = experiment.workload().load(context, "");
        String id = RunIds.of("bench", Instant.now());
        // As in the midst of a long run: every round is followed by another.
        JobLabels labels = new JobLabels(id, "bench", Long.MAX_VALUE);
        this.exchange = Exchange.begin(
                experiment,
                loaded.problem(),
                Ensembles.of(
                        context,
                        labels,
                        experiment,
                        ChosenPlacement.of(experiment, context.getConf()),
                        Optional.empty()),
                Optional.empty(),
                Optional.empty());
        this.loop = exchange.loop();
    }

    static JavaSparkContext openContext(String name) {
        return openContext(name, new SparkConf());
    }

    static JavaSparkContext openContext(String name, SparkConf given) {
        SparkConf conf = SparkDefaults.apply(given.setAppName("quorum bench " + name));
        JavaSparkContext context = new JavaSparkContext(conf);
        if (!context.isLocal()) {
            context.setCheckpointDir(scratch());
        }
        return context;
    }

    /** A directory that Spark deletes when this JVM ends. */
    static String scratch() {
        return Utils.createTempDir(System.getProperty("java.io.tmpdir"), "quorum-bench")
                .toString();
    }

    @Override
    public String description() {
        return experiment.sentence() + "; " + context.master() + (library.isEmpty() ? "" : "; " + library);
    }

    @Override
    public long parameters() {
        return loop.quorum().length();
    }

    @Override
    public double run(int amount) {
        long begin = System.nanoTime();
        for (int round = 0; round < amount; round++) {
            loop.advance();
        }
        // Waits for the gradients that the agents have begun for a round to come, as many as it found at its own
        // beginning.
        if (experiment.nextGradient() == NextGradient.EARLY) {
            loop.evaluate(Split.VALIDATION);
        }
        return amount * experiment.length().imagesPerRound() / ((System.nanoTime() - begin) * 1e-9);
    }

    @Override
    public void close() {
        exchange.close();
        context.close();
    }
}
