package org.quorumsgd.files;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Directories of nights, and Spark's event logs beside them, that are there longer than somebody wants them. */
public final class OldNights {
    private static final int DATE_LENGTH = "-2026-01-31".length();

    private final FileSystem fileSystem;
    private final List<Old> found = new ArrayList<>();

    /** @param date of the night, of an event log that of its last line, in UTC */
    public record Old(Path path, LocalDate date, long bytes) {}

    private OldNights(FileSystem fileSystem) {
        this.fileSystem = fileSystem;
    }

    /**
     * Looks for them; touches nothing. A night with a last good model is never old.
     *
     * @param output directory that runs are written to
     * @param before the first night to keep
     */
    public static OldNights find(Configuration hadoop, String output, LocalDate before) throws IOException {
        Path directory = new Path(output);
        OldNights old = new OldNights(PlainFileSystem.of(directory, hadoop));
        Set<String> lastGood = LastGoodLink.nights(new HadoopDirectory(old.fileSystem, directory, Fence.NONE));
        for (FileStatus file : old.fileSystem.listStatus(directory)) {
            LocalDate night = night(file.getPath().getName());
            if (file.isDirectory()
                    && night.isBefore(before)
                    && !lastGood.contains(file.getPath().getName())
                    && BatchDirectory.isBatch(hadoop, file.getPath())) {
                old.add(file, night);
            }
        }
        Path events = new Path(directory, ".events");
        if (old.fileSystem.exists(events)) {
            for (FileStatus log : old.fileSystem.listStatus(events)) {
                LocalDate written = Instant.ofEpochMilli(log.getModificationTime())
                        .atZone(ZoneOffset.UTC)
                        .toLocalDate();
                if (written.isBefore(before)) {
                    old.add(log, written);
                }
            }
        }
        old.found.sort(Comparator.comparing(Old::date));
        return old;
    }

    /** The latest there is for a directory of no night. */
    private static LocalDate night(String name) {
        try {
            return LocalDate.parse(name.substring(Math.max(0, name.length() - DATE_LENGTH + 1)));
        } catch (DateTimeParseException e) {
            return LocalDate.MAX;
        }
    }

    private void add(FileStatus file, LocalDate date) throws IOException {
        found.add(new Old(
                file.getPath(),
                date,
                fileSystem.getContentSummary(file.getPath()).getLength()));
    }

    /** The oldest first. */
    public List<Old> found() {
        return List.copyOf(found);
    }

    public void delete() throws IOException {
        for (Old old : found) {
            if (!fileSystem.delete(old.path(), true) && fileSystem.exists(old.path())) {
                throw new IOException("cannot delete " + old.path());
            }
        }
    }
}
