package org.quorumsgd.store;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FSError;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.security.AccessControlException;
import org.quorumsgd.platform.disk.LocalDirectories;
import org.slf4j.LoggerFactory;

/**
 * Replaces a whole file, so that a reader finds the old or the new content and never a part. On local disks and HDFS it is written
 * beside and renamed over, which is one step there. On object stores that would be delete, copy and delete, and a driver killed in
 * between would lose the file; there one step is to put it whole, once it lies complete in Spark's local directory.
 *
 * <p>Azure's clients have neither step: a rename does not replace, and creating a file empties the old one first. There a complete copy
 * of the new content lies beside the file while it is overwritten, and {@link #open} reads that copy if a crash has left it.
 */
final class AtomicFile {
    private static final Set<String> AZURE = Set.of("abfs", "abfss", "wasb", "wasbs", "adl");

    private static final Pattern UNFINISHED = Pattern.compile("\\..+\\.[0-9a-f-]{36}\\.tmp");

    private AtomicFile() {}

    /** Writes a file at a path that nobody else uses. */
    @FunctionalInterface
    interface Beside {
        void write(FileSystem fileSystem, Path beside) throws IOException;
    }

    static void write(FileSystem fileSystem, Path file, Fence fence, RunDirectory.Content content) throws IOException {
        write(fileSystem, file, fence, () -> {}, content);
    }

    /** @param uploading is called, by any thread, while the file goes to an object store */
    static void write(FileSystem fileSystem, Path file, Fence fence, Runnable uploading, RunDirectory.Content content)
            throws IOException {
        replace(fileSystem, file, fence, uploading, (files, beside) -> {
            try (OutputStream out = files.create(beside, true)) {
                content.writeTo(out);
            }
        });
    }

    /** Two that write the same file do not meet: each writes under a name of its own, and under a new one when it tries again. */
    static void replace(FileSystem fileSystem, Path file, Fence fence, Beside content) throws IOException {
        replace(fileSystem, file, fence, () -> {}, content);
    }

    private static void replace(FileSystem fileSystem, Path file, Fence fence, Runnable uploading, Beside content)
            throws IOException {
        Attempts.at(file.toString(), () -> {
            fence.check(fileSystem);
            if (isObjectStore(fileSystem)) {
                put(fileSystem, file, fence, uploading, content);
                return;
            }
            Path beside = beside(file);
            try {
                content.write(fileSystem, beside);
                Durable.sync(fileSystem, beside);
                fence.check(fileSystem);
                if (isAzure(fileSystem)) {
                    overwrite(fileSystem, beside, file);
                } else {
                    rename(fileSystem, beside, file);
                    Durable.syncName(fileSystem, file);
                }
            } catch (IOException | RuntimeException | FSError e) {
                discard(fileSystem, beside, e);
                throw e;
            }
        });
    }

    static Path beside(Path file) {
        return new Path(file.getParent(), "." + file.getName() + "." + UUID.randomUUID() + ".tmp");
    }

    /** Makes all writes fail that have begun anywhere in a directory, and removes what killed ones have left. */
    static void abortAll(FileSystem fileSystem, Path directory) throws IOException {
        if (isObjectStore(fileSystem)) {
            ObjectUpload.abortAll(fileSystem, directory);
            return;
        }
        try {
            for (FileStatus inside : fileSystem.listStatus(directory)) {
                if (inside.isDirectory()) {
                    abortAll(fileSystem, inside.getPath());
                } else if (isUnfinished(inside.getPath().getName())) {
                    Unneeded.delete(fileSystem, inside.getPath());
                }
            }
        } catch (FileNotFoundException | AccessDeniedException | AccessControlException e) {
            LoggerFactory.getLogger(AtomicFile.class).debug("No write has begun in {}", directory, e);
        }
    }

    /** Opens the newest complete content of a file that is written by this class. */
    static InputStream open(FileSystem fileSystem, Path file) throws IOException {
        if (!isAzure(fileSystem)) {
            return fileSystem.open(file);
        }
        try {
            return fileSystem.open(completeCopy(file));
        } catch (FileNotFoundException usual) {
            return fileSystem.open(file);
        }
    }

    static boolean isObjectStore(FileSystem fileSystem) {
        return ObjectStores.SCHEMES.contains(fileSystem.getUri().getScheme());
    }

    static boolean renamesInOneStep(FileSystem fileSystem) {
        return Durable.isLocal(fileSystem) || "hdfs".equals(fileSystem.getUri().getScheme());
    }

    private static boolean isAzure(FileSystem fileSystem) {
        return AZURE.contains(fileSystem.getUri().getScheme());
    }

    private static Path completeCopy(Path file) {
        return new Path(file.getParent(), "." + file.getName() + ".next");
    }

    /** Renames only to names that are free, which is one step on Azure. */
    private static void overwrite(FileSystem azure, Path from, Path file) throws IOException {
        Path copy = completeCopy(file);
        if (azure.exists(copy)) { // the file may be incomplete
            copyOver(azure, copy, file);
        }
        Path free = azure.exists(file) ? copy : file;
        if (!azure.rename(from, free)) {
            throw new IOException("could not rename " + from + " to " + free);
        }
        if (free.equals(copy)) {
            copyOver(azure, copy, file);
        }
    }

    private static void copyOver(FileSystem azure, Path copy, Path file) throws IOException {
        try (InputStream in = azure.open(copy);
                OutputStream out = azure.create(file, true)) {
            in.transferTo(out);
        }
        azure.delete(copy, false);
    }

    private static void put(FileSystem store, Path file, Fence fence, Runnable uploading, Beside content)
            throws IOException {
        FileSystem disk = PlainFileSystem.of(new Path("file:///"), store.getConf());
        // A JVM that is shutting down may have deleted it.
        java.nio.file.Path local = Files.createDirectories(LocalDirectories.forUpload());
        java.nio.file.Path own =
                Files.createTempDirectory(local, "quorum"); // Hadoop lets others read the files that it makes.
        try {
            content.write(disk, new Path(own.resolve("content").toUri()));
            ObjectUpload.put(store, own.resolve("content"), file, fence, uploading);
        } finally {
            disk.delete(new Path(own.toUri()), true);
        }
    }

    /** Whether a file of this name is one that was being written. */
    static boolean isUnfinished(String name) {
        return UNFINISHED.matcher(name).matches();
    }

    /** FileSystem.rename does not replace on HDFS; FileContext does, but its local file system writes .crc files. */
    static void rename(FileSystem fileSystem, Path from, Path to) throws IOException {
        if (fileSystem instanceof RawLocalFileSystem local) {
            Files.move(
                    local.pathToFile(from).toPath(),
                    local.pathToFile(to).toPath(),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } else {
            FileContext.getFileContext(fileSystem.getUri(), fileSystem.getConf())
                    .rename(from, to, Options.Rename.OVERWRITE);
        }
    }

    private static void discard(FileSystem fileSystem, Path beside, Throwable cause) {
        try {
            fileSystem.delete(beside, false);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
