package org.quorumsgd.cli;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.quorumsgd.config.Batch;
import org.quorumsgd.training.batch.BatchNotification;
import org.quorumsgd.training.batch.BatchSession;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorum batch CONF}: the runs of a grid or list, in one Spark application. */
@Command(
        name = "batch",
        description = "Runs the hyperparameter sweep in the batch section of a configuration, and compares the runs.",
        mixinStandardHelpOptions = true)
final class BatchCommand implements Callable<Integer> {
    @Mixin
    private BatchOptions options = new BatchOptions();

    @Mixin
    private ExecutionOptions execution = new ExecutionOptions();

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
            try (SparkApplication application = SparkApplication.ofTraining(id, SparkContexts.hadoop(), output)) {
                end = new BatchSession(execution.request(options, batch, id), application, System.out)
                        .run(execution.problems(options));
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            BatchNotification.End failed = new BatchNotification.End(
                    Quorum.exitCodeOf(e), Map.of(), Optional.empty(), List.of(), Quorum.explanation(e), List.of());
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
}
