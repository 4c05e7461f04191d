package org.quorumsgd.files;

import java.io.IOException;
import java.nio.file.Files;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Directories that several users write: each is made with the rights of the one around it, whatever its maker hides by default. */
final class SharedDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SharedDirectory.class);
    /** Rights, with those that a directory hands on to what is made in it. */
    private static final String MODE = "unix:mode";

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
                java.nio.file.Path made = local.pathToFile(directory).toPath();
                Files.setAttribute(made, MODE, Files.getAttribute(made.getParent(), MODE));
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
