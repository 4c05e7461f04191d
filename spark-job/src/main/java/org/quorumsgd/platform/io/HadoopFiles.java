package org.quorumsgd.platform.io;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.compress.CompressionCodec;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/**
 * Access to the Hadoop file systems that can be sent to another machine. A Hadoop configuration cannot; so only the settings
 * that differ from the machine's own defaults travel, and the other machine lays them over its defaults.
 */
public final class HadoopFiles implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Pattern PATTERN = Pattern.compile("[*?\\[{]");
    /** A partition's folder may begin with an underscore. */
    private static final Pattern HIDDEN = Pattern.compile("\\..*|_[^=]*|__MACOSX");

    /** Comparing all settings takes longer than most that is done with them; a batch has one configuration for all its runs. */
    private static final Map<Configuration, HadoopFiles> KNOWN = Collections.synchronizedMap(new WeakHashMap<>());

    private final TreeMap<String, String> settings;
    private transient volatile @Nullable Configuration configuration;

    private HadoopFiles(Map<String, String> settings) {
        this.settings = new TreeMap<>(settings);
    }

    /** The configuration found on the class path. */
    public static HadoopFiles ofClassPath() {
        return new HadoopFiles(Map.of());
    }

    /** For instance Spark's own Hadoop configuration, with its spark.hadoop.* settings, which no longer changes. */
    public static HadoopFiles of(Configuration configuration) {
        return KNOWN.computeIfAbsent(configuration, HadoopFiles::read);
    }

    private static HadoopFiles read(Configuration configuration) {
        Configuration defaults = new Configuration();
        Map<String, String> settings = new TreeMap<>();
        for (Map.Entry<String, String> entry : configuration) {
            if (!Objects.equals(entry.getValue(), defaults.getRaw(entry.getKey()))) {
                settings.put(entry.getKey(), entry.getValue());
            }
        }
        return new HadoopFiles(settings);
    }

    public Configuration configuration() {
        Configuration current = configuration;
        if (current == null) {
            current = new Configuration();
            settings.forEach(current::set);
            configuration = current;
        }
        return current;
    }

    public FileSystem fileSystem(Path path) throws IOException {
        try {
            return path.getFileSystem(configuration());
        } catch (RuntimeException missingClassOrSetting) {
            throw new IOException(
                    "no file system for it: " + missingClassOrSetting.getMessage(), missingClassOrSetting);
        }
    }

    /**
     * The path with its file system and without relative parts, so that it means the same on every machine. Of an archive, or
     * what is in one: where that is unpacked on this machine.
     */
    public Path qualified(String path) {
        try {
            Path given = new Path(path);
            Path qualified = fileSystem(given).makeQualified(given);
            return Archives.isIn(path) && !isDirectory(qualified)
                    ? Archives.local(this, qualified.toString())
                    : qualified;
        } catch (IllegalArgumentException | IOException e) {
            throw InvalidInputException.of(
                    "Invalid data path: " + path + " (expected a readable path; " + e.getMessage() + ")");
        }
    }

    /** An existing directory, or what it holds where that is one folder and nothing else, as in many archives. */
    public Path directory(String path) {
        Path directory = qualified(path);
        if (!isDirectory(directory)) {
            throw InvalidInputException.of(
                    "Invalid data directory: " + directory + " (expected an existing directory)");
        }
        List<FileStatus> entries = entries(directory);
        while (entries.size() == 1 && entries.get(0).isDirectory()) {
            directory = entries.get(0).getPath();
            entries = entries(directory);
        }
        return directory;
    }

    public boolean isDirectory(Path path) {
        FileStatus status = status(path);
        return status != null && status.isDirectory();
    }

    public boolean isFile(Path path) {
        FileStatus status = status(path);
        return status != null && status.isFile();
    }

    /** Opens a file, and decompresses it if its name says so. */
    public InputStream decompressed(Path file) throws IOException {
        CompressionCodec codec = new CompressionCodecFactory(configuration()).getCodec(file);
        InputStream stored = fileSystem(file).open(file);
        try {
            return codec == null ? stored : codec.createInputStream(stored);
        } catch (IOException e) {
            stored.close();
            throw e;
        }
    }

    public HadoopFile file(Path path) {
        return new HadoopFile(this, Archives.name(path));
    }

    /** A new file of a directory, which is made if it is not there. */
    public OutputStream create(String directory, String name) throws IOException {
        Path path = new Path(directory, name);
        FileSystem system = fileSystem(path);
        if (system instanceof LocalFileSystem local) { // which starts a process for the rights of every file
            java.nio.file.Path file = local.pathToFile(path).toPath();
            Files.createDirectories(file.getParent());
            return Files.newOutputStream(file);
        }
        return system.create(path, true);
    }

    /** The path, or what matches it as a pattern ({@code *}, {@code ?}, {@code [a-c]}, {@code {a,b}}), by name. */
    public List<Path> matching(String path) {
        Path qualified = qualified(path);
        if (status(qualified) != null || !PATTERN.matcher(path).find()) {
            return List.of(qualified);
        }
        try {
            List<Path> found = Arrays.stream(fileSystem(qualified).globStatus(qualified))
                    .map(FileStatus::getPath)
                    .sorted()
                    .toList();
            if (found.isEmpty()) {
                throw InvalidInputException.of("Invalid data path: " + path + " (expected a pattern that files match)");
            }
            return found;
        } catch (IOException e) {
            throw DataProblems.unreadable(path, e);
        }
    }

    /** What a directory holds, by name, without hidden files and folders, whose names begin with a point or underscore. */
    public List<FileStatus> entries(Path directory) {
        return all(directory).stream()
                .filter(entry -> !HIDDEN.matcher(entry.getPath().getName()).matches())
                .toList();
    }

    /** The same with hidden ones. */
    public List<FileStatus> all(Path directory) {
        try {
            FileStatus[] entries = fileSystem(directory).listStatus(directory);
            Arrays.sort(entries, Comparator.comparing(FileStatus::getPath));
            return List.of(entries);
        } catch (IOException e) {
            throw DataProblems.unreadable(directory.toString(), e);
        }
    }

    private @Nullable FileStatus status(Path path) {
        try {
            return fileSystem(path).getFileStatus(path);
        } catch (FileNotFoundException e) {
            return null;
        } catch (IOException e) {
            throw DataProblems.unreadable(path.toString(), e);
        }
    }
}
