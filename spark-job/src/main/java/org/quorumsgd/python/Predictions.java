package org.quorumsgd.python;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.util.TaskCompletionListener;
import org.quorumsgd.arrow.ArrowInput;
import org.quorumsgd.arrow.ArrowOutput;
import org.quorumsgd.config.Keys;

/**
 * Appends a model's predictions to the rows of a partition.
 *
 * @param input the kept columns, and then a struct of those that the worker gets
 */
record Predictions(Broadcast<Sent> sent, Interpreter interpreter, StructType input)
        implements FlatMapFunction<Iterator<InternalRow>, InternalRow> {
    private static final int CALL_BYTES = 4 << 20;
    private static final int CALL_ROWS = 256;

    @DefaultSerializer(JavaSerializer.class) // Kryo by itself cannot make lists that do not change
    record Sent(TrainedModule trained, UUID id) implements Serializable {
        Sent(TrainedModule trained) {
            this(trained, UUID.randomUUID());
        }
    }

    @Override
    public Iterator<InternalRow> call(Iterator<InternalRow> rows) {
        return rows.hasNext() ? new Partition(this, rows) : rows;
    }

    private Worker open() {
        TrainedModule trained = sent.value().trained;
        return Worker.start(interpreter, worker -> {
            trained.model().build(worker);
            worker.send(
                    "restore",
                    trained.values().parameters().hostValues(),
                    trained.values().statistics().hostValues());
            return worker;
        });
    }

    private static final class Partition implements Iterator<InternalRow> {
        private final Iterator<InternalRow> rows;
        private final Worker worker;
        private final int kept;
        private final int batchSize;
        private final StructType values;
        private final byte[] predictionSchema;
        private final UnsafeProjection copyKept;
        private final UnsafeProjection copyValues;
        private final UnsafeProjection copyPrediction;
        private Iterator<InternalRow> ready = Collections.emptyIterator();
        private boolean sound = true;

        Partition(Predictions of, Iterator<InternalRow> rows) {
            Sent sent = of.sent.value();
            StructType predictions = sent.trained.model().predictions();
            this.rows = rows;
            this.kept = of.input.size() - 1;
            this.batchSize = sent.trained.configuration().value(Keys.EVALUATION_BATCH_SIZE);
            this.values = (StructType) of.input.fields()[kept].dataType();
            this.predictionSchema = ArrowOutput.bytes(predictions, List.of());
            this.copyKept = UnsafeProjection.create(new StructType(Arrays.copyOf(of.input.fields(), kept)));
            this.copyValues = UnsafeProjection.create(values);
            this.copyPrediction = UnsafeProjection.create(predictions);
            this.worker = IdleWorkers.take(sent.id).orElseGet(of::open);
            TaskContext.get().addTaskCompletionListener((TaskCompletionListener) task -> {
                if (sound) {
                    IdleWorkers.giveBack(sent.id, worker);
                } else {
                    worker.close();
                }
            });
        }

        @Override
        public boolean hasNext() {
            return ready.hasNext() || rows.hasNext();
        }

        @Override
        public InternalRow next() {
            if (!ready.hasNext()) {
                ready = predictSome();
            }
            return ready.next();
        }

        /** Sends whole minibatches, so that only a partition's last one is smaller. */
        private Iterator<InternalRow> predictSome() {
            List<UnsafeRow> keptRows = new ArrayList<>();
            List<UnsafeRow> sentRows = new ArrayList<>();
            long bytes = 0;
            do {
                InternalRow row = rows.next();
                UnsafeRow keptRow = copyKept.apply(row).copy();
                UnsafeRow sentRow =
                        copyValues.apply(row.getStruct(kept, values.size())).copy();
                keptRows.add(keptRow);
                sentRows.add(sentRow);
                bytes += keptRow.getSizeInBytes() + sentRow.getSizeInBytes();
            } while (rows.hasNext()
                    && (sentRows.size() % batchSize != 0 || (bytes < CALL_BYTES && sentRows.size() < CALL_ROWS)));
            sound = false;
            byte[] answer = worker.ask(
                    byte[].class, "predict", ArrowOutput.bytes(values, sentRows), batchSize, predictionSchema);
            sound = true;
            List<UnsafeRow> predicted = ArrowInput.rows(answer, copyPrediction);
            return IntStream.range(0, keptRows.size())
                    .<InternalRow>mapToObj(i -> new JoinedRow(keptRows.get(i), predicted.get(i)))
                    .iterator();
        }
    }
}
