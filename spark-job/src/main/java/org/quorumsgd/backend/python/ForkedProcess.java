package org.quorumsgd.backend.python;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A child of a {@link ForkServer}, which behaves like a child of this JVM. Its exit code is -1 if the server has died first. */
final class ForkedProcess extends Process {
    private static final Logger LOG = LoggerFactory.getLogger(ForkedProcess.class);

    private final ForkServer server;
    private final ProcessHandle handle;
    private final OutputStream requests;
    private final InputStream answers;
    private final InputStream printed;
    private final AtomicBoolean isDestroyed = new AtomicBoolean();
    private OptionalInt exitCode = OptionalInt.empty();

    /** @param pipes the paths of its input, output and error, which exist until the server's next call */
    record Address(long pid, List<String> pipes) {}

    ForkedProcess(ForkServer server, ProcessHandle handle, List<String> pipes) throws IOException {
        this.server = server;
        this.handle = handle;
        printed = new FileInputStream(pipes.get(2));
        answers = new BufferedInputStream(new FileInputStream(pipes.get(1)));
        // It comes last, because the worker waits as long as its input is open.
        requests = new BufferedOutputStream(new FileOutputStream(pipes.get(0), true));
    }

    @Override
    public OutputStream getOutputStream() {
        return requests;
    }

    @Override
    public InputStream getInputStream() {
        return answers;
    }

    /** Its reader closes it, and so gets the last lines too. */
    @Override
    public InputStream getErrorStream() {
        return printed;
    }

    @Override
    public ProcessHandle toHandle() {
        return handle;
    }

    @Override
    public int waitFor() throws InterruptedException {
        while (!waitFor(1, TimeUnit.DAYS)) {
            LOG.debug("The Python worker {} is still running", pid());
        }
        return exitValue();
    }

    @Override
    public synchronized int exitValue() {
        if (exitCode.isEmpty()) {
            try {
                exitCode = server.exitCode(pid());
            } catch (IOException e) {
                exitCode = handle.isAlive() ? OptionalInt.empty() : OptionalInt.of(-1);
            }
        }
        return exitCode.orElseThrow(() -> new IllegalThreadStateException("The process is still running"));
    }

    /** Kills it, and sends SIGTERM to its children. The tracker of {@code multiprocessing} ignores that, and cleans up first. */
    @Override
    public void destroy() {
        if (isDestroyed.getAndSet(true)) {
            return;
        }
        List<ProcessHandle> children = handle.descendants().toList();
        handle.destroyForcibly();
        children.forEach(ProcessHandle::destroy);
        for (Closeable pipe : List.of(requests, answers)) {
            try {
                pipe.close();
            } catch (IOException e) {
                LOG.debug("A Python worker has left calls unread", e);
            }
        }
        server.giveBack();
    }
}
