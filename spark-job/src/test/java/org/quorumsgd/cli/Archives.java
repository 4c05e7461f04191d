package org.quorumsgd.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The archives of what releases have written, for which see bin/archive-runs. */
public final class Archives {
    static final Path OF_TABLES = Path.of("src/test/resources/org/quorumsgd/cli");
    private static final Path OF_PYTHON = Path.of("../python/tests");

    private Archives() {}

    /** Finds them, so that a new one is tested without being named. */
    public static List<Path> all() throws IOException {
        try (Stream<Path> files = Stream.concat(Files.list(OF_TABLES), Files.list(OF_PYTHON))) {
            return files.filter(file -> file.toString().endsWith(".zip"))
                    .sorted()
                    .toList();
        }
    }

    public static void unpack(Path archive, Path home) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = home.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Returns the directories at any depth that have a file of this name. */
    public static List<Path> having(Path home, String name) throws IOException {
        Predicate<Path> has = directory -> Files.isRegularFile(directory.resolve(name));
        try (Stream<Path> paths = Files.walk(home)) {
            return paths.filter(has).sorted().toList();
        }
    }
}
