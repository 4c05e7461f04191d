package org.quorumsgd.python;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.InvalidInputException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process behind a {@link Worker}. Importing PyTorch takes seconds, so for training on a CPU under Linux it only imports, and forks one worker
 * after another. None of them sees what an earlier one has done.
 */
final class WorkerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);
    private static final String GREETING = "quorum worker";
    private static final int KEPT_LINES = 20;
    private static final int EXIT_SECONDS = 5;
    private static final int KILLED = 137;

    private static final IdleWorkers<WorkerProcess> IDLE =
            new IdleWorkers<>(WorkerProcess::isAlive, WorkerProcess::kill);

    private final ProcessBuilder command;
    private final Process process;
    private final Messages messages;
    private final Thread printer = new Thread(this::print, "quorum-python-output");
    private final Deque<String> lastLines = new ArrayDeque<>();

    private WorkerProcess(ProcessBuilder command) {
        this.command = command;
        try {
            process = command.start();
        } catch (IOException e) {
            throw InvalidInputException.of(
                    "Invalid Python: " + command.command().get(0)
                            + " (expected an executable on every executor; spark.pyspark.python or PYSPARK_PYTHON names it)");
        }
        messages = new Messages(process.getInputStream(), process.getOutputStream());
        printer.setDaemon(true);
        printer.start();
    }

    /** Returns a process whose worker has had no call yet. */
    static WorkerProcess of(ProcessBuilder command) {
        Optional<WorkerProcess> idle = IDLE.take(key(command));
        if (idle.isPresent() && idle.get().greets()) {
            return idle.get();
        }
        idle.ifPresent(WorkerProcess::kill);
        WorkerProcess started = new WorkerProcess(command);
        if (!started.greets()) {
            RuntimeException lost = started.lost();
            started.kill();
            throw lost;
        }
        return started;
    }

    /** Lets a process import PyTorch for the next worker, if that will be forked from it. */
    static void importAhead(Interpreter interpreter) {
        try {
            if (interpreter.forks()) {
                of(interpreter.command(interpreter.gpus().stream().findFirst())).release();
            }
        } catch (InvalidInputException | LostObjectiveException e) {
            LOG.debug("The next worker will report this", e);
        }
    }

    private static Object key(ProcessBuilder command) {
        return List.of(command.command(), Map.copyOf(command.environment()));
    }

    static boolean forks(ProcessBuilder command) {
        return command.environment().containsKey(Interpreter.FORKS);
    }

    /** Skips what a wrapper script or a site's start-up code has printed. */
    private boolean greets() {
        try {
            for (String line = messages.line(); !line.endsWith(GREETING); line = messages.line()) {
                if (!line.startsWith("{\"")) { // The next process will report that error.
                    System.err.println(line);
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    Messages messages() {
        return messages;
    }

    /** Ends a worker that is between two calls. */
    void release() {
        try {
            if (forks(command)) {
                messages.end();
                IDLE.giveBack(key(command), this);
                return;
            }
        } catch (IOException e) {
            LOG.debug("A Python worker has ended already", e);
        }
        kill();
    }

    void kill() {
        if (forks(command)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
        }
        process.destroyForcibly();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the exception for a worker whose pipes have broken. */
    RuntimeException lost() {
        try {
            process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
            printer.join(TimeUnit.SECONDS.toMillis(EXIT_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        String message =
                "The Python worker " + process.pid() + " (" + command.command().get(0) + ") ended unexpectedly";
        if (!process.isAlive()) {
            message += " with exit code " + process.exitValue()
                    + (process.exitValue() == KILLED ? "; it was killed, perhaps for lack of memory" : "");
        }
        LOG.warn(message);
        synchronized (lastLines) {
            return new LostObjectiveException(
                    message + (lastLines.isEmpty() ? "" : ". Its last output:\n" + String.join("\n", lastLines)));
        }
    }

    /** Passes on what the user's code prints, as pyspark does. */
    private void print() {
        try (BufferedReader output = process.errorReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                System.err.println(line);
                synchronized (lastLines) {
                    lastLines.add(line);
                    if (lastLines.size() > KEPT_LINES) {
                        lastLines.remove();
                    }
                }
            }
        } catch (IOException e) {
            LOG.debug("The output of a Python worker has ended", e);
        }
    }
}
