package org.quorumsgd.platform.driver;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.InvalidInputException;

/**
 * A file or directory that a command is about to write, and the checks that it will be found there afterwards. Only a path of the local
 * file system can fail them. They leave nothing behind, and a place that cannot be written at all is left to its writer to report.
 */
public final class OutputPlace {
    private final String setting;
    private final Optional<Path> local;

    private OutputPlace(String setting, Optional<Path> local) {
        this.setting = setting;
        this.local = local;
    }

    /**
     * @param setting what messages call the place
     * @param path of any Hadoop file system; it need not exist
     */
    public static OutputPlace of(String setting, String path, Configuration hadoop) {
        try {
            org.apache.hadoop.fs.Path given = new org.apache.hadoop.fs.Path(path);
            FileSystem files = given.getFileSystem(hadoop);
            if (files.getUri().getScheme().equals("file")) {
                return of(setting, Path.of(files.makeQualified(given).toUri().getPath()));
            }
        } catch (IOException | RuntimeException e) { // Hadoop wraps a missing client in the latter
            // Its writer says what is wrong with the path.
        }
        return new OutputPlace(setting, Optional.empty());
    }

    /** Returns a place in the driver's local file system. */
    public static OutputPlace of(String setting, Path path) {
        return new OutputPlace(setting, Optional.of(path.toAbsolutePath()));
    }

    /**
     * Checks a place that only the driver writes. In cluster mode it must outlast the driver, and must not be on the disk of whichever
     * node runs the driver.
     *
     * @param context asked for only if the executors have to tell
     * @throws InvalidInputException if the output would be lost
     */
    public void requireLasting(Supplier<JavaSparkContext> context) {
        requireUndeleted();
        if (local.isPresent() && DriverDisk.of(new SparkConf()).isAnyNode()) {
            requireShared(context.get());
        }
    }

    /** Does the part of {@link #requireLasting} that needs no executors. */
    public void requireUndeleted() {
        DriverDisk disk = DriverDisk.of(new SparkConf());
        if (local.isEmpty() || disk == DriverDisk.USER) {
            return;
        }
        Optional<String> owner = disk.deletedWith(
                real(existingDirectory(local.get())), real(Path.of("").toAbsolutePath()), Mount.ofThisProcess());
        if (owner.isPresent()) {
            throw invalid(
                    "a place that outlasts the driver, such as one on HDFS, S3 or a shared volume; this one is deleted with "
                            + owner.get());
        }
    }

    /**
     * Checks a place that executors write too.
     *
     * @throws InvalidInputException if one of the running executors does not see a file that the driver puts there
     */
    public void requireShared(JavaSparkContext context) {
        if (local.isEmpty() || context.isLocal()) {
            return;
        }
        Path marker = existingDirectory(local.get()).resolve(".quorum-" + UUID.randomUUID());
        try {
            Files.createFile(marker);
        } catch (IOException e) {
            return;
        }
        String description = context.getLocalProperty("spark.job.description");
        try {
            // Spark deals tasks to the executors in turn, so each idle one gets at least one.
            int tasks = Math.max(
                    context.defaultParallelism(), context.sc().statusTracker().getExecutorInfos().length);
            context.setJobDescription("quorum · checking that the executors share the output directory");
            if (context.parallelize(Collections.nCopies(tasks, marker.toString()), tasks)
                    .map(path -> new File(path).exists())
                    .collect()
                    .contains(false)) {
                throw invalid("a directory that the driver and all executors share, such as one on HDFS, S3 or NFS");
            }
        } finally {
            context.setJobDescription(description);
            marker.toFile().delete();
        }
    }

    /** Refuses a local directory that this user may not write, such as a new volume that belongs to root. */
    public void requireWritable() {
        Optional<Path> closed =
                local.map(OutputPlace::existingDirectory).filter(existing -> !Files.isWritable(existing));
        if (closed.isPresent()) {
            throw invalid("a directory that the user " + System.getProperty("user.name") + " may write; " + closed.get()
                    + " is read-only for that user, so change its owner or its mode");
        }
    }

    /** Returns the path if it is a directory, and otherwise the nearest one above it. */
    private static Path existingDirectory(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.isDirectory(path) ? path : existingDirectory(parent);
    }

    private static Path real(Path existing) {
        try {
            return existing.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private InvalidInputException invalid(String expected) {
        return InvalidInputException.of(
                "Invalid " + setting + ": file:" + local.orElseThrow() + " (expected " + expected + ")");
    }
}
