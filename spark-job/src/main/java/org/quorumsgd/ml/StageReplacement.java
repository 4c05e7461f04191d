package org.quorumsgd.ml;

import java.io.Closeable;
import java.io.IOException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.store.StagedDirectory;

/**
 * What {@code overwrite()} does for Quorum's stages. Spark would first delete whatever is at the path; this replaces only a saved stage, and
 * only by a complete one. It is public for the Python stages alone.
 */
public final class StageReplacement implements Closeable {
    /** The entries of the stages of Quorum and Spark ML, and the marks of Hadoop and of file managers. */
    private static final String OF_A_STAGE =
            "metadata|run|data|stages|treesMetadata|_SUCCESS|.*_\\$folder\\$|\\.(.*\\.crc|DS_Store|staging)";

    private final StagedDirectory staged;

    /** @throws InvalidInputException if anything but a saved stage is at the path */
    public StageReplacement(SparkSession session, String path) throws IOException {
        FileSystem files = new Path(path).getFileSystem(session.sparkContext().hadoopConfiguration());
        Path target = files.makeQualified(new Path(path));
        if (files instanceof LocalFileSystem local) {
            target = files.makeQualified(new Path(local.pathToFile(target).getCanonicalPath()));
        }
        StagedDirectory.recover(files, target);
        if (files.exists(target)) {
            boolean isStage = hasParameters(files, new Path(target, "metadata"));
            for (FileStatus entry : files.listStatus(target)) {
                String name = entry.getPath().getName();
                if (!name.matches(OF_A_STAGE) || !(isStage || name.startsWith("."))) {
                    throw InvalidInputException.of("Invalid path to overwrite: " + path
                            + " (expected a saved stage and nothing else; " + name + " would be lost)");
                }
            }
        }
        staged = StagedDirectory.open(files, target, false);
    }

    /** An Iceberg table has metadata and data too, but no parts of Spark's in the former. */
    private static boolean hasParameters(FileSystem files, Path metadata) throws IOException {
        return files.exists(metadata)
                && files.listStatus(metadata, file -> file.getName().startsWith("part-")).length > 0;
    }

    /** Refuses a path with any content, into which pyspark would write even without {@code overwrite()}. */
    public static void requireVacant(SparkSession session, String path) throws IOException {
        FileSystem files = new Path(path).getFileSystem(session.sparkContext().hadoopConfiguration());
        if (files.exists(new Path(path)) && files.listStatus(new Path(path)).length > 0) {
            throw InvalidInputException.of("Invalid path: " + path
                    + " already exists (expected a new one; write().overwrite().save(path) replaces a stage)");
        }
    }

    /** Returns where to write the new stage. */
    public String draft() {
        return staged.content().toString();
    }

    public void publish() throws IOException {
        staged.replace();
    }

    @Override
    public void close() {
        staged.close();
    }
}
