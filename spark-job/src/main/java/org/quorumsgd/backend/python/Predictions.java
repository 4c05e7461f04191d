package org.quorumsgd.backend.python;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkFiles;
import org.apache.spark.TaskContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.arrow.ArrowInput;
import org.quorumsgd.data.arrow.ArrowOutput;
import org.quorumsgd.data.arrow.Numbering;
import org.quorumsgd.data.arrow.RowForm;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.engine.AssignedGpu;
import org.quorumsgd.platform.driver.Shipped;

/**
 * Lets workers compute a model's predictions in Spark's tasks.
 *
 * @param values the model's columns in the rows
 * @param statedBatchSize null lets {@code batching.py} choose
 * @param predict a pickled function in place of the model's own, or empty
 * @param columns those that it returns
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record Predictions(
        Broadcast<TrainedModule> sent,
        Interpreter interpreter,
        StructType values,
        @Nullable Integer statedBatchSize,
        byte[] predict,
        StructType columns)
        implements Serializable {
    /** What the user has stated for inference. Null leaves a choice to Quorum. */
    public record Options(
            @Nullable String device,
            @Nullable Integer threads,
            @Nullable Integer batchSize) {
        public Options {
            if (device != null && !device.matches("[a-z]+(:\\d+)?")) {
                throw InvalidInputException.of(
                        "Invalid device: " + device + " (expected auto, or a device of PyTorch such as cpu or cuda)");
            }
            requirePositive("threads", threads);
            requirePositive("batch_size", batchSize);
        }

        private static void requirePositive(String name, @Nullable Integer value) {
            if (value != null && value < 1) {
                throw InvalidInputException.of("Invalid " + name + ": " + value + " (expected at least 1)");
            }
        }
    }

    /** @param values the type of {@link TrainedModule#input} */
    public static Predictions of(
            SparkContext context, Shipped<TrainedModule> shipped, StructType values, Options options) {
        TrainedModule trained = shipped.model();
        Interpreter interpreter = Interpreter.of(context, trained.configuration())
                .importing(trained.model().code())
                .forScoring(options.device, options.threads);
        // This rejects a column before any task does.
        Numbering.schema(values, trained.model().layout().rowForm().numbered());
        return new Predictions(
                shipped.in(context),
                interpreter,
                values,
                options.batchSize,
                new byte[0],
                trained.model().predictions());
    }

    /**
     * Returns those of another function, whose columns a task finds on a few rows.
     *
     * @param sample one partition, whose only column is the struct of the {@link #values}
     * @param isGroup whether its rows are one group
     */
    public Predictions with(byte[] function, Dataset<Row> sample, boolean isGroup) {
        Predictions untyped = new Predictions(sent, interpreter, values, statedBatchSize, function, columns);
        List<byte[]> types = TaskErrors.unwrapped(() -> sample.queryExecution()
                .toRdd()
                .toJavaRDD()
                .mapPartitions(rows -> untyped.types(rows, isGroup))
                .collect());
        if (types.isEmpty()) {
            throw InvalidInputException.of(
                    "Invalid rows: none (expected some, which show the types of another predict)");
        }
        return new Predictions(sent, interpreter, values, statedBatchSize, function, ArrowInput.schema(types.get(0)));
    }

    private Iterator<byte[]> types(Iterator<InternalRow> rows, boolean isGroup) {
        List<UnsafeRow> sample = new ArrayList<>();
        rows.forEachRemaining(
                row -> sample.add((UnsafeRow) row.getStruct(0, values.size()).copy()));
        return Stream.of(sample)
                .filter(some -> !some.isEmpty())
                .map(some -> open().types(some, isGroup))
                .iterator();
    }

    /** Takes a worker until the current task ends. */
    public OfTask open() {
        return new OfTask(this);
    }

    private Worker start() {
        TrainedModule trained = sent.value();
        return Worker.start(interpreter, worker -> {
            trained.model().buildTrained(worker);
            worker.flush(); // It builds the model while this JVM fetches the values.
            worker.send(
                    "restore", trained.values().parameters(), trained.values().statistics());
            AssignedGpu.warnIfUnused(worker.ask(String.class, "device_type"));
            return worker;
        });
    }

    /** The worker of one task. Its first call is short, for a query that wants only a few rows, and the later ones grow. */
    public static final class OfTask {
        private static final int FIRST_ROWS = 256;
        /** With fewer minibatches in a call, {@code batching.py} takes them as they come. */
        private static final int FIRST_MINIBATCHES = 4;

        private static final int MOST_ROWS = 1 << 14;
        private static final int MOST_BYTES = 4 << 20;

        private final Worker worker;
        private final int batchSize;
        private final StructType values;
        private final Numbering numbering;
        private final RowForm form;
        private final UnsafeProjection copyPrediction;
        private long wantedRows;
        private long predictionBytes;
        private boolean sound;

        private OfTask(Predictions of) {
            TrainedModule trained = of.sent.value();
            StructType predictions = of.columns;
            this.batchSize = of.statedBatchSize != null
                    ? of.statedBatchSize
                    : trained.configuration().value(Keys.EVALUATION_BATCH_SIZE);
            this.wantedRows = Math.max(FIRST_ROWS, (long) FIRST_MINIBATCHES * batchSize);
            this.form = trained.model().layout().rowForm();
            this.values = Numbering.schema(of.values, form.numbered());
            this.numbering = new Numbering(of.values, form.numbered(), trained.vocabularies());
            this.copyPrediction = UnsafeProjection.create(predictions);
            // A JVM in local mode may see several Spark contexts, which have their own files.
            Object model = List.of(SparkFiles.getRootDirectory(), of.sent.id(), of.interpreter);
            this.worker = IdleWorkers.take(model).orElseGet(of::start);
            TaskContext.get().addTaskCompletionListener((TaskCompletionListener) task -> {
                if (sound) {
                    IdleWorkers.giveBack(model, worker);
                } else {
                    worker.close();
                }
            });
            worker.send("use_predict", (Object) of.predict);
            worker.send(
                    "begin_predictions",
                    batchSize,
                    of.statedBatchSize != null,
                    ArrowOutput.bytes(predictions, List.of()));
            sound = true;
        }

        /** Returns whether a call of so many rows and bytes takes another row. Only a partition's last minibatch is not whole. */
        public boolean wantsMore(int rows, long bytes) {
            return rows % batchSize != 0 || (rows < wantedRows && bytes + rows * predictionBytes < MOST_BYTES);
        }

        /** Returns one row of predictions for each given row. There must be one. */
        public List<UnsafeRow> of(Stream<UnsafeRow> rows) {
            return predicted(ask("predict", (Object) stream(rows)));
        }

        /** Does the same for consecutive groups of these sizes. */
        public List<UnsafeRow> ofGroups(Stream<UnsafeRow> rows, List<Integer> sizes) {
            return predicted(ask("predict_groups", stream(rows), sizes, form.groupsFor(batchSize)));
        }

        private byte[] types(List<UnsafeRow> rows, boolean isGroup) {
            return ask("predicted_types", stream(rows.stream()), batchSize, isGroup);
        }

        private byte[] stream(Stream<UnsafeRow> rows) {
            return ArrowOutput.bytes(values, rows.map(numbering::apply)::iterator);
        }

        private byte[] ask(String function, Object... arguments) {
            sound = false;
            byte[] answer = worker.ask(byte[].class, function, arguments);
            sound = true;
            return answer;
        }

        private List<UnsafeRow> predicted(byte[] answer) {
            List<UnsafeRow> predicted = ArrowInput.rows(answer, copyPrediction);
            predictionBytes = answer.length / predicted.size();
            wantedRows = Math.max(wantedRows, Math.min(MOST_ROWS, 4 * wantedRows));
            return predicted;
        }
    }
}
