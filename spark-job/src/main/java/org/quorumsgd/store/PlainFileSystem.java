package org.quorumsgd.store;

import java.io.IOException;
import java.nio.file.Files;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
import org.quorumsgd.platform.io.Umask;

/** Hadoop's local file system keeps checksums: .crc files beside ours, lines held back in 512-byte chunks. Not this one. */
public final class PlainFileSystem {
    private PlainFileSystem() {}

    public static FileSystem of(Path path, Configuration hadoop) throws IOException {
        FileSystem found;
        try {
            found = path.getFileSystem(hadoop);
        } catch (RuntimeException e) { // a client that is configured but not on the class path
            throw new IOException(e.getMessage(), e);
        }
        FileSystem plain = found instanceof LocalFileSystem local ? local.getRawFileSystem() : found;
        if (plain.getClass() != RawLocalFileSystem.class) {
            return plain;
        }
        FileSystem disk = new Disk();
        disk.initialize(plain.getUri(), Umask.followedBy(plain.getConf()));
        return disk;
    }

    /** Without its native library Hadoop starts a process, chmod, for every file and directory that it makes. */
    private static final class Disk extends RawLocalFileSystem {
        private static final String MODE = "unix:mode";

        /** The set-user-ID and set-group-ID bits, which chmod keeps on a directory. */
        private static final int SET_ID_BITS = 06000;

        @Override
        public void setPermission(Path path, FsPermission rights) throws IOException {
            java.nio.file.Path file = pathToFile(path).toPath();
            int kept = Files.isDirectory(file) ? (int) Files.getAttribute(file, MODE) & SET_ID_BITS : 0;
            Files.setAttribute(file, MODE, kept | rights.toShort());
        }
    }
}
