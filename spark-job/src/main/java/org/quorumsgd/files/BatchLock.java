package org.quorumsgd.files;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSError;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps two nights of one batch from being done at once: a file {@code <out>/.<name>.lock} that is there while somebody does it
 * and is renewed as long as that process lives. One that was left behind by a killed process is taken over.
 *
 * <p>Object stores cannot make a file only where there is none. So whoever looks at the lock and writes it first makes a file of its
 * own beside it and lists them: of two, at least one sees both. Who is not alone takes its own back and tries again a little later.
 */
public final class BatchLock implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(BatchLock.class);

    private static final Duration RENEWED_EVERY = Duration.ofSeconds(20);
    /** Of a process on another host; longer than a driver stands still. */
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(5);

    private static final int MOST_ATTEMPTS = 8;
    private static final int FIRST_PAUSE_MILLIS = 50;

    private final FileSystem fileSystem;
    private final Path file;
    private final String holder;
    private final ScheduledExecutorService renewal;

    private BatchLock(FileSystem fileSystem, Path file, String holder) {
        this.fileSystem = fileSystem;
        this.file = file;
        this.holder = holder;
        this.renewal = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "batch lock");
            thread.setDaemon(true);
            return thread;
        });
        long seconds = RENEWED_EVERY.toSeconds();
        renewal.scheduleWithFixedDelay(this::renew, seconds, seconds, TimeUnit.SECONDS);
    }

    /**
     * Takes the lock.
     *
     * @param name of the batch, as it may stand in a run id
     * @throws InvalidInputException when another process that lives has it, or the output directory is no good
     */
    public static BatchLock take(Configuration hadoop, String out, String name, Instant now) throws IOException {
        FileSystem fileSystem = PlainFileSystem.of(new Path(out), hadoop);
        Path file = fileSystem.makeQualified(new Path(out, "." + name + ".lock"));
        String holder = "process " + ProcessHandle.current().pid() + " on " + host() + " since "
                + now.truncatedTo(ChronoUnit.SECONDS);
        for (int attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
            Path mine = file.suffix("." + UUID.randomUUID());
            makeFirst(fileSystem, mine);
            try {
                if (isAlone(fileSystem, file, mine)) {
                    removeDead(fileSystem, file, name, now);
                    write(fileSystem, file, holder);
                    return new BatchLock(fileSystem, file, holder);
                }
            } finally {
                fileSystem.delete(mine, false);
            }
            Attempts.pause(Math.floorMod(mine.hashCode(), FIRST_PAUSE_MILLIS << attempt));
        }
        throw InvalidInputException.of(
                "Invalid batch: " + name + " is being started by other processes (expected one process at a time)");
    }

    /** Makes a file, and the output directory where it is not there. */
    private static void makeFirst(FileSystem fileSystem, Path file) {
        try {
            fileSystem.mkdirs(file.getParent());
            write(fileSystem, file, "");
        } catch (IOException e) {
            throw InvalidInputException.of("Invalid output directory: " + file.getParent()
                    + " (expected a place where a file can be created: " + UnwrittenException.reason(e) + ")");
        }
    }

    /** Whether nobody else is about to look at the lock; what was left by somebody who was killed while it did goes after a while. */
    private static boolean isAlone(FileSystem fileSystem, Path file, Path mine) throws IOException {
        long made = fileSystem.getFileStatus(mine).getModificationTime();
        boolean alone = true;
        for (FileStatus other : fileSystem.listStatus(
                file.getParent(),
                path -> path.getName().startsWith(file.getName() + ".")
                        && !path.getName().equals(mine.getName()))) {
            if (other.getModificationTime() + ABANDONED_AFTER.toMillis() > made) {
                alone = false;
            } else {
                Unneeded.delete(fileSystem, other.getPath());
            }
        }
        return alone;
    }

    private static void removeDead(FileSystem fileSystem, Path file, String name, Instant now) throws IOException {
        if (!fileSystem.exists(file)) {
            return;
        }
        String other = read(fileSystem, file);
        if (lives(other, fileSystem.getFileStatus(file), now)) {
            throw InvalidInputException.of("Invalid batch: " + name + " is being run by " + other
                    + " (expected one process at a time; if that process is gone, delete " + file + ")");
        }
        LOG.warn("{} was left behind by a process that is gone", file);
        fileSystem.delete(file, false); // another user's may be deleted where it may not be written
    }

    private static String read(FileSystem fileSystem, Path file) throws IOException {
        try (InputStream in = fileSystem.open(file)) {
            return new String(in.readNBytes(1000), StandardCharsets.UTF_8);
        }
    }

    private static boolean lives(String holder, FileStatus file, Instant now) {
        String[] words = holder.split(" ");
        boolean here = words.length > 3 && words[3].equals(host());
        Instant renewed = Instant.ofEpochMilli(file.getModificationTime());
        return here
                ? words[1].matches("\\d{1,10}")
                        && ProcessHandle.of(Long.parseLong(words[1]))
                                .filter(process -> mayHaveRenewed(process, renewed))
                                .isPresent()
                : renewed.plus(ABANDONED_AFTER).isAfter(now);
    }

    /** Not a later process of the same number: in a container that is started again it is always the same. */
    private static boolean mayHaveRenewed(ProcessHandle process, Instant renewed) {
        return process.info()
                .startInstant()
                .map(began -> began.isBefore(renewed.plus(RENEWED_EVERY)))
                .orElse(true);
    }

    private void renew() {
        try {
            if (isOurs()) {
                write(fileSystem, file, holder);
            } else {
                LOG.error("{} has been taken over by another process, because this one paused for too long", file);
                renewal.shutdown();
            }
        } catch (IOException | RuntimeException | FSError e) { // what escaped would be the last renewal
            LOG.warn("{} could not be renewed: {}", file, e.toString());
        }
    }

    private static void write(FileSystem fileSystem, Path file, String text) throws IOException {
        try (OutputStream out = fileSystem.create(file, true)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private boolean isOurs() throws IOException {
        return read(fileSystem, file).equals(holder);
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    @Override
    public void close() {
        renewal.shutdownNow();
        try {
            renewal.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            if (isOurs()) {
                Unneeded.delete(fileSystem, file);
            }
        } catch (IOException e) {
            LOG.warn("{} could not be deleted: {}", file, e.getMessage());
        }
    }
}
