package org.quorumsgd.platform.io;

import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;

/** Tables whose directory also holds files that are no longer part of them: only what wrote them can tell which. */
public final class LakeTable {
    private LakeTable() {}

    /** Refuses a directory of such a table, or a folder of its data; Delta's own log is read where that suffices. */
    public static void refuse(HadoopFiles files, Path directory) {
        Path place = directory;
        while (place != null) {
            String format = formatOf(files, place).orElse("");
            if (format.equals("hudi") || format.equals("iceberg")) {
                throw needsSpark(place, format.equals("hudi") ? "a Hudi table" : "an Iceberg table");
            }
            if (place != directory && format.equals("delta")) {
                throw needsSpark(directory, "a folder of the Delta table " + place);
            }
            boolean isInside = place.getName().contains("=") || place.getName().equals("data");
            place = isInside ? place.getParent() : null;
        }
    }

    /** Returns the name of Spark's reader for the directory if it is such a table: delta, hudi or iceberg. */
    public static Optional<String> formatOf(HadoopFiles files, Path directory) {
        if (isDirectory(files, new Path(directory, DeltaLog.NAME))) {
            return Optional.of("delta");
        }
        if (isDirectory(files, new Path(directory, ".hoodie"))) {
            return Optional.of("hudi");
        }
        Path metadata = new Path(directory, "metadata");
        boolean isIceberg = isDirectory(files, metadata)
                && files.entries(metadata).stream()
                        .anyMatch(entry -> entry.getPath().getName().endsWith(".metadata.json"));
        return isIceberg ? Optional.of("iceberg") : Optional.empty();
    }

    /** Who may read a table need not be allowed to look around it. */
    private static boolean isDirectory(HadoopFiles files, Path path) {
        try {
            return files.isDirectory(path);
        } catch (InvalidInputException e) {
            return false;
        }
    }

    public static InvalidInputException needsSpark(Path table, String what) {
        return InvalidInputException.of("Invalid data directory: " + table + ", " + what
                + " (expected plain Parquet files; data.format = table reads it with the jar of that format)");
    }
}
