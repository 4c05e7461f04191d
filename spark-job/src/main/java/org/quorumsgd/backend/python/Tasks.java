package org.quorumsgd.backend.python;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.RunState;
import org.quorumsgd.engine.Supervisor;

/** Runs work before or after training in Spark tasks. */
final class Tasks {
    /** The work of one task. */
    interface Work<T> extends Serializable {
        T in(Worker worker, int task);
    }

    /** A problem is an answer, because Spark would repeat a task that fails. */
    @DefaultSerializer(JavaSerializer.class) // Kryo by itself cannot make lists that do not change
    private record Answer<T>(
            @Nullable T result,
            List<String> problems,
            @Nullable LostObjectiveException hang) implements Serializable {
        Answer(@Nullable T result, List<String> problems) {
            this(result, problems, null);
        }
    }

    private Tasks() {}

    /**
     * Returns the results of fresh workers, in the order of the tasks.
     *
     * @param rows those that the user's code must run on, for the error message
     * @throws InvalidInputException if Python cannot be started, or the model is rejected or raises an exception
     */
    static <T> List<T> run(
            JavaSparkContext context,
            Interpreter interpreter,
            Configuration configuration,
            int tasks,
            String rows,
            Work<T> work) {
        return results(each(context, tasks)
                .map(task -> here(interpreter, configuration, null, task, rows, work))
                .collect());
    }

    /**
     * Runs one task before training, while so many others build the model. Their workers may go on as agents of that trial.
     *
     * @param meanwhile is done by this thread
     */
    static <T> T beforeTraining(
            JavaSparkContext context,
            Interpreter interpreter,
            Configuration configuration,
            UUID trial,
            Work<T> work,
            int others,
            Work<?> build,
            Runnable meanwhile) {
        String rows = "training rows";
        Future<List<Answer<T>>> job = each(context, 1 + others)
                .map(task -> {
                    boolean builds = task > 0 && !SparkEnv.get().executorId().equals("driver");
                    boolean isFirst = ReadyWorker.claim(trial, () -> {
                        if (builds) {
                            here(interpreter, configuration, trial, task, rows, build);
                        }
                    });
                    if (task == 0) {
                        return here(interpreter, configuration, trial, task, rows, work);
                    }
                    if (!builds || !isFirst) {
                        ForkServer.importAhead(interpreter);
                    }
                    return new Answer<T>(null, List.of());
                })
                .collectAsync();
        try {
            meanwhile.run();
            return results(job.get().subList(0, 1)).get(0);
        } catch (ExecutionException e) {
            throw ExceptionUtils.<RuntimeException>rethrow(Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            throw ExceptionUtils.<RuntimeException>rethrow(e);
        } finally {
            job.cancel(true); // It has ended, unless this thread has failed.
        }
    }

    /** Lets the executors of so many tasks begin to import PyTorch, without waiting for them. */
    static void importAhead(JavaSparkContext context, Interpreter interpreter, int tasks) {
        each(context, tasks).foreach(task -> ForkServer.importAhead(interpreter));
    }

    private static JavaRDD<Integer> each(JavaSparkContext context, int tasks) {
        return context.parallelize(IntStream.range(0, tasks).boxed().toList(), tasks);
    }

    private static <T> List<T> results(List<Answer<T>> answers) {
        List<T> results = new ArrayList<>();
        for (Answer<T> answer : answers) {
            if (!answer.problems.isEmpty()) {
                throw new InvalidInputException(answer.problems);
            }
            if (answer.hang != null) {
                throw answer.hang;
            }
            results.add(Objects.requireNonNull(answer.result));
        }
        return results;
    }

    private static <T> Answer<T> here(
            Interpreter interpreter,
            Configuration configuration,
            @Nullable UUID trial,
            int task,
            String rows,
            Work<T> work) {
        Supervisor supervisor = new Supervisor(UUID.randomUUID().toString(), Supervisor.NO_AGENT);
        Supplier<Answer<T>> attempt =
                () -> supervisor.supervising(() -> Worker.start(interpreter, trial, configuration, worker -> {
                    T result = work.in(worker, task);
                    if (trial == null || !ReadyWorker.keep(trial, worker)) {
                        worker.close();
                    }
                    return new Answer<>(result, List.of());
                }));
        try {
            // Before training, an exception is nearly always a mistake in the model, and costs no work.
            return supervisor.retrying(trial == null ? attempt : () -> rejecting(rows, attempt));
        } catch (InvalidInputException e) {
            return new Answer<>(null, e.problems());
        } catch (PythonException e) {
            return rejected(rows, e);
        } catch (LostObjectiveException e) {
            if (!e.isHang()) {
                throw e;
            }
            return new Answer<>(null, List.of(), e);
        } finally {
            RunState.close(supervisor.runId());
        }
    }

    private static <T> Answer<T> rejecting(String rows, Supplier<Answer<T>> attempt) {
        try {
            return attempt.get();
        } catch (PythonException e) {
            return rejected(rows, e);
        }
    }

    private static <T> Answer<T> rejected(String rows, PythonException e) {
        String first = "Invalid model: "
                + e.getMessage().lines().reduce((before, last) -> last).orElse("")
                + " (expected code that runs on the " + rows + ")";
        return new Answer<>(
                null, Stream.concat(Stream.of(first), e.getMessage().lines()).toList());
    }
}
