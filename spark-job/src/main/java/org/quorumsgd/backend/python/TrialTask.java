package org.quorumsgd.backend.python;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.ModelSettings;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.data.arrow.AgentRows;
import org.quorumsgd.data.arrow.ArrowInput;
import org.quorumsgd.data.arrow.ArrowOutput;
import org.quorumsgd.engine.sharding.DriverVector;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.platform.resources.Machine;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.vector.Vector;

/**
 * What an executor needs for a {@link Trial}, and does with it.
 *
 * @param sample a few training rows, see {@link AgentRows#sample}, as for the largest
 * @param groups under which the executor offers the initial parameters and buffers of each start; the last is for other executors
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
record TrialTask(
        UUID id,
        Configuration configuration,
        Open open,
        PythonCode code,
        PythonCode.Run run,
        byte[] sample,
        byte[] largest,
        StructType schema,
        List<Integer> groups,
        ModelSize.Admission admission)
        implements Serializable {
    /** Which of the trial's own settings the model may choose. A configuration forgets that on its way to an executor. */
    record Open(boolean seed, boolean batchSize, boolean optimiser) implements Serializable {
        static Open of(Configuration configuration) {
            return new Open(
                    !configuration.states(Keys.SEED),
                    !configuration.states(Keys.BATCH_SIZE),
                    configuration.allowsDefaultOptimiser());
        }
    }

    /** Returns how many different initial models the agents have. */
    static int starts(Configuration configuration) {
        return configuration.value(Keys.START) == StartPoint.COMMON ? 1 : configuration.value(Keys.AGENTS);
    }

    static TrialTask of(
            JavaSparkContext context,
            Configuration configuration,
            PythonCode code,
            AgentRows rows,
            ModelSize.Admission admission) {
        return new TrialTask(
                UUID.randomUUID(),
                configuration,
                Open.of(configuration),
                code,
                PythonCode.Run.of(rows.table().shapes(), rows.form()),
                rows.sample(),
                rows.largest(),
                rows.table().schema(),
                Stream.generate(context.sc()::newRddId)
                        .limit(2L * starts(configuration) + 1)
                        .toList(),
                admission);
    }

    /** Names the model with the first agent's initial values, and returns the seed of the run, which the model may have chosen. */
    private long begin(Worker worker) {
        long seed = configuration.value(Keys.SEED);
        build(worker, seed, 0);
        if (open.seed) {
            seed = worker.ask(ModelSettings.class, "settings").value(Keys.SEED, seed);
            build(worker, seed, 0);
        }
        return seed;
    }

    private void build(Worker worker, long seed, int agent) {
        code.sendTo(worker, new RandomStreams(seed).key(Purpose.START, agent, 0), run);
    }

    /** Builds the model on another executor, from which the driver can fetch it during the trial. Only a large one is offered. */
    List<EarlyValues.Built> buildBeside(Worker worker) {
        begin(worker);
        List<Safetensors.Tensor> tensors = List.of(worker.ask(Safetensors.Tensor[].class, "trainable"));
        long length = tensors.stream().mapToLong(Safetensors.Tensor::length).sum();
        if (starts(configuration) > 1 || length < LongRounds.LARGE || length > Integer.MAX_VALUE) {
            return List.of();
        }
        admission.check(worker.ask(ModelSize.class, "least_size"), Machine.here());
        Vector offered = initial(worker, tensors, (int) length, groups.get(groups.size() - 1));
        return List.of(new EarlyValues.Built(worker.ask(Long.class, "initial_digest", tensors), offered));
    }

    /** Tries the model in a worker. */
    Trial run(Worker worker) {
        long seed = begin(worker);
        ModelSettings settings = worker.ask(ModelSettings.class, "settings");
        int stated = configuration.value(Keys.BATCH_SIZE);
        int batchSize = run.rowForm()
                .groupsFor(configuration.value(Keys.BATCH_SIZES).stream()
                        .max(Integer::compare)
                        .orElse(open.batchSize ? settings.value(Keys.BATCH_SIZE, stated) : stated));
        if (open.optimiser) {
            worker.send("try_default_optimizer");
        }
        ModelSize size = worker.ask(ModelSize.class, "size");
        Machine machine = Machine.here();
        admission.check(size, machine);
        Trial.Findings findings = worker.ask(
                Trial.Findings.class,
                "trial",
                sample,
                batchSize,
                configuration.value(Keys.DATA_LABEL_COLUMN),
                run.shapes(),
                largest);
        StructType predictions = findings.predicts()
                ? ArrowInput.schema(worker.ask(byte[].class, "predicted_types", sample, batchSize))
                : new StructType();
        List<Model> starts = new ArrayList<>();
        for (int agent = 0; agent < starts(configuration); agent++) {
            if (agent > 0) {
                build(worker, seed, agent);
            }
            Layout layout = findings.layout();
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
                findings.layout(),
                List.of(schema.fieldNames()),
                predictions,
                findings.versions(),
                localTimes,
                ArrowOutput.bytes(schema, List.of()));
        return new Trial(
                model,
                findings,
                settings,
                starts,
                starts.size() == 1
                        ? worker.ask(
                                Long.class, "initial_digest", findings.layout().parameters())
                        : null,
                findings.layout().hasDirections() ? sample : new byte[0],
                size.measuredBy(findings),
                machine,
                id);
    }

    private static Vector initial(Worker worker, List<Safetensors.Tensor> tensors, int length, int group) {
        try (FileVector values = worker.fill(length, "write_initial", tensors)) {
            return DriverVector.offer(group, values);
        }
    }
}
