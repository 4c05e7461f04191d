package org.quorumsgd.score;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;
import org.quorumsgd.store.StagedDirectory;

/** Finds what plain files must never replace or be mixed with: runs, Delta, Hudi and Iceberg tables, and the user's own files. */
record Occupants(FileSystem files) {
    private static final String MANIFEST = "manifest.json";
    private static final Pattern PART = Pattern.compile("part-\\d+.*");

    /** What score, Spark's committers and file browsers put beside the rows. */
    private static final Pattern BESIDE_ROWS =
            Pattern.compile("_(quorum|SUCCESS|(common_)?metadata|(started|committed)_.*)|\\.DS_Store|\\..*\\.crc|.*\\"
                    + StagedDirectory.SUFFIX);

    /** Returns the format of the lake table whose root the directory is: delta, hudi or iceberg. */
    Optional<String> lakeFormat(Path directory) throws IOException {
        if (has(directory, "_delta_log")) {
            return Optional.of("delta");
        }
        if (has(directory, ".hoodie")) {
            return Optional.of("hudi");
        }
        boolean isIceberg = has(directory, "metadata")
                && list(new Path(directory, "metadata")).stream()
                        .anyMatch(file -> file.getPath().getName().matches(".*\\.metadata\\.json(\\.gz)?"));
        return isIceberg ? Optional.of("iceberg") : Optional.empty();
    }

    /** Describes the run or lake table that the path is, holds or is a part of, as in "holds the run /runs/a". */
    Optional<String> of(Path path) throws IOException {
        Path below = path;
        for (Path above = path.getParent(); above != null; above = above.getParent()) {
            Optional<String> lake = lakeFormat(above);
            if (lake.isPresent()) {
                return Optional.of("lies inside the " + lake.get() + " table " + Footprint.shown(above));
            }
            if (has(above, MANIFEST) && isRun(above) && isPartOfRun(below, path)) {
                return Optional.of("is a part of the run " + Footprint.shown(above));
            }
            below = above;
        }
        return within(path, "is");
    }

    /** Returns a file at or below the path that {@code score} has not written. Its own lie beside a report. */
    Optional<Path> notScores(Path path) throws IOException {
        List<FileStatus> entries = list(path);
        boolean isMarked =
                entries.stream().anyMatch(entry -> entry.getPath().getName().equals("_quorum"));
        for (FileStatus entry : entries) {
            String name = entry.getPath().getName();
            if (BESIDE_ROWS.matcher(name).matches()) {
                continue;
            }
            Optional<Path> foreign = entry.isDirectory() && name.contains("=")
                    ? notScores(entry.getPath())
                    : Optional.of(entry.getPath())
                            .filter(file -> !(isMarked && PART.matcher(name).matches()));
            if (foreign.isPresent()) {
                return foreign;
            }
        }
        return Optional.empty();
    }

    /** Returns what a user has put beside the files of a table, under a name that hides it from Spark. */
    Optional<Path> hiddenIn(Path directory) throws IOException {
        return list(directory).stream()
                .map(FileStatus::getPath)
                .filter(entry -> entry.getName().matches("[._][^=]*")
                        && !BESIDE_ROWS.matcher(entry.getName()).matches())
                .filter(entry -> !entry.getName().matches("_temporary|\\.(spark|hive)-staging.*"))
                .findFirst();
    }

    /** Scores may be stored in a run's directory, under a name that the run does not use. */
    private boolean isPartOfRun(Path entry, Path path) throws IOException {
        if (entry.getName().equals("checkpoints")) {
            return true;
        }
        return entry.equals(path)
                && files.exists(entry)
                && files.getFileStatus(entry).isFile();
    }

    private Optional<String> within(Path directory, String relation) throws IOException {
        List<FileStatus> entries = list(directory);
        for (FileStatus entry : entries) {
            String name = entry.getPath().getName();
            if (name.equals(MANIFEST) && !entry.getPath().equals(directory) && isRun(directory)) {
                return Optional.of(relation + " the run " + Footprint.shown(directory));
            }
            if (List.of("_delta_log", ".hoodie", "metadata").contains(name)) {
                Optional<String> lake = lakeFormat(directory);
                if (lake.isPresent()) {
                    return Optional.of(relation + " the " + lake.get() + " table " + Footprint.shown(directory));
                }
            }
        }
        for (FileStatus entry : entries) {
            if (entry.isDirectory() && !entry.getPath().getName().endsWith(StagedDirectory.SUFFIX)) {
                Optional<String> found = within(entry.getPath(), "holds");
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** Other programs have files named manifest.json too. */
    private boolean isRun(Path directory) throws IOException {
        try (InputStream in = files.open(new Path(directory, MANIFEST))) {
            return new String(in.readNBytes(1 << 20), StandardCharsets.UTF_8).contains("\"configuration\"");
        }
    }

    /** Lists a directory; one that does not exist is empty. */
    List<FileStatus> list(Path directory) throws IOException {
        try {
            return List.of(files.listStatus(directory));
        } catch (FileNotFoundException e) {
            return List.of();
        }
    }

    /** Directories far above a destination may be closed to the user. */
    private boolean has(Path directory, String name) throws IOException {
        try {
            return files.exists(new Path(directory, name));
        } catch (AccessControlException | java.nio.file.AccessDeniedException e) {
            return false;
        }
    }
}
