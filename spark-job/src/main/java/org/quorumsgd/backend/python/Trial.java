package org.quorumsgd.backend.python;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelSettings;
import org.quorumsgd.data.arrow.AgentRows;
import org.quorumsgd.engine.sharding.DriverVector;
import org.quorumsgd.engine.sharding.ShardsLostException;
import org.quorumsgd.engine.sharding.SliceId;
import org.quorumsgd.platform.resources.Machine;

/**
 * What an executor finds when it builds the user's model and tries it on a few rows, before any training.
 *
 * @param starts the initial values: one for all agents, or one for each
 * @param builtDigest that of the initial parameters if all agents have those of one {@code model()}; otherwise null
 * @param sample the rows of the trial as an Arrow stream, if the model has unit vectors to repair; otherwise empty
 * @param machine that of the executor
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record Trial(
        PythonModel model,
        Findings findings,
        ModelSettings settings,
        List<Model> starts,
        @Nullable Long builtDigest,
        byte[] sample,
        ModelSize size,
        Machine machine,
        UUID id)
        implements Serializable {
    private static final int ATTEMPTS = 3;

    /**
     * The answer of {@code quorumsgd.torch.trial}.
     *
     * @param name of the module's class
     * @param frozen the number of parameters that are not trained
     * @param optimiser the name of the class of the model's own optimiser, or null
     * @param learningRate of that optimiser's first parameter group
     * @param optimiserFloats the length of its state after a step
     * @param workerBytes the peak resident memory of the worker
     * @param inheritedBytes the resident memory that a forked process shares with the worker, as far as {@code workerBytes} lacks it
     * @param deviceMemory null unless it computes on a GPU
     * @param nondeterministic an operator of the model that has no deterministic form there, or null
     * @param rowSeconds the time of a gradient for each row of the minibatch
     * @param stepOperations see {@link org.quorumsgd.config.RoundCosts}; null for a small model, and if they cannot be counted
     * @param reproducible whether the same minibatch gave the same results twice
     * @param unsaved the plain attributes and other things that the trial has changed, but that no run saves
     * @param schedulerInterval {@code step} or {@code epoch} if the model has a scheduler
     * @param prepares whether the model has a function {@code prepare}
     * @param hasParts whether its loss returns a dict
     * @param metricNames those of that dict's numbers and of the function {@code metrics}; null if they are not known yet
     * @param synchronizedNorm the name of a SyncBatchNorm that gets fewer than 16 rows at a time, or null
     * @param embeddings the trained parameters whose rows are looked up
     * @param sparse those of them that have sparse gradients
     */
    public record Findings(
            Layout layout,
            Map<String, String> versions,
            String name,
            String device,
            long frozen,
            @Nullable String optimiser,
            double learningRate,
            long optimiserFloats,
            double workerBytes,
            double inheritedBytes,
            @Nullable DeviceMemory deviceMemory,
            @Nullable String nondeterministic,
            double rowSeconds,
            @Nullable Double stepOperations,
            boolean predicts,
            boolean reproducible,
            List<String> unsaved,
            @Nullable String schedulerInterval,
            boolean hasMetrics,
            boolean prepares,
            boolean hasParts,
            @Nullable List<String> metricNames,
            OptimiserTraits traits,
            @Nullable String synchronizedNorm,
            List<String> embeddings,
            List<String> sparse,
            List<String> warnings,
            Fingerprint fingerprint)
            implements Serializable {
        /** Returns whether a round has numbers of the model's own. */
        public boolean hasNotes() {
            return prepares || hasParts;
        }

        /** Tells a worker what the trial has had to allow, before it builds the model. */
        void allowIn(Worker worker) {
            if (nondeterministic != null) {
                worker.send("give_up_determinism");
            }
        }

        /** Returns the end of a sentence about hidden state that names where it may be. */
        public String suspects() {
            return unsaved.isEmpty()
                    ? ""
                    : ", and training changes "
                            + String.join(", ", unsaved.stream().limit(5).toList());
        }
    }

    /** Returns what a trial depends on beside the table. One trial serves all configurations that are equal in it. */
    public static List<Object> keyOf(Configuration configuration) {
        return List.of(
                Stream.of(
                                Keys.MODEL_PYTHON,
                                Keys.PYTHON_ARGUMENTS,
                                Keys.PYTHON_THREADS,
                                Keys.PYTHON_DEVICE,
                                Keys.PYTHON_REPRODUCIBLE,
                                Keys.SEED,
                                Keys.BATCH_SIZE,
                                Keys.BATCH_SIZES)
                        .map(configuration::value)
                        .toList(),
                TrialTask.starts(configuration),
                configuration.states(Keys.PYTHON_REPRODUCIBLE),
                TrialTask.Open.of(configuration));
    }

    /**
     * Does the trial in one task.
     *
     * @param meanwhile may use the other task slots
     * @throws InvalidInputException if Python cannot be started, or the model is rejected or raises an exception
     */
    public static Trial run(
            JavaSparkContext context,
            Configuration configuration,
            Interpreter interpreter,
            PythonCode code,
            AgentRows rows,
            ModelSize.Admission admission,
            Runnable meanwhile) {
        TrialTask trial = TrialTask.of(context, configuration, code, rows, admission);
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    EarlyValues early = new EarlyValues();
                    Runnable build = () -> early.offer(Tasks.besideTrial(
                            context,
                            interpreter,
                            configuration,
                            trial.id(),
                            workers(context, configuration),
                            (worker, task) -> trial.buildBeside(worker)));
                    return Tasks.beforeTraining(
                                    context,
                                    interpreter,
                                    configuration,
                                    trial.id(),
                                    (worker, task) -> trial.run(worker),
                                    List.of(build, early::fetch, meanwhile))
                            .fetched(early);
                } catch (ShardsLostException e) { // The executor has gone with the initial values, or is out of reach.
                    if (attempt == ATTEMPTS) {
                        throw InvalidInputException.of("Invalid route from the driver to the executors: "
                                + e.getMessage() + " (expected the driver to reach their spark.blockManager.port)");
                    }
                }
            }
        } finally {
            trial.groups()
                    .forEach(group -> SliceId.free(context.env().blockManager().master(), group, false));
        }
    }

    /** Lets the executors import PyTorch while the caller reads the table. */
    public static void importAhead(JavaSparkContext context, Configuration configuration, Interpreter interpreter) {
        Tasks.importAhead(context, interpreter, workers(context, configuration));
    }

    private static int workers(JavaSparkContext context, Configuration configuration) {
        return Math.min(configuration.value(Keys.AGENTS), context.defaultParallelism());
    }

    /** Returns this trial with its initial values on the driver. */
    private Trial fetched(EarlyValues early) {
        List<Model> here = starts.stream()
                .map(start -> new Model(
                        early.with(builtDigest).orElseGet(() -> DriverVector.of(start.parameters())),
                        DriverVector.of(start.statistics())))
                .toList();
        return new Trial(model, findings, settings, here, builtDigest, sample, size, machine, id);
    }

    /** Returns this trial with the trained values of an earlier run as the start of all agents. */
    public Trial startedFrom(EarlierModel earlier) {
        return new Trial(
                model,
                findings,
                settings,
                List.of(earlier.startOf(model, starts.get(0))),
                null,
                sample,
                size,
                machine,
                id);
    }
}
