package org.quorumsgd.suite;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.util.Utils;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Notice;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.NextGradient;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.preflight.ChosenPlacement;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.session.Ensembles;
import org.quorumsgd.session.Exchange;
import org.quorumsgd.workload.LoadedWorkload;
import org.quorumsgd.workload.NoiseWorkload;
import org.quorumsgd.workload.Workload;

/** Rounds of the whole Spark job, put together as for a run; the amount is rounds. */
public final class JobContender implements Contender {
    /** What a run of so many rounds tells. */
    public enum Measure {
        IMAGES_PER_SECOND,
        OVERHEAD_MILLIS,
        ROUND_MILLIS,
        /** Beyond what Spark itself holds, the blocks of its storage among it. */
        HEAP_VECTORS,
        STORAGE_VECTORS
    }

    private final Measure measure;
    private final Experiment experiment;
    private final String library;
    private final JavaSparkContext context;
    private final long sparksOwnHeap;
    private final Exchange exchange;
    private final TrainingLoop loop;
    /** As a run holds its last round, for the heap's sake. */
    private @Nullable RoundRecord last;

    public JobContender(Configuration configuration, Measure measure) {
        this(configuration, NoiseWorkload.of(configuration), measure);
    }

    JobContender(Configuration configuration, Workload workload, Measure measure) {
        this.measure = measure;
        this.experiment = new Experiment(configuration, workload, null);
        this.library =
                experiment.workload().enable().stream().map(Notice::toString).collect(Collectors.joining("; "));
        this.context = openContext(measure.name());
        LoadedWorkload loaded = experiment.workload().load(context, "");
        this.sparksOwnHeap = measure == Measure.HEAP_VECTORS ? LiveHeap.bytes() : 0;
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
        long beginAll = System.nanoTime();
        double overheadSeconds = 0;
        for (int round = 0; round < amount; round++) {
            long begin = System.nanoTime();
            RoundRecord record = loop.advance();
            double roundSeconds = (System.nanoTime() - begin) * 1e-9;
            overheadSeconds += roundSeconds - slowestAgentSeconds(record);
            last = record;
        }
        // Waits for the gradients that the agents have begun for a round to come, as many as it found at its own
        // beginning.
        if (experiment.nextGradient() == NextGradient.EARLY) {
            loop.evaluate(Split.VALIDATION);
        }
        double seconds = (System.nanoTime() - beginAll) * 1e-9;
        return switch (measure) {
            case IMAGES_PER_SECOND -> amount * experiment.length().imagesPerRound() / seconds;
            case OVERHEAD_MILLIS -> overheadSeconds / amount * 1e3;
            case ROUND_MILLIS -> seconds / amount * 1e3;
            case HEAP_VECTORS -> vectors(LiveHeap.bytes() - sparksOwnHeap - storageBytes());
            case STORAGE_VECTORS -> vectors(storageBytes());
        };
    }

    private double vectors(long bytes) {
        return (double) bytes / (Float.BYTES * parameters());
    }

    /** Broadcasts of the signals since the last cut: Spark moves them to disk when memory is short. */
    private static long storageBytes() {
        return SparkEnv.get().memoryManager().storageMemoryUsed();
    }

    private static double slowestAgentSeconds(RoundRecord record) {
        return record.reports().stream().mapToDouble(AgentReport::seconds).max().orElse(Double.NaN);
    }

    @Override
    public void close() {
        last = null;
        exchange.close();
        context.close();
    }
}
