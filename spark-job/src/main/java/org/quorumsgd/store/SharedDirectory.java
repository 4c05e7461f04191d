package org.quorumsgd.store;

import java.io.IOException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.quorumsgd.platform.io.Umask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Directories that several users write: each is made with the rights of the one around it, whatever its maker hides by default. */
final class SharedDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SharedDirectory.class);

    private SharedDirectory() {}

    /** Makes it, and those around it, where they are not there. */
    static void make(FileSystem fileSystem, Path directory) throws IOException {
        if (fileSystem.exists(directory)) {
            return;
        }
        make(fileSystem, directory.getParent());
        fileSystem.mkdirs(directory);
        try {
            if (fileSystem instanceof RawLocalFileSystem local) {
                Umask.shareLikeParent(local.pathToFile(directory).toPath());
            } else {
                fileSystem.setPermission(
                        directory,
                        fileSystem.getFileStatus(directory.getParent()).getPermission());
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Could not change the permissions of {}", directory, e);
        }
    }
}
