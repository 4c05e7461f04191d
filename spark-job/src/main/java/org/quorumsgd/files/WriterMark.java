package org.quorumsgd.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.slf4j.LoggerFactory;

/**
 * Keeps two attempts of a task from writing one run directory. Spark starts a second attempt when it loses an executor, which may still
 * reach the file system.
 *
 * <p>Each attempt writes its name into the directory. Before it writes anything else, it reads that name again unless it did so within
 * the last {@link #LEASE}. An attempt that takes over waits twice that long, so the older one has noticed before the newer one writes.
 */
public final class WriterMark {
    static final String FILE = ".writer";
    private static final Duration LEASE = Duration.ofSeconds(1);

    /** Another attempt or another application writes the run now. */
    public static final class SupersededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        SupersededException(Path run) {
            super("Stopped writing " + run + ", because another attempt has taken over the run");
        }
    }

    private final FileSystem fileSystem;
    private final Path file;
    private final String name;
    private final LongSupplier nanoTime;
    private long confirmed;

    private WriterMark(RunDirectory run, String name, LongSupplier nanoTime) {
        this.fileSystem = run.fileSystem();
        this.file = new Path(run.path(), FILE);
        this.name = name;
        this.nanoTime = nanoTime;
        this.confirmed = nanoTime.getAsLong() - 2 * LEASE.toNanos();
    }

    /**
     * Makes an attempt the only writer of a run.
     *
     * @param attempt a number that is higher for each later attempt of the same application
     * @param retry whether an earlier attempt may be alive although it has no mark here
     * @param nanoTime a monotonic clock
     * @throws SupersededException if a later attempt has claimed the run
     */
    public static WriterMark claim(
            RunDirectory run, String application, long attempt, boolean retry, LongSupplier nanoTime)
            throws IOException {
        WriterMark mark = new WriterMark(run, application + " " + attempt, nanoTime);
        Optional<String> before = mark.holder();
        if (before.filter(holder -> holder.matches(Pattern.quote(application) + " \\d+"))
                .filter(holder -> Long.parseLong(holder.substring(application.length() + 1)) > attempt)
                .isPresent()) {
            throw new SupersededException(run.path());
        }
        AtomicFile.write(mark.fileSystem, mark.file, out -> out.write(mark.name.getBytes(UTF_8)));
        if (retry || before.isPresent()) {
            outlastLease();
        }
        return mark;
    }

    /** Stops any task that still writes the run, for a driver that resumes the run itself. */
    public static void revoke(RunDirectory run) throws IOException {
        if (run.fileSystem().delete(new Path(run.path(), FILE), false)) {
            outlastLease();
        }
    }

    private static void outlastLease() throws IOException {
        Attempts.pause(2 * LEASE.toMillis());
    }

    /**
     * Confirms that this attempt may write.
     *
     * @throws SupersededException if it may not
     */
    synchronized void check() throws IOException {
        long now = nanoTime.getAsLong();
        if (now - confirmed >= LEASE.toNanos()) {
            Attempts.at(file.toString(), () -> {
                if (!holder().equals(Optional.of(name))) {
                    throw new SupersededException(file.getParent());
                }
            });
            confirmed = now;
        }
    }

    /** Removes the mark after the last write, as far as that is possible, unless another attempt has taken over. */
    public void release() {
        try {
            if (holder().equals(Optional.of(name))) {
                Unneeded.delete(fileSystem, file);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(WriterMark.class).debug("{} stays; the next writer replaces it", file, e);
        }
    }

    private Optional<String> holder() throws IOException {
        try (InputStream in = AtomicFile.open(fileSystem, file)) {
            return Optional.of(new String(in.readNBytes(1024), UTF_8));
        } catch (FileNotFoundException e) {
            return Optional.empty();
        }
    }
}
