package org.quorumsgd.platform.io;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.commons.io.FileUtils;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Data sets in the archives that they are downloaded in. Each JVM unpacks an archive once, into a temporary directory; from
 * there on its files are files like others, but for their names: {@code ARCHIVE!/NAME}, the same on every machine.
 */
public final class Archives {
    private static final String MEMBER = "!/";
    private static final Pattern ARCHIVE = Pattern.compile("(?i).*\\.(zip|tar|tgz|tar\\.(gz|bz2|xz))");
    private static final Map<String, File> UNPACKED = new TreeMap<>();

    private Archives() {}

    /** Whether the path is an archive or names something in one. */
    public static boolean isIn(String path) {
        return path.contains(MEMBER) || ARCHIVE.matcher(path).matches();
    }

    /** Where the archive, or what the path names in it, lies on this machine. */
    public static Path local(HadoopFiles files, String path) {
        int end = (path + "/").contains(MEMBER)
                ? (path + "/").indexOf(MEMBER)
                : path.length(); // Hadoop trims a last slash
        Path directory =
                new Path(unpacked(files, new Path(path.substring(0, end))).toURI());
        return end + MEMBER.length() < path.length()
                ? new Path(directory, path.substring(end + MEMBER.length()))
                : directory;
    }

    /** What a file is called everywhere: one of an archive by its place in it, others by their path. */
    public static synchronized String name(Path file) {
        String path = file.toUri().getPath().replaceFirst("/$", "");
        return UNPACKED.entrySet().stream()
                .filter(unpacked -> (path + "/").startsWith(unpacked.getValue().getPath() + "/"))
                .map(unpacked -> unpacked.getKey().substring(unpacked.getKey().indexOf(' ') + 1)
                        + MEMBER
                        + path.substring(Math.min(
                                path.length(), unpacked.getValue().getPath().length() + 1)))
                .findFirst()
                .orElse(file.toString());
    }

    private static synchronized File unpacked(HadoopFiles files, Path archive) {
        try {
            FileStatus status = files.fileSystem(archive).getFileStatus(archive);
            String version = status.getLen() + "-" + status.getModificationTime() + " " + archive;
            File directory = UNPACKED.get(version);
            if (directory == null) {
                directory = Files.createTempDirectory("quorum-data").toFile();
                try (InputStream in = files.fileSystem(archive).open(archive)) {
                    new Unpacking(archive, status.getLen(), files.configuration(), directory).from(in);
                } catch (IOException | RuntimeException e) {
                    FileUtils.deleteQuietly(directory);
                    throw e;
                }
                Runtime.getRuntime().addShutdownHook(new Thread(deleting(directory)));
                UNPACKED.put(version, directory);
            }
            return directory;
        } catch (IOException e) {
            throw DataProblems.unreadable(archive.toString(), e);
        }
    }

    private static Runnable deleting(File directory) {
        return () -> FileUtils.deleteQuietly(directory);
    }
}
