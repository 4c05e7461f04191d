package org.quorumsgd.platform.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.permission.FsPermission;

/** Lets local files follow the umask of the process. Hadoop ignores it, and takes 022 unless it is configured otherwise. */
public final class Umask {
    /** Rights, with those that a directory hands on to what is made in it. */
    private static final String MODE = "unix:mode";

    private static final int ALL = 0777;
    private static final int HADOOPS = 0022;
    private static final int OTHERS_WRITE = 0022;
    private static final FsPermission OF_PROCESS = probe();

    private Umask() {}

    /** Java has no call for it, so this looks at a new directory. */
    private static FsPermission probe() {
        try {
            Path directory = Files.createTempDirectory("quorum");
            Path made = Files.createDirectory(directory.resolve("umask"));
            int mode = (int) Files.getAttribute(made, MODE);
            Files.delete(made);
            Files.delete(directory);
            return new FsPermission((short) (~mode & ALL));
        } catch (IOException | UnsupportedOperationException e) { // The checks of the platform report this.
            return new FsPermission((short) 0077);
        }
    }

    /** Returns the rights that new local files lack. */
    public static FsPermission of(Configuration hadoop) {
        FsPermission configured = FsPermission.getUMask(hadoop);
        return configured.toShort() == HADOOPS ? OF_PROCESS : configured;
    }

    /** Returns the settings of a local file system that follows it. */
    public static Configuration followedBy(Configuration hadoop) {
        if (of(hadoop).equals(FsPermission.getUMask(hadoop))) {
            return hadoop;
        }
        Configuration local = new Configuration(hadoop);
        FsPermission.setUMask(local, of(hadoop));
        return local;
    }

    /** Makes all local writes of this JVM follow it, Spark's too. That is for commands; a user's session keeps its habits. */
    public static void followEverywhere(Configuration hadoop) {
        try {
            FileSystem.getLocal(hadoop).getRawFileSystem().setConf(followedBy(hadoop));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Applies it to a local directory and its content. A call before others write into it creates it, and so covers them meanwhile. */
    public static void applyTo(String directory, Configuration hadoop) throws IOException {
        var given = new org.apache.hadoop.fs.Path(directory);
        FileSystem files = given.getFileSystem(hadoop);
        if (!"file".equals(files.getUri().getScheme())) {
            return;
        }
        Path root = Files.createDirectories(
                Path.of(files.makeQualified(given).toUri().getPath()));
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path each : tree.toList()) {
                int rights =
                        (Files.isDirectory(each) ? ALL : 0666) & ~of(hadoop).toShort();
                // Executors may write as another user.
                if (Files.getOwner(each).equals(Files.getOwner(root))) {
                    Files.setAttribute(each, MODE, ((int) Files.getAttribute(each, MODE) & ~ALL) | rights);
                }
            }
        }
    }

    /** The exception: in a directory that several users write, a new one that they have in common gets the same rights. */
    public static void shareLikeParent(Path made) throws IOException {
        int around = (int) Files.getAttribute(made.resolve(".."), MODE);
        if ((around & OTHERS_WRITE) != 0) {
            Files.setAttribute(made, MODE, around);
        }
    }
}
