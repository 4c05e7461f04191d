package org.quorumsgd.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.quorumsgd.config.InvalidInputException;

/** Makes directories for temporary rows and weights, which only their owner can enter. */
public final class PrivateDirectory {
    private static final FsPermission OWNER_ALONE = new FsPermission((short) 0700);

    private PrivateDirectory() {}

    /** @param directory one with a unique name; those around it get the usual rights */
    public static void make(FileSystem files, Path directory) throws IOException {
        files.mkdirs(files.makeQualified(directory).getParent());
        if (!files.mkdirs(directory, OWNER_ALONE)) {
            throw new IOException("cannot create " + directory);
        }
    }

    /**
     * Does the same at a place with a predictable name, such as {@code /tmp/hadoop-USER}.
     *
     * @param setting what names the place
     * @throws InvalidInputException if another user has made that first on a local disk, and so could exchange the directory
     */
    public static void makeInTemporary(FileSystem files, Path directory, String setting) throws IOException {
        make(files, directory);
        if (!Durable.isLocal(files)) {
            return;
        }
        java.nio.file.Path made = Durable.local(files, directory);
        UserPrincipal user = Files.getOwner(made);
        for (java.nio.file.Path around = made.getParent();
                around != null && around.getParent() != null;
                around = around.getParent()) {
            UserPrincipal owner = Files.getOwner(around, LinkOption.NOFOLLOW_LINKS);
            PosixFileAttributes above = Files.readAttributes(around.getParent(), PosixFileAttributes.class);
            if (above.permissions().contains(PosixFilePermission.OTHERS_WRITE)
                    && !owner.equals(user)
                    && !owner.equals(above.owner())
                    && !owner.getName().equals("root")) {
                Files.delete(made);
                throw InvalidInputException.of("Invalid " + setting + ": " + made.getParent()
                        + " (expected a directory of your own; " + around + " belongs to " + owner.getName() + ")");
            }
        }
    }
}
