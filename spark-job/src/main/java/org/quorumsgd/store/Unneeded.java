package org.quorumsgd.store;

import java.io.IOException;
import java.nio.file.Files;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Files that only take room. That they cannot be deleted is worth a warning and no more. */
final class Unneeded {
    private static final Logger LOG = LoggerFactory.getLogger(Unneeded.class);

    private Unneeded() {}

    static void deleteIfEmpty(FileSystem fileSystem, Path directory) {
        try {
            if (!Durable.isLocal(fileSystem)) {
                fileSystem.delete(directory, false);
            } else if (Files.isDirectory(Durable.local(fileSystem, directory))) {
                Files.delete(
                        Durable.local(fileSystem, directory)); // Hadoop would look first, and then delete everything.
            }
        } catch (IOException e) {
            LOG.debug("{} stays", directory, e);
        }
    }

    static void delete(FileSystem fileSystem, Path path) {
        try {
            if (fileSystem.exists(path) && !fileSystem.delete(path, true)) {
                throw new IOException("not deleted");
            }
        } catch (IOException e) {
            LOG.warn("Could not delete {}, which is no longer needed: {}", path, UnwrittenException.reason(e));
        }
    }
}
