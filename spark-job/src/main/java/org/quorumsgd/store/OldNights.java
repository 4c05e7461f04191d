package org.quorumsgd.store;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Directories of nights, and Spark's event logs beside them, that are there longer than somebody wants them. */
public final class OldNights {
    private static final int DATE_LENGTH = "-2026-01-31".length();

    private static final String EVENTS = ".events";
    private static final List<String> MARKS = List.of(RunDirectory.MANIFEST, "batch.csv");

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
        Set<String> staying = new HashSet<>();
        Set<String> lastGood = LastGoodLink.nights(new HadoopDirectory(old.fileSystem, directory, Fence.NONE));
        for (FileStatus file : old.fileSystem.listStatus(directory)) {
            LocalDate night = night(file.getPath().getName());
            if (file.isDirectory()
                    && night.isBefore(before)
                    && !lastGood.contains(file.getPath().getName())
                    && BatchDirectory.isBatch(hadoop, file.getPath())) {
                old.add(file, night);
            } else if (file.isDirectory()) {
                staying.add(file.getPath().getName().replaceAll("[^A-Za-z0-9=,-]+", "-"));
            }
        }
        Path events = new Path(directory, EVENTS);
        if (old.fileSystem.exists(events)) {
            for (FileStatus log : old.fileSystem.listStatus(events)) {
                LocalDate written = Instant.ofEpochMilli(log.getModificationTime())
                        .atZone(ZoneOffset.UTC)
                        .toLocalDate();
                String of = log.getPath().getName().split("_", -1)[0]; // as EventLogs names it
                if (written.isBefore(before) && !staying.contains(of)) {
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

    /** Deletes what Quorum has written. Whatever else lies in a night stays, with its folders. */
    public void delete() throws IOException {
        for (Old old : found) {
            boolean isLog = old.path().getParent().getName().equals(EVENTS);
            List<Path> own = new ArrayList<>(isLog ? List.of(old.path()) : OwnEntries.in(fileSystem, old.path()));
            // What marks a run or a night goes last, so that a deletion which is killed can be repeated.
            own.sort(Comparator.comparing(path -> MARKS.indexOf(path.getName())));
            for (Path path : own) {
                if (!fileSystem.delete(path, true) && fileSystem.exists(path)) {
                    throw new IOException("cannot delete " + path);
                }
            }
            if (!isLog) {
                Stream.concat(own.stream().map(Path::getParent), Stream.of(old.path()))
                        .distinct()
                        .sorted(Comparator.comparing(Path::depth).reversed())
                        .forEach(folder -> Unneeded.deleteIfEmpty(fileSystem, folder));
            }
        }
    }
}
