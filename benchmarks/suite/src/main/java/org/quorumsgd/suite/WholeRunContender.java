package org.quorumsgd.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.driver.EventLogs;
import org.quorumsgd.driver.Interruption;
import org.quorumsgd.files.WriterLock;
import org.quorumsgd.plan.PlannedRun;
import org.quorumsgd.plan.Planner;
import org.quorumsgd.plan.Request;
import org.quorumsgd.run.Summary;
import org.quorumsgd.session.RunConsole;
import org.quorumsgd.session.RunLauncher;
import org.quorumsgd.session.SparkContexts;

/**
 * Seconds of a run as {@code train} does it once Spark is there: checks, data, forecast, rounds, evaluations, events, all files. The amount is
 * runs, or {@link PerceptronContender#JUDGE} for the last one's percentage of wrong test examples.
 */
public final class WholeRunContender implements Contender {
    private final Configuration configuration;
    private final String output = JobContender.scratch();
    private final org.apache.hadoop.conf.Configuration hadoop = SparkContexts.hadoop();
    private final EventLogs logs;
    private final JavaSparkContext context;
    private int runs;
    private double testError = Double.NaN;

    public WholeRunContender(Configuration configuration) {
        this.configuration = configuration;
        try {
            this.logs = new EventLogs(hadoop, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.context = SparkContexts.open("bench", logs, new SparkConf().set("spark.ui.enabled", "true"));
    }

    @Override
    public String description() {
        return configuration.value(Keys.NAME) + " with its tab and event log; " + context.master();
    }

    @Override
    public double run(int amount) {
        long begin = System.nanoTime();
        try {
            for (int i = 0; i < amount; i++) {
                train();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return amount == PerceptronContender.JUDGE ? 100 * testError : (System.nanoTime() - begin) * 1e-9 / amount;
    }

    private void train() throws IOException {
        PlannedRun run = Planner.withoutGpuCheck(hadoop).plan(Request.of(configuration, output, "run-" + runs++));
        try (WriterLock lock = WriterLock.ofRun(hadoop, output, run.id())) {
            new RunLauncher(context, Interruption.never(), RunConsole.silent(), lock.scratch())
                    .launch(run, Instant.now());
        }
        testError = run.existingDirectory().summary().map(Summary::testError).orElseThrow();
    }

    @Override
    public void close() {
        try (logs) {
            context.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
