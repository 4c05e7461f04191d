package org.quorumsgd.store;

import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * The right to write that a {@link WriterLock} gives, as long as its marks exist. It is part of the holder's Hadoop configuration, and so of
 * every directory that is opened with that.
 *
 * <p>A process may stall for any time after a check. {@link AtomicFile} therefore begins a write, checks, and only then completes it,
 * and whoever takes over deletes the marks and then {@linkplain AtomicFile#abortAll aborts} all writes that have begun.
 *
 * @param directory what the lock protects
 * @param marks that of the driver, and that of a task which writes for it
 */
public record Fence(String directory, List<String> marks) implements Serializable {
    static final Fence NONE = new Fence("", List.of());

    private static final String KEY = "quorum.writer.fence";

    public static Fence of(Configuration hadoop) {
        List<String> lines = hadoop.get(KEY, "").lines().toList();
        return lines.isEmpty() ? NONE : new Fence(lines.get(0), List.copyOf(lines.subList(1, lines.size())));
    }

    /** Returns a copy of a task's configuration that writes behind this fence. */
    public Configuration copiedInto(Configuration hadoop) {
        Configuration copy = new Configuration(hadoop);
        putInto(copy);
        return copy;
    }

    void putInto(Configuration hadoop) {
        hadoop.set(KEY, marks.isEmpty() ? "" : directory + "\n" + String.join("\n", marks));
    }

    Fence and(Path protectedDirectory, Path mark) {
        return new Fence(
                protectedDirectory.toString(),
                Stream.concat(marks.stream(), Stream.of(mark.toString())).toList());
    }

    /**
     * Confirms the right to write to a file system. The marks lie on that of the directory, and say nothing about others.
     *
     * @throws SupersededException if it is lost
     */
    void check(FileSystem files) throws IOException {
        if (marks.isEmpty() || !new Path(directory).toUri().resolve("/").equals(root(files))) {
            return;
        }
        for (String mark : marks) {
            if (!files.exists(new Path(mark))) {
                throw new SupersededException(directory);
            }
        }
    }

    private static java.net.URI root(FileSystem files) {
        return files.makeQualified(new Path("/")).toUri();
    }
}
