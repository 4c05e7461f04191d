package org.quorumsgd.python;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/** Runs work before or after training in Spark tasks, each with a fresh worker. */
final class Tasks {
    /** The work of one task. */
    interface Work<T> extends Serializable {
        T in(Worker worker, int task);
    }

    /** A problem is an answer, because Spark would repeat a task that fails. */
    @DefaultSerializer(JavaSerializer.class) // Kryo by itself cannot make lists that do not change
    private record Answer<T>(@Nullable T result, List<String> problems) implements Serializable {}

    private Tasks() {}

    /**
     * Returns the results in the order of the tasks.
     *
     * @param rows those that the user's code must run on, for the error message
     * @throws InvalidInputException if Python cannot be started, or the model is rejected or raises an exception
     */
    static <T> List<T> run(JavaSparkContext context, Interpreter interpreter, int tasks, String rows, Work<T> work) {
        return run(context, interpreter, tasks, 0, rows, work);
    }

    /** Does the same, while so many other tasks let a {@link WorkerProcess} import PyTorch for the agents to come. */
    static <T> List<T> run(
            JavaSparkContext context, Interpreter interpreter, int tasks, int others, String rows, Work<T> work) {
        List<T> results = new ArrayList<>();
        for (Answer<T> answer : context.parallelize(
                        IntStream.range(0, tasks + others).boxed().toList(), tasks + others)
                .map(task -> task < tasks ? here(interpreter, task, rows, work) : Tasks.<T>prepared(interpreter, rows))
                .collect()
                .subList(0, tasks)) {
            if (!answer.problems.isEmpty()) {
                throw new InvalidInputException(answer.problems);
            }
            results.add(Objects.requireNonNull(answer.result));
        }
        return results;
    }

    private static <T> Answer<T> prepared(Interpreter interpreter, String rows) {
        if (interpreter.forks()) {
            here(interpreter, 0, rows, (worker, task) -> worker.ask(String.class, "device_type"));
        }
        return new Answer<>(null, List.of());
    }

    private static <T> Answer<T> here(Interpreter interpreter, int task, String rows, Work<T> work) {
        try (Worker worker = Worker.start(interpreter, started -> started)) {
            return new Answer<>(work.in(worker, task), List.of());
        } catch (InvalidInputException e) {
            return new Answer<>(null, e.problems());
        } catch (PythonException e) {
            String first = "Invalid model: "
                    + e.getMessage().lines().reduce((before, last) -> last).orElse("")
                    + " (expected code that runs on the " + rows + ")";
            return new Answer<>(
                    null,
                    Stream.concat(Stream.of(first), e.getMessage().lines()).toList());
        }
    }
}
