package org.quorumsgd.backend.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.SparkEnv;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.Supervisor;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;

/**
 * A Python process that runs {@code worker.py} and is called through two pipes. It ends as soon as its input is
 * closed, so also with this JVM, and after any exception. Calls are done in the order in which they are made.
 */
final class Worker implements AutoCloseable {
    private final WorkerProcess process;
    private final Messages messages;
    private final Optional<String> gpu;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private volatile @Nullable HangWatch watch;
    private volatile boolean isAwaited;

    /** If it has, but has given no sign of progress, a wrapper hides its output and it cannot be watched. */
    private volatile boolean hasAnswered;

    /** What has ended the process. Every later call reports it too. */
    private volatile @Nullable RuntimeException failure;

    private Worker(Interpreter interpreter, @Nullable Configuration watched) {
        gpu = WorkerGpus.take(this, interpreter.gpus());
        try {
            process = WorkerProcess.of(interpreter.command(gpu), watched);
        } catch (RuntimeException e) {
            WorkerGpus.giveBack(this);
            throw e;
        }
        messages = process.messages();
    }

    /** Starts a worker that predicts, and prepares it. It is closed if that fails. */
    static <T> T start(Interpreter interpreter, Function<Worker, T> prepare) {
        return new Worker(interpreter, null).prepared(prepare);
    }

    /** Does the same for a run, with a {@link HangWatch}, and with the {@link ReadyWorker} of a trial if there is one. */
    static <T> T start(
            Interpreter interpreter, @Nullable UUID trial, Configuration configuration, Function<Worker, T> prepare) {
        IdleWorkers.closeAll();
        return ReadyWorker.take(trial)
                .orElseGet(() -> new Worker(interpreter, configuration))
                .prepared(worker -> {
                    worker.watch(configuration);
                    return prepare.apply(worker);
                });
    }

    private <T> T prepared(Function<Worker, T> prepare) {
        boolean prepared = false;
        try {
            T result = prepare.apply(this);
            prepared = true;
            return result;
        } finally {
            if (!prepared) {
                close();
            }
        }
    }

    /** Lets the current {@link Supervisor} watch it from now on, in place of an earlier one. */
    private synchronized void watch(Configuration configuration) {
        Optional.ofNullable(watch).ifPresent(HangWatch::close);
        HangWatch next = new HangWatch(
                process,
                configuration,
                () -> isAwaited && (!hasAnswered || process.progress() > 0),
                hang -> failure = hang);
        watch = next;
        send("watch", next.lookSeconds, next.supervisor.agent() == Supervisor.NO_AGENT ? null : next.whose());
    }

    /** Calls a function without waiting for it. If it fails, a later call throws. */
    synchronized void send(String function, @Nullable Object... arguments) {
        if (Stream.of(arguments).anyMatch(StoredVector.class::isInstance)) {
            ask(JsonNode.class, function, arguments); // The worker must be done with a file before it is reused.
            return;
        }
        write(function, false, sendable(arguments, List.of()));
    }

    /** Does the same, but the call begins now, and not with the next one that is awaited. */
    synchronized void begin(String function) {
        send(function);
        flush();
    }

    /** Lets the calls that have been sent begin. */
    synchronized void flush() {
        isAwaited = true;
        try {
            messages.flush();
        } catch (IOException e) {
            throw broken();
        } finally {
            isAwaited = false;
        }
    }

    /** Calls a function and returns its result. */
    synchronized <T> T ask(Class<T> type, String function, @Nullable Object... arguments) {
        List<FileVector> files = new ArrayList<>();
        try {
            write(function, true, sendable(arguments, files));
            return read(type);
        } finally {
            files.forEach(FileVector::close);
        }
    }

    /** Calls a function that writes so many values into the file that is its first argument. The caller closes the result. */
    FileVector fill(int length, String function, Object... arguments) {
        FileVector file =
                FileVector.unfilled(length); // It is not reused after a failure, because the worker may still write.
        send(function, Stream.concat(Stream.of(file), Stream.of(arguments)).toArray());
        return file;
    }

    /** A vector on the heap goes through the pipe, and a stored one through a file, which is added to a list. */
    private static @Nullable Object[] sendable(@Nullable Object[] arguments, List<FileVector> files) {
        @Nullable Object[] sent = arguments.clone();
        for (int i = 0; i < sent.length; i++) {
            if (sent[i] instanceof StoredVector stored) {
                FileVector file = FileVector.of(stored);
                files.add(file);
                sent[i] = file;
            } else if (sent[i] instanceof Vector vector) {
                sent[i] = vector.hostValues();
            }
        }
        return sent;
    }

    /** Copies files to Spark's local disk, lets the worker map them, and removes their names at once. Returns the rows in them. */
    int map(String name, List<DataFile> files) {
        int rows = 0;
        for (DataFile file : files) {
            Path copy = SparkEnv.get()
                    .blockManager()
                    .diskBlockManager()
                    .createTempLocalBlock()
                    ._2()
                    .toPath();
            try (InputStream in = file.open()) {
                try {
                    Files.createFile(
                            copy, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                    try (OutputStream out = Files.newOutputStream(copy)) {
                        in.transferTo(out);
                    }
                    rows = ask(Integer.class, "map_rows", name, copy.toString());
                } finally {
                    Files.deleteIfExists(copy);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return rows;
    }

    private void write(String function, boolean answered, @Nullable Object... arguments) {
        if (isClosed.get() || failure != null) {
            throw lost();
        }
        isAwaited = true;
        try {
            messages.write(function, answered, arguments);
        } catch (IOException e) {
            throw broken();
        } finally {
            isAwaited = false;
        }
    }

    private <T> T read(Class<T> type) {
        isAwaited = true;
        try {
            T answer = messages.read(type);
            hasAnswered = true;
            return answer;
        } catch (PythonException | InvalidInputException e) {
            failure = e;
            throw e;
        } catch (com.fasterxml.jackson.core.JacksonException e) {
            throw new UncheckedIOException(e);
        } catch (IOException e) {
            throw lost();
        } finally {
            isAwaited = false;
        }
    }

    private RuntimeException broken() {
        read(Object.class); // throws what the worker wrote before it ended
        return lost();
    }

    private RuntimeException lost() {
        if (isClosed.get()) {
            return new CancellationException("The Python worker was stopped");
        }
        RuntimeException known = Optional.ofNullable(failure)
                .orElseGet(() -> process.lost(
                        Optional.ofNullable(watch).map(HangWatch::whose).orElse("")));
        failure = known;
        return known;
    }

    /** While it only waits, it drives no other worker away from its GPU. */
    void rest() {
        WorkerGpus.giveBack(this);
    }

    Worker wake() {
        WorkerGpus.take(this, gpu.stream().toList());
        return this;
    }

    boolean isClosed() {
        return isClosed.get();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Ends the process, even in the middle of another thread's call. */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            Optional.ofNullable(watch).ifPresent(HangWatch::close);
            process.kill();
            WorkerGpus.giveBack(this);
        }
    }
}
