package org.quorumsgd.engine.sharding;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.spark.SparkEnv;
import org.apache.spark.serializer.Serializer;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.InvalidInputException;
import scala.reflect.ClassTag$;

/**
 * A function and the inputs that one {@link StandingTask} applies it to. They travel as Spark's closures do, and the results as those of
 * its tasks, but deflated: most of them is names of classes.
 *
 * @param function the same bytes for all tasks
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares orders
record Order(byte[] function, byte[] inputs) {
    /** The first byte of what travels. */
    private static final int VALUE = 0;

    private static final int FAILURE = 1;

    /** May run again, and anywhere. */
    @FunctionalInterface
    interface Work<T, R> extends Function<T, R>, Serializable {
        /** Returns the results of all inputs of one task, in their order. */
        default List<R> applyToAll(List<T> inputs) {
            return inputs.stream().map(this).toList();
        }
    }

    /** A {@link Work}, or an {@link ArrayList} of its inputs. */
    static byte[] pack(Serializable part) {
        return write(SparkEnv.get().closureSerializer(), part, VALUE);
    }

    /** Returns the answer, in the task. A failure that Spark would try again in vain is an answer too. */
    byte[] carryOut() {
        Work<Object, Object> work = read(SparkEnv.get().closureSerializer(), function);
        List<Object> each = read(SparkEnv.get().closureSerializer(), inputs);
        try {
            return write(SparkEnv.get().serializer(), new ArrayList<>(work.applyToAll(each)), VALUE);
        } catch (ShardsLostException | LostObjectiveException | InvalidInputException e) {
            return write(SparkEnv.get().closureSerializer(), e, FAILURE);
        }
    }

    static boolean isFailure(byte[] answer) {
        return answer[0] == FAILURE;
    }

    /** Returns the results in an answer in the order of the inputs, or throws its failure. */
    static <R> List<R> results(byte[] answer) {
        if (isFailure(answer)) {
            throw Order.<RuntimeException>read(SparkEnv.get().closureSerializer(), answer);
        }
        return read(SparkEnv.get().serializer(), answer);
    }

    private static byte[] write(Serializer serializer, Object value, int kind) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(kind);
        try (var out =
                serializer.newInstance().serializeStream(new BufferedOutputStream(new DeflaterOutputStream(bytes)))) {
            out.writeObject(value, ClassTag$.MODULE$.Any());
        }
        return bytes.toByteArray();
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T> T read(Serializer serializer, byte[] bytes) {
        InputStream inflated =
                new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1)));
        try (var in = serializer.newInstance().deserializeStream(inflated)) {
            return (T) in.readObject(ClassTag$.MODULE$.Any());
        }
    }
}
