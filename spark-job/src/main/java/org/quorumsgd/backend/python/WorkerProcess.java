package org.quorumsgd.backend.python;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Python process that runs {@code worker.py}, with its messages and its output. */
final class WorkerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);
    private static final String GREETING = "quorum worker";
    private static final int EXIT_SECONDS = 5;
    private static final int KILLED = 137;

    private final String executable;
    private final Process process;
    private final Messages messages;
    private final WorkerOutput output;

    private WorkerProcess(ProcessBuilder command, Process process) {
        this.executable = command.command().get(0);
        this.process = process;
        messages = new Messages(process.getInputStream(), process.getOutputStream());
        output = new WorkerOutput(process);
    }

    /** Returns a new worker, from a {@link ForkServer} if the command asks for that. */
    static WorkerProcess of(ProcessBuilder command, @Nullable Configuration watched) {
        if (!command.environment().containsKey(Interpreter.FORKS)) {
            return start(command);
        }
        Optional<Process> forked = ForkServer.fork(command, watched);
        command.environment().remove(Interpreter.FORKS);
        return forked.map(process -> new WorkerProcess(command, process)).orElseGet(() -> start(command));
    }

    /** Returns as soon as the command runs Quorum's code, and so before it has imported PyTorch. */
    static WorkerProcess start(ProcessBuilder command) {
        WorkerProcess started;
        try {
            started = new WorkerProcess(command, command.start());
        } catch (IOException e) {
            throw InvalidInputException.of(
                    "Invalid Python: " + command.command().get(0)
                            + " (expected an executable on every executor; spark.pyspark.python or PYSPARK_PYTHON names it)");
        }
        if (!started.greets()) {
            RuntimeException lost = started.lost("");
            started.kill();
            throw lost;
        }
        return started;
    }

    /** Skips what a wrapper script or a site's start-up code has printed. */
    private boolean greets() {
        try {
            for (String line = messages.line(); !line.endsWith(GREETING); line = messages.line()) {
                System.err.println(line);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    Messages messages() {
        return messages;
    }

    Optional<ProcessHandle> descendant(long pid) {
        Optional<ProcessHandle> found = ProcessHandle.of(pid);
        Optional<ProcessHandle> ancestor = found.flatMap(ProcessHandle::parent);
        while (ancestor.isPresent() && ancestor.get().pid() != process.pid()) {
            ancestor = ancestor.get().parent();
        }
        return ancestor.isPresent() ? found : Optional.empty();
    }

    void kill() {
        process.destroyForcibly();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    long progress() {
        return output.progress();
    }

    long look() {
        return output.look();
    }

    String stall(long looks) {
        return output.stall(process.pid(), looks);
    }

    /** Kills it with all its children, which may be stopped, and which would keep its pipes open. */
    void killAll() {
        List<ProcessHandle> children = process.descendants().toList();
        process.toHandle().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    /**
     * Returns the exception for a worker whose pipes have broken.
     *
     * @param whose is empty, or names the agent after a space
     */
    LostObjectiveException lost(String whose) {
        List<String> lastLines = List.of();
        try {
            process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
            lastLines = output.lastLines(TimeUnit.SECONDS.toMillis(EXIT_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        String message = "The Python worker " + process.pid() + " (" + executable + ")" + whose + " ended unexpectedly";
        if (!process.isAlive()) {
            message += " with exit code " + process.exitValue()
                    + (process.exitValue() == KILLED ? "; it was killed, perhaps for lack of memory" : "");
        }
        LOG.warn(message);
        return new LostObjectiveException(
                message + (lastLines.isEmpty() ? "" : "\nIts last output:\n" + String.join("\n", lastLines)));
    }
}
