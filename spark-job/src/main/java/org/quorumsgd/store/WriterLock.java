package org.quorumsgd.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSError;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.BatchCommands;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a driver, or a task that works for it, the only writer of a run or a batch. A second one is refused while the holder gives signs of
 * life. Otherwise it takes over, and the {@link Fence} keeps the first from writing anything more, should it wake up.
 *
 * <p>Object stores cannot make a file only where there is none. So each contender stakes a {@link Claim} of its own and lists all: of two, at
 * least one sees both. One that is not alone takes its claim back, and watches the others.
 */
public final class WriterLock implements Closeable {
    /** The setting of Hadoop that says after how many silent seconds a holder counts as gone. */
    public static final String TIMEOUT = "quorum.writer.timeout";

    private static final Logger LOG = LoggerFactory.getLogger(WriterLock.class);
    private static final int SIGNS_PER_TIMEOUT = 10;
    private static final int MOST_ATTEMPTS = 10;
    private static final int PAUSE_MILLIS = 100;

    private final Configuration hadoop;
    private final Fence before;
    private final FileSystem files;
    private final Path out;
    private final String name;
    private final Holder self;
    private final long timeoutMillis;
    /** The directories that exist only because of the lock, innermost first. */
    private final List<Path> made = new ArrayList<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread signs = new Thread(this::giveSigns, "quorum-writer-lock");
    private Claim own;

    private WriterLock(Configuration hadoop, FileSystem files, Path out, String name, long rank) {
        this.hadoop = hadoop;
        this.before = Fence.of(hadoop);
        this.files = files;
        this.out = out;
        this.name = name;
        this.self = Holder.here(rank);
        this.timeoutMillis = timeoutMillis(hadoop);
        this.own = Claim.fresh(files, files.makeQualified(out), name);
    }

    /**
     * Takes the lock of the directory {@code out/id}, which need not exist. Until it is closed, all that is opened with this configuration
     * writes behind its fence.
     *
     * @param name the id, or what the nights of a batch have in common
     * @throws InvalidInputException if a living process has it, or the output directory is no good
     */
    public static WriterLock take(Configuration hadoop, String out, String name, String id) throws IOException {
        RunDirectory.exists(hadoop, out, id); // It says what is wrong with the place.
        RunDirectory run = RunDirectory.locate(hadoop, out, id);
        return new WriterLock(hadoop, run.fileSystem(), new Path(out), name, 0).taken(run.path());
    }

    /** Takes the lock of a single run. That of a run inside a batch is the batch's. */
    public static WriterLock ofRun(Configuration hadoop, String out, String id) throws IOException {
        RunDirectory.exists(hadoop, out, id);
        HadoopDirectory around = HadoopDirectory.of(hadoop, out);
        return around.exists() && around.has(BatchCommands.FILE)
                ? take(
                        hadoop,
                        around.parent().path(),
                        around.name().replaceFirst("-\\d{4}-\\d\\d-\\d\\d$", ""),
                        around.name())
                : take(hadoop, out, id, id);
    }

    /**
     * Takes the lock of a run among the attempts of its task. A later attempt takes over at once, because Spark has given up the earlier one.
     *
     * @param hadoop has the fence of the driver
     * @param scratch that of the driver's lock
     */
    public static WriterLock forTask(Configuration hadoop, String scratch, String out, String id, long attempt)
            throws IOException {
        RunDirectory run = RunDirectory.locate(hadoop, out, id);
        run.checkWriter();
        String name =
                UUID.nameUUIDFromBytes(run.path().toString().getBytes(UTF_8)).toString();
        return new WriterLock(hadoop, run.fileSystem(), new Path(scratch), name, attempt).taken(run.path());
    }

    private static long timeoutMillis(Configuration hadoop) {
        String given = hadoop.getTrimmed(TIMEOUT, "30");
        if (!given.matches("0*([2-9]|[1-9]\\d{1,5})s?")) {
            throw InvalidInputException.of(
                    "Invalid spark.hadoop." + TIMEOUT + ": " + given + " (expected at least 2 whole seconds)");
        }
        return 1000 * Long.parseLong(given.replace("s", ""));
    }

    private WriterLock taken(Path directory) throws IOException {
        try {
            for (Path missing = files.makeQualified(out);
                    missing != null && !files.exists(missing);
                    missing = missing.getParent()) {
                made.add(missing);
            }
            List<Claim> leftovers = contend(directory);
            own.renew();
            signs.setDaemon(true);
            signs.start();
            AtomicFile.abortAll(files, directory);
            if (isNightly(directory)) {
                AtomicFile.abortAll(files, new Path(directory.getParent(), name + LastGoodLink.SUFFIX));
            }
            leftovers.forEach(Claim::clear);
            PrivateDirectory.make(files, own.scratch());
            before.and(directory, own.mark()).putInto(hadoop);
            return this;
        } catch (IOException | RuntimeException | FSError e) {
            close();
            throw e;
        }
    }

    /** Returns when no other claim has a mark, with what is left of them. */
    private List<Claim> contend(Path directory) throws IOException {
        for (int attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
            own = Claim.fresh(files, files.makeQualified(out), name);
            try {
                if (!made.isEmpty() || !files.getFileStatus(out).isDirectory()) {
                    files.mkdirs(out); // What keeps it from being one is not worth another attempt.
                }
                Attempts.at(own.mark().toString(), () -> own.stake(self));
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                throw InvalidInputException.of("Invalid output directory: " + out
                        + " (expected a place where a file can be created: " + UnwrittenException.reason(e) + ")");
            }
            List<Claim> others = new ArrayList<>(Claim.all(files, files.makeQualified(out), name));
            others.remove(own);
            List<Claim> rivals = new ArrayList<>();
            for (Claim other : others) {
                if (files.exists(other.mark())) {
                    rivals.add(other);
                }
            }
            if (rivals.isEmpty()) {
                return others;
            }
            long now = own.lastSign().orElse(0);
            own.revoke();
            for (Claim rival : rivals) {
                outlast(rival, now, directory);
            }
            Attempts.pause(Math.floorMod(own.hashCode(), PAUSE_MILLIS * (attempt + 1)));
        }
        throw refusal(directory, "other processes");
    }

    /**
     * Waits until a rival has left, or has been silent for the timeout and loses its mark.
     *
     * @param now the file system's time, since the clocks of hosts differ
     */
    private void outlast(Claim rival, long now, Path directory) throws IOException {
        OptionalLong first = rival.lastSign();
        long silence = Math.max(0, now - first.orElse(now));
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis - silence);
        for (OptionalLong sign = first; sign.isPresent(); sign = rival.lastSign()) {
            String holder = rival.holder().map(Holder::toString).orElse("another process");
            if (rival.holder().filter(other -> other.isGoneFor(self)).isPresent()) {
                rival.revoke();
            } else if (!sign.equals(first)) {
                throw refusal(directory, holder);
            } else if (System.nanoTime() - end > 0) {
                LOG.warn(
                        "Taking over {} from {}, which has been silent for {} s",
                        directory,
                        holder,
                        timeoutMillis / 1000);
                rival.revoke();
            } else {
                Attempts.pause(PAUSE_MILLIS);
            }
        }
    }

    private boolean isNightly(Path directory) {
        return self.rank() == 0 && !directory.getName().equals(name);
    }

    private InvalidInputException refusal(Path directory, String holder) {
        return InvalidInputException.of("Invalid " + (isNightly(directory) ? "batch: " + name : "run: " + directory)
                + " is being written by " + holder + " (expected one writer at a time; wait for it, or end it)");
    }

    private void giveSigns() {
        try {
            while (!closed.await(timeoutMillis / SIGNS_PER_TIMEOUT, TimeUnit.MILLISECONDS)) {
                try {
                    if (files.exists(own.mark())) {
                        own.renew();
                    }
                } catch (IOException | RuntimeException | FSError e) { // What escaped would be the last sign.
                    LOG.debug("Could not renew {}", own.mark(), e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a directory that only this user can enter, for what nobody needs after the lock is closed or taken over. */
    public String scratch() {
        return own.scratch().toString();
    }

    /**
     * Tells the cause of a failure that a takeover has led to, such as missing rows.
     *
     * @throws SupersededException if another attempt has taken over
     */
    public void explain(Exception failure) {
        try {
            Fence.of(hadoop).check(files);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public void close() {
        boolean interrupted = Thread.interrupted(); // An interrupted thread cannot delete files.
        closed.countDown();
        try {
            signs.join(timeoutMillis);
        } catch (InterruptedException e) {
            interrupted = true;
        }
        before.putInto(hadoop);
        own.clear();
        made.forEach(directory -> Unneeded.deleteIfEmpty(files, directory));
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
