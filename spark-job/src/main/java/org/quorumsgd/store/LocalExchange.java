package org.quorumsgd.store;

import com.sun.jna.Library;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Exchanges two paths of the local file system in one atomic step, with Linux's {@code renameat2(RENAME_EXCHANGE)}. */
final class LocalExchange {
    private static final int AT_FDCWD = -100;
    private static final int RENAME_EXCHANGE = 2;

    private LocalExchange() {}

    /** The function of the C library; JNA implements the interface. */
    interface Libc extends Library {
        int renameat2(int fromDirectory, byte[] from, int toDirectory, byte[] to, int flags);
    }

    /** Returns false, with nothing changed, if the C library or the file system cannot exchange paths (NFS, for example). */
    static boolean exchange(Path first, Path second) {
        try {
            Libc libc = Native.loadLibrary("c", Libc.class);
            return libc.renameat2(AT_FDCWD, name(first), AT_FDCWD, name(second), RENAME_EXCHANGE) == 0;
        } catch (LinkageError e) {
            return false;
        }
    }

    /**
     * Adds the files of one directory to another in one atomic step: the target's files are hard-linked into the addition, which
     * then takes the target's place. Returns false, with nothing changed, if that is not possible.
     */
    static boolean append(Path addition, Path target) throws IOException {
        List<Path> old = missingIn(addition, target);
        if (!link(old, addition, target) || !exchange(addition, target)) {
            for (Path file : old) {
                Files.deleteIfExists(addition.resolve(file.getFileName()));
            }
            return false;
        }
        for (Path late : missingIn(target, addition)) { // added by another program since the listing
            Files.move(late, target.resolve(late.getFileName()));
        }
        return true;
    }

    /** Fails for subdirectories, for another user's files and on file systems without hard links. */
    private static boolean link(List<Path> files, Path addition, Path target) {
        try {
            for (Path file : files) {
                Files.createLink(addition.resolve(file.getFileName()), file);
            }
            for (String attribute : List.of("unix:uid", "unix:gid", "unix:mode")) {
                Files.setAttribute(addition, attribute, Files.getAttribute(target, attribute));
            }
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Whether an existing directory can be exchanged, which is tried with two empty directories beside it. */
    static boolean isSupportedAt(Path target) throws IOException {
        if (!Files.isDirectory(target) || !hasRoomBeside(target)) {
            return false;
        }
        Path first = Files.createTempDirectory(target.getParent(), ".exchange");
        Path second = Files.createTempDirectory(target.getParent(), ".exchange");
        try {
            return exchange(first, second);
        } finally {
            Files.delete(first);
            Files.delete(second);
        }
    }

    /** Whether a directory can be created beside the target and renamed to it. It cannot beside a mount point. */
    static boolean hasRoomBeside(Path target) throws IOException {
        Path parent = target.getParent();
        return Files.isWritable(parent)
                && Files.getAttribute(parent, "unix:dev").equals(Files.getAttribute(target, "unix:dev"));
    }

    /** Lists the entries of {@code source} whose names do not occur in {@code directory}. */
    private static List<Path> missingIn(Path directory, Path source) throws IOException {
        try (Stream<Path> entries = Files.list(source)) {
            return entries.filter(
                            entry -> !Files.exists(directory.resolve(entry.getFileName()), LinkOption.NOFOLLOW_LINKS))
                    .toList();
        }
    }

    private static byte[] name(Path path) {
        byte[] bytes = path.toString().getBytes(Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
        return Arrays.copyOf(bytes, bytes.length + 1);
    }
}
