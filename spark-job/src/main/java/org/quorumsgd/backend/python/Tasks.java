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
    private static final String TRAINING_ROWS = "training rows";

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
     * Runs one task before training. Its worker may go on as an agent of that trial.
     *
     * @param meanwhile are done by this thread, one after another, until the task has ended
     */
    static <T> T beforeTraining(
            JavaSparkContext context,
            Interpreter interpreter,
            Configuration configuration,
            UUID trial,
            Work<T> work,
            List<Runnable> meanwhile) {
        Future<List<Answer<T>>> job = each(context, 1)
                .map(task -> {
                    ReadyWorker.claim(trial, () -> {});
                    return here(interpreter, configuration, trial, task, TRAINING_ROWS, work);
                })
                .collectAsync();
        try {
            meanwhile.stream().takeWhile(next -> !job.isDone()).forEach(Runnable::run);
            return results(job.get()).get(0);
        } catch (ExecutionException e) {
            throw ExceptionUtils.<RuntimeException>rethrow(Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            throw ExceptionUtils.<RuntimeException>rethrow(e);
        } finally {
            job.cancel(true); // It has ended, unless this thread has failed.
        }
    }

    /** Lets the executors of so many tasks, except the trial's, each prepare a worker. Returns the results of those that succeed. */
    static <T> List<T> besideTrial(
            JavaSparkContext context,
            Interpreter interpreter,
            Configuration configuration,
            UUID trial,
            int tasks,
            Work<T> work) {
        if (context.isLocal() || tasks == 1) {
            return List.of();
        }
        List<Answer<T>> answers = each(context, tasks)
                .flatMap(task -> {
                    List<Answer<T>> own = new ArrayList<>();
                    ReadyWorker.claim(
                            trial, () -> own.add(here(interpreter, configuration, trial, task, TRAINING_ROWS, work)));
                    return own.iterator();
                })
                .collect();
        return answers.stream()
                .flatMap(answer -> Stream.ofNullable(answer.result))
                .toList();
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
