package org.quorumsgd.cli;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.batch.BatchNotification;
import org.quorumsgd.batch.BatchRequest;
import org.quorumsgd.batch.BatchSession;
import org.quorumsgd.batch.Retraining;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Problems;
import org.quorumsgd.session.RunLauncher;
import org.quorumsgd.session.SparkApplication;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorum batch CONF}: the runs of a grid or list, in one Spark application. */
@Command(
        name = "batch",
        description = "Runs the hyperparameter sweep in the batch section of a configuration, and compares the runs.",
        mixinStandardHelpOptions = true)
final class BatchCommand implements Callable<Integer> {
    @Mixin
    private BatchOptions options = new BatchOptions();

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description =
                    "Number of runs that train at once and share the cores; results do not depend on it. Default: on one machine, as many as cores and memory allow; on a cluster 1, or one per core for runs that are a single task (placement).")
    private @Nullable Integer parallel;

    @Option(
            names = Retraining.ACCEPT,
            description =
                    "Delivers tonight's retrained models even if the gate would refuse them, because the change in the data is real.")
    private boolean acceptsChange;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Instant start = Instant.now();
        Optional<BatchNotification> notification = options.notification();
        notification.ifPresent(BatchNotification::hideFromRecords);
        String id = options.idOfRefused();
        String directory = "";
        BatchNotification.End end;
        try {
            Batch batch = options.load();
            String output = options.output(batch);
            id = options.id(batch, start);
            directory = new org.apache.hadoop.fs.Path(output, id).toString();
            try (SparkApplication application = SparkApplication.ofTraining(id, RunLauncher.hadoop(), output)) {
                end = new BatchSession(request(batch, output, id), application, System.out).run(problems(), start);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            BatchNotification.End failed = new BatchNotification.End(
                    Quorum.exitCodeOf(e), Map.of(), List.of(), List.of(), Quorum.explanation(e), List.of());
            if (notification.isPresent()) {
                notification.get().send(id, directory, failed);
            }
            throw e;
        }
        if (notification.isPresent()) {
            notification.get().send(id, directory, end);
        }
        return end.exitCode().code;
    }

    private BatchRequest request(Batch batch, String output, String id) {
        return new BatchRequest(
                batch,
                options.name(batch),
                output,
                id,
                options.night(),
                options.resume(),
                Optional.ofNullable(parallel),
                acceptsChange ? Retraining.OnChange.ACCEPT : Retraining.OnChange.REFUSE,
                master -> options.commands(batch, id, master));
    }

    private Problems problems() {
        Problems problems = new Problems();
        options.check(problems);
        if (parallel != null && !(parallel >= 1)) {
            problems.invalid("--parallel", parallel, "a whole number >= 1");
        }
        return problems;
    }
}
