package org.quorumsgd.platform.disk;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.spark.util.ThreadUtils;
import org.quorumsgd.config.InvalidInputException;
import org.slf4j.LoggerFactory;

/**
 * A file on Spark's local disk that lasts until it is closed or unreachable. On Linux it is unlinked at once, so that a killed process leaves
 * nothing behind, and other processes open it through {@code /proc}. Any thread may read and write it.
 */
public final class TemporaryFile implements AutoCloseable {
    /** {@code files.py} begins its error alike. */
    private static final String UNWRITABLE = "Invalid spark.local.dir: ";

    private static final Cleaner CLEANER = Cleaner.create();
    private static final boolean UNLINKS = childrenCanOpenUnlinkedFiles();

    /** An interrupt would close a {@link FileChannel}, and so a cancelled task would destroy the file. This channel stays open. */
    private final AsynchronousFileChannel channel;

    private final FileChannel forTransport;
    private final Path path;
    private final Cleaner.Cleanable cleanable;

    private TemporaryFile(boolean unlinks) throws IOException {
        this(Files.createTempFile(LocalDirectories.emptiest(), "quorum-", "").toRealPath(), unlinks);
    }

    private TemporaryFile(Path name, boolean unlinks) throws IOException {
        channel = AsynchronousFileChannel.open(
                name,
                Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE),
                ThreadUtils.sameThreadExecutorService());
        forTransport = FileChannel.open(name);
        cleanable = CLEANER.register(this, new Removal(name, channel, forTransport));
        path = unlinks ? descriptorOf(name) : name;
        if (unlinks) {
            Files.delete(name);
        }
    }

    public static TemporaryFile create() {
        try {
            return new TemporaryFile(UNLINKS);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Returns one that shares the content of a file, or nothing if that lies on another file system. */
    public static Optional<TemporaryFile> linkedTo(Path file) {
        try {
            Path name = LocalDirectories.largest().toRealPath().resolve("quorum-" + UUID.randomUUID());
            return Optional.of(new TemporaryFile(Files.createLink(name, file), UNLINKS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the error for a local disk that takes no more. */
    public static InvalidInputException unwritable(Exception cause) {
        return InvalidInputException.of(UNWRITABLE + LocalDirectories.largest()
                + " (expected a disk with room for the model's vectors: " + cause.getMessage() + ")");
    }

    /** Throws that error if it is among the causes of a failed job. */
    public static void throwIfUnwritable(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InvalidInputException invalid
                    && invalid.problems().get(0).startsWith(UNWRITABLE)) {
                throw invalid;
            }
        }
    }

    /** Returns the path under which this user's processes can open the file. */
    public Path path() {
        return path;
    }

    /** Returns a channel for Netty's threads, which are not interrupted. */
    FileChannel forTransport() {
        return forTransport;
    }

    void read(long offset, ByteBuffer into) {
        try {
            for (long at = offset; into.hasRemaining(); ) {
                at += transferred(channel.read(into, at));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void write(long offset, ByteBuffer from) {
        try {
            for (long at = offset; from.hasRemaining(); ) {
                at += transferred(channel.write(from, at));
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Writes all of a stream, from the beginning of the file. */
    public void write(InputStream in) throws IOException {
        byte[] chunk = new byte[1 << 18];
        long at = 0;
        for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
            write(at, ByteBuffer.wrap(chunk, 0, count));
            at += count;
        }
    }

    private static int transferred(Future<Integer> done) throws IOException {
        try {
            int bytes = done.get();
            if (bytes < 0) {
                throw new EOFException("A temporary file is shorter than its vector");
            }
            return bytes;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The task was cancelled");
        }
    }

    @Override
    public void close() {
        cleanable.clean();
    }

    private static Path descriptorOf(Path name) throws IOException {
        try (DirectoryStream<Path> open =
                Files.newDirectoryStream(Path.of("/proc/self/fd").toRealPath())) {
            for (Path descriptor : open) {
                try {
                    if (Files.readSymbolicLink(descriptor).equals(name)) {
                        return descriptor;
                    }
                } catch (IOException closed) {
                    // Another thread has closed that one meanwhile.
                }
            }
        }
        throw new IOException("no descriptor of " + name);
    }

    /** Other systems, some sandboxes and a JVM with file capabilities do not allow it. */
    private static boolean childrenCanOpenUnlinkedFiles() {
        try (TemporaryFile probe = new TemporaryFile(true)) {
            return new ProcessBuilder("cat", probe.path.toString())
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private record Removal(Path name, AsynchronousFileChannel channel, FileChannel forTransport) implements Runnable {
        @Override
        public void run() {
            try (channel;
                    forTransport) {
                Files.deleteIfExists(name);
            } catch (IOException e) {
                LoggerFactory.getLogger(TemporaryFile.class).warn("Could not delete {}: {}", name, e.getMessage());
            }
        }
    }
}
