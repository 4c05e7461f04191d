package org.quorumsgd.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.slf4j.LoggerFactory;

/** Makes files on a local disk outlast a power failure. Other file systems have replicated a file when it is closed. */
public final class Durable {
    /** Begins the name of a directory that is deleted with its JVM, so that nothing in it is worth a sync. */
    public static final String TEMPORARY = "quorum-temporary-";

    private Durable() {}

    /** Syncs a file, or a directory with all that is in it. Call it before the older version is deleted. */
    public static void sync(FileSystem files, Path path) throws IOException {
        if (!needsSync(files, path)) {
            return;
        }
        try (Stream<java.nio.file.Path> tree = Files.walk(local(files, path))) {
            for (java.nio.file.Path each : tree.toList()) {
                if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
                    syncNames(each);
                } else if (Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS)) {
                    // Unlike a channel, this works on a thread that has been interrupted.
                    try (RandomAccessFile file = new RandomAccessFile(each.toFile(), "r")) {
                        file.getFD().sync();
                    }
                }
            }
        }
    }

    /** Syncs the name that a rename has given to a file or a directory. */
    public static void syncName(FileSystem files, Path path) {
        if (needsSync(files, path)) {
            syncNames(local(files, files.makeQualified(path).getParent()));
        }
    }

    private static boolean needsSync(FileSystem files, Path path) {
        return isLocal(files) && !path.toString().contains(Path.SEPARATOR + TEMPORARY);
    }

    private static void syncNames(java.nio.file.Path directory) {
        try (FileChannel names = FileChannel.open(directory)) {
            names.force(true);
        } catch (IOException e) { // Some network file systems cannot, and do not need it.
            LoggerFactory.getLogger(Durable.class).debug("Could not sync {}", directory, e);
        }
    }

    static boolean isLocal(FileSystem files) {
        return "file".equals(files.getUri().getScheme());
    }

    static java.nio.file.Path local(FileSystem files, Path path) {
        return java.nio.file.Path.of(files.makeQualified(path).toUri().getPath());
    }
}
