package org.quorumsgd.backend.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Python process that imports PyTorch, which takes seconds, and then only forks workers ({@code forks.py}). It runs none of the user's code, so no
 * worker sees what another has done. All workers of this JVM with the same command and environment share one, and they outlive its death.
 *
 * <p>So there is one for each GPU. The JVM opens a worker's pipes through {@code /proc}. A worker imports PyTorch
 * itself on macOS, if an import has started CUDA, or if a wrapper hides its process.
 */
final class ForkServer {
    private static final Logger LOG = LoggerFactory.getLogger(ForkServer.class);
    private static final int IDLE_SECONDS = 20;
    private static final Map<Object, ForkServer> RUNNING = new HashMap<>();

    private final Object key;
    private final WorkerProcess process;
    /** How often it has been taken and given back. Both are guarded by {@link #RUNNING}. */
    private long taken;

    private long givenBack;
    /** The answer of a failed import, which every waiting caller gets. */
    private volatile @Nullable RuntimeException failure;

    private ForkServer(Object key, ProcessBuilder command) {
        this.key = key;
        this.process = WorkerProcess.start(command);
    }

    /** Begins the import for this JVM's next worker, if that will be forked. */
    static void importAhead(Interpreter interpreter) {
        try {
            if (interpreter.forks()) {
                take(interpreter.command(interpreter.gpus().stream().findFirst()))
                        .giveBack();
            }
        } catch (InvalidInputException | LostObjectiveException e) {
            LOG.debug("The next worker will report this", e);
        }
    }

    /** Returns a new worker, which the caller destroys, or nothing if a wrapper hides Python's processes from this JVM, as a container does. */
    static Optional<Process> fork(ProcessBuilder command, @Nullable Configuration watched) {
        ForkServer server = take(command);
        Optional<Process> worker = Optional.empty();
        try {
            worker = server.fork(watched);
            return worker;
        } finally {
            if (worker.isEmpty()) {
                server.giveBack();
            }
        }
    }

    private static ForkServer take(ProcessBuilder command) {
        Object key = List.of(command.command(), Map.copyOf(command.environment()));
        synchronized (RUNNING) {
            ForkServer server = RUNNING.get(key);
            if (server == null || server.failure != null || !server.process.isAlive()) {
                server = new ForkServer(key, command);
                RUNNING.put(key, server);
            }
            server.taken++;
            return server;
        }
    }

    /** The server ends some seconds after its last worker. */
    void giveBack() {
        synchronized (RUNNING) {
            long uses = ++givenBack;
            if (uses == taken) {
                CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS)
                        .execute(() -> expire(uses));
            }
        }
    }

    private void expire(long uses) {
        synchronized (RUNNING) {
            if (uses == taken) {
                RUNNING.remove(key, this);
                process.kill();
            }
        }
    }

    private synchronized Optional<Process> fork(@Nullable Configuration watched) {
        if (failure != null) {
            throw failure;
        }
        ForkedProcess.Address address;
        try (HangWatch watch =
                watched == null ? null : new HangWatch(process, watched, () -> true, hang -> failure = hang)) {
            send("fork");
            address = process.messages().read(ForkedProcess.Address.class);
        } catch (IOException e) {
            throw fail(Objects.requireNonNullElseGet(failure, () -> process.lost("")));
        } catch (InvalidInputException | PythonException e) {
            throw fail(e);
        }
        try {
            ProcessHandle handle = process.descendant(address.pid())
                    .orElseThrow(() -> new IOException("The server has no process " + address.pid()));
            return Optional.of(new ForkedProcess(this, handle, address.pipes()));
        } catch (IOException e) { // The worker ends with its input.
            LOG.info("A Python worker starts by itself, because a forked one is out of reach: {}", e.getMessage());
            return Optional.empty();
        } finally {
            send("opened");
        }
    }

    /** A server that has ended may have left a report, which the next read finds. */
    private void send(String function) {
        try {
            process.messages().write(function, false);
            process.messages().flush();
        } catch (IOException e) {
            LOG.debug("A fork server has ended", e);
        }
    }

    private RuntimeException fail(RuntimeException cause) {
        failure = cause;
        process.kill();
        return cause;
    }

    /**
     * Returns a worker's exit code once, and nothing while it runs.
     *
     * @throws IOException if this server has died
     */
    synchronized OptionalInt exitCode(long pid) throws IOException {
        process.messages().write("exit_code", true, pid);
        JsonNode code = process.messages().read(JsonNode.class);
        return code != null && code.isInt() ? OptionalInt.of(code.asInt()) : OptionalInt.empty();
    }
}
