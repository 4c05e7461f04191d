package org.quorumsgd.session;

import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.InvalidInputException;

/** Finds out before any row is read whether a directory on a local disk is the same one for the driver and the executors. */
final class SharedDirectory {
    private SharedDirectory() {}

    /**
     * Leaves nothing behind.
     *
     * @param setting the option or parameter that names the directory
     * @throws InvalidInputException if an executor does not see a file that the driver puts there
     */
    static void require(JavaSparkContext context, String setting, Path directory, Configuration hadoop)
            throws IOException {
        FileSystem files = directory.getFileSystem(hadoop);
        if (context.isLocal() || !files.getUri().getScheme().equals("file")) {
            return;
        }
        Path marker = files.makeQualified(new Path(directory, ".quorum-" + UUID.randomUUID()));
        String local = marker.toUri().getPath();
        List<File> created = Stream.iterate(
                        new File(local).getParentFile(), folder -> !folder.exists(), File::getParentFile)
                .toList();
        files.create(marker).close();
        try {
            int tasks = context.defaultParallelism();
            context.setJobDescription("quorum · checking that the executors share the output directory");
            if (context.parallelize(Collections.nCopies(tasks, local), tasks)
                    .map(path -> new File(path).exists())
                    .collect()
                    .contains(false)) {
                throw InvalidInputException.of(
                        "Invalid " + setting + ": " + marker.getParent()
                                + " (expected a directory that the driver and all executors share, such as one on HDFS, S3 or NFS)");
            }
        } finally {
            context.setJobDescription(null);
            files.delete(marker, false);
            created.forEach(File::delete); // only while they are empty
        }
    }
}
