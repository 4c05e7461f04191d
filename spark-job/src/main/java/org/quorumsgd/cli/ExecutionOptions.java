package org.quorumsgd.cli;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Problems;
import org.quorumsgd.training.batch.BatchRequest;
import org.quorumsgd.training.batch.Retraining;
import picocli.CommandLine.Option;

/** How the runs of a batch are executed. With the {@link BatchOptions} they make the request of {@code batch} and {@code check}. */
final class ExecutionOptions {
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

    BatchRequest request(BatchOptions options, Batch batch, String id) {
        return new BatchRequest(
                batch,
                options.name(batch),
                options.output(batch),
                id,
                options.night(),
                options.resume(),
                Optional.ofNullable(parallel),
                acceptsChange ? Retraining.OnChange.ACCEPT : Retraining.OnChange.REFUSE,
                master -> options.commands(batch, id, master));
    }

    /** Returns the problems of both kinds of options. */
    Problems problems(BatchOptions options) {
        Problems problems = new Problems();
        options.check(problems);
        if (parallel != null && !(parallel >= 1)) {
            problems.invalid("--parallel", parallel, "a whole number >= 1");
        }
        return problems;
    }

    boolean areDefault() {
        return parallel == null && !acceptsChange;
    }
}
