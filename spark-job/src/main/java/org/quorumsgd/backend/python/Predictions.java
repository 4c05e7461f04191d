package org.quorumsgd.backend.python;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.lang.ref.Cleaner;
import java.util.List;
import java.util.UUID;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.util.TaskCompletionListener;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.arrow.ArrowInput;
import org.quorumsgd.data.arrow.ArrowOutput;
import org.quorumsgd.engine.AssignedGpu;

/**
 * Lets workers compute a model's predictions in Spark's tasks.
 *
 * @param values the columns that a worker gets
 */
public record Predictions(Broadcast<Sent> sent, Interpreter interpreter, StructType values) implements Serializable {
    private static final Cleaner CLEANER = Cleaner.create();
    private static final IdleWorkers IDLE = new IdleWorkers();

    @DefaultSerializer(JavaSerializer.class) // Kryo by itself cannot make lists that do not change
    record Sent(TrainedModule trained, UUID id) implements Serializable {
        Sent(TrainedModule trained) {
            this(trained, UUID.randomUUID());
        }
    }

    /** Sends a model. The driver serves its values as long as a query refers to the result, even if Spark evicts the broadcast's object. */
    static Broadcast<Sent> send(JavaSparkContext context, TrainedModule trained) {
        Broadcast<Sent> sent = context.broadcast(new Sent(trained));
        CLEANER.register(sent, () -> java.lang.ref.Reference.reachabilityFence(trained));
        return sent;
    }

    /** Takes a worker until the current task ends. */
    public OfTask open() {
        return new OfTask(this);
    }

    private Worker start() {
        TrainedModule trained = sent.value().trained;
        return Worker.start(interpreter, worker -> {
            trained.model().buildTrained(worker);
            worker.send(
                    "restore", trained.values().parameters(), trained.values().statistics());
            AssignedGpu.warnIfUnused(worker.ask(String.class, "device_type"));
            return worker;
        });
    }

    /** The worker of one task. */
    public static final class OfTask {
        private final Worker worker;
        private final int batchSize;
        private final StructType values;
        private final byte[] predictionSchema;
        private final UnsafeProjection copyPrediction;
        private boolean sound = true;

        private OfTask(Predictions of) {
            Sent sent = of.sent.value();
            StructType predictions = sent.trained.model().predictions();
            this.batchSize = sent.trained.configuration().value(Keys.EVALUATION_BATCH_SIZE);
            this.values = of.values;
            this.predictionSchema = ArrowOutput.bytes(predictions, List.of());
            this.copyPrediction = UnsafeProjection.create(predictions);
            this.worker = IDLE.take(sent.id).orElseGet(of::start);
            TaskContext.get().addTaskCompletionListener((TaskCompletionListener) task -> {
                if (sound) {
                    IDLE.giveBack(sent.id, worker);
                } else {
                    worker.close();
                }
            });
        }

        public int batchSize() {
            return batchSize;
        }

        /** Returns one row of predictions for each given row. */
        public List<UnsafeRow> of(List<UnsafeRow> rows) {
            sound = false;
            byte[] answer =
                    worker.ask(byte[].class, "predict", ArrowOutput.bytes(values, rows), batchSize, predictionSchema);
            sound = true;
            return ArrowInput.rows(answer, copyPrediction);
        }
    }
}
