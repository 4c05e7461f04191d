package org.quorumsgd.python;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.arrow.ArrowInput;
import org.quorumsgd.arrow.ArrowOutput;
import org.quorumsgd.arrow.ArrowTable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.disk.FileVector;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.resources.Machine;
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.sharding.DriverVector;
import org.quorumsgd.sharding.ShardsLostException;
import org.quorumsgd.vector.Vector;

/**
 * What an executor finds when it builds the user's model and tries it on a few rows, before any training.
 *
 * @param starts the initial values: one for all agents, or one for each
 * @param sample the rows of the trial as an Arrow stream, if the model has unit vectors to repair; otherwise empty
 * @param machine that of the executor
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record Trial(
        PythonModel model,
        Findings findings,
        List<Model> starts,
        byte[] sample,
        ModelSize size,
        Machine machine,
        UUID id)
        implements Serializable {
    private static final int ATTEMPTS = 3;

    /**
     * The answer of {@code trial.py}.
     *
     * @param name of the module's class
     * @param frozen the number of parameters that are not trained
     * @param optimiser the name of the class of the model's own optimiser, or null
     * @param learningRate of that optimiser's first parameter group
     * @param optimiserFloats the length of its state after a step
     * @param workerBytes the peak resident memory of the worker
     * @param rowSeconds the time of a gradient for each row of the minibatch
     * @param reproducible whether the same minibatch gave the same results twice
     * @param unsaved the plain attributes and other things that the trial has changed, but that no run saves
     * @param schedulerInterval {@code step} or {@code epoch} if the model has a scheduler
     * @param prepares whether the model has a function {@code prepare}
     * @param hasParts whether its loss returns a dict
     * @param metricNames those of that dict's numbers and of the function {@code metrics}; null if they are not known yet
     * @param embeddings the trained parameters whose rows are looked up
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
            double rowSeconds,
            boolean predicts,
            boolean reproducible,
            List<String> unsaved,
            @Nullable String schedulerInterval,
            boolean hasMetrics,
            boolean prepares,
            boolean hasParts,
            @Nullable List<String> metricNames,
            OptimiserTraits traits,
            List<String> embeddings)
            implements Serializable {
        /** Returns whether a round has numbers of the model's own. */
        public boolean hasNotes() {
            return prepares || hasParts;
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
                                Keys.BEHAVIOUR,
                                Keys.SEED,
                                Keys.BATCH_SIZE,
                                Keys.BATCH_SIZES)
                        .map(configuration::value)
                        .toList(),
                starts(configuration));
    }

    private static int starts(Configuration configuration) {
        return configuration.value(Keys.START) == StartPoint.COMMON ? 1 : configuration.value(Keys.AGENTS);
    }

    /**
     * Does the trial in one task.
     *
     * @throws InvalidInputException if Python cannot be started, or the model is rejected or raises an exception
     */
    public static Trial run(
            JavaSparkContext context,
            Configuration configuration,
            Interpreter interpreter,
            PythonCode code,
            ArrowTable table,
            ModelSize.Admission admission) {
        byte[] sample = table.sample();
        StructType schema = table.schema();
        Map<String, List<Integer>> shapes = table.shapes();
        UUID id = UUID.randomUUID();
        List<Integer> groups = Stream.generate(context.sc()::newRddId)
                .limit(2L * starts(configuration))
                .toList();
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    return Tasks.beforeTraining(
                                    context,
                                    interpreter,
                                    id,
                                    (worker, task) -> here(
                                            worker, configuration, code, sample, schema, shapes, groups, admission, id),
                                    workers(context, configuration) - 1,
                                    (worker, task) -> build(worker, configuration, code, 0))
                            .fetched();
                } catch (ShardsLostException e) { // The executor has gone with the initial values.
                    if (attempt == ATTEMPTS) {
                        throw e;
                    }
                }
            }
        } finally {
            groups.forEach(group -> context.env().blockManager().master().removeRdd(group, false));
        }
    }

    /** Lets the executors import PyTorch while the caller reads the table. */
    public static void importAhead(JavaSparkContext context, Configuration configuration, Interpreter interpreter) {
        Tasks.importAhead(context, interpreter, workers(context, configuration));
    }

    private static int workers(JavaSparkContext context, Configuration configuration) {
        return Math.min(configuration.value(Keys.AGENTS), context.defaultParallelism());
    }

    /** Names the model with an agent's initial values, and returns its seed. */
    private static long build(Worker worker, Configuration configuration, PythonCode code, int agent) {
        long seed = new RandomStreams(configuration.value(Keys.SEED)).key(Purpose.START, agent, 0);
        worker.send("build", code.reference(), code.content(), code.arguments(), seed);
        return seed;
    }

    /** Returns this trial with its initial values on the driver. */
    private Trial fetched() {
        List<Model> here = starts.stream()
                .map(start -> new Model(DriverVector.of(start.parameters()), DriverVector.of(start.statistics())))
                .toList();
        return new Trial(model, findings, here, sample, size, machine, id);
    }

    private static Vector initial(Worker worker, List<Safetensors.Tensor> tensors, int length, int group) {
        try (FileVector values = worker.fill(length, "write_initial", tensors)) {
            return DriverVector.offer(group, values);
        }
    }

    private static Trial here(
            Worker worker,
            Configuration configuration,
            PythonCode code,
            byte[] sample,
            StructType schema,
            Map<String, List<Integer>> shapes,
            List<Integer> groups,
            ModelSize.Admission admission,
            UUID id) {

        int batchSize = configuration.value(Keys.BATCH_SIZES).stream()
                .max(Integer::compare)
                .orElse(configuration.value(Keys.BATCH_SIZE));
        build(worker, configuration, code, 0);
        ModelSize size = worker.ask(ModelSize.class, "size");
        Machine machine = Machine.here();
        admission.check(size, machine);
        Findings findings = worker.ask(
                Findings.class,
                "trial",
                sample,
                batchSize,
                configuration.value(Keys.DATA_LABEL_COLUMN),
                shapes,
                configuration.behaviour().number());
        StructType predictions = findings.predicts
                ? ArrowInput.schema(worker.ask(byte[].class, "predict", sample, batchSize, null))
                : new StructType();
        List<Model> starts = new ArrayList<>();
        for (int agent = 0; agent < starts(configuration); agent++) {
            if (agent > 0) {
                build(worker, configuration, code, agent);
            }
            Layout layout = findings.layout;
            starts.add(new Model(
                    initial(worker, layout.parameters(), layout.dimension(), groups.get(2 * agent)),
                    initial(worker, layout.buffers(), layout.statisticsLength(), groups.get(2 * agent + 1))));
        }
        List<String> localTimes = Stream.of(schema.fields())
                .filter(field -> field.dataType().equals(DataTypes.TimestampNTZType))
                .map(StructField::name)
                .toList();
        PythonModel model = new PythonModel(
                code,
                findings.layout,
                List.of(schema.fieldNames()),
                predictions,
                findings.versions,
                localTimes,
                ArrowOutput.bytes(schema, List.of()));
        return new Trial(
                model,
                findings,
                starts,
                findings.layout.hasDirections() ? sample : new byte[0],
                size.measuredBy(findings),
                machine,
                id);
    }

    /** Returns this trial with the trained values of an earlier run as the start of all agents. */
    public Trial startedFrom(SavedRun run) {
        try {
            Model values = model.values(run);
            if (!PythonModel.read(run)
                    .layout()
                    .frozenSha256()
                    .equals(model.layout().frozenSha256())) {
                throw InvalidInputException.of("Invalid " + Keys.START_FROM.name() + ": "
                        + run.directory().path()
                        + " (expected a run with the same frozen parameters; random ones need the same seed)");
            }
            return new Trial(model, findings, List.of(values), sample, size, machine, id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
