package org.quorumsgd.data.image;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.io.DeltaLog;
import org.quorumsgd.platform.io.HadoopFile;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.platform.io.LakeTable;

/**
 * The Parquet files of one split of a table: a file, those that a pattern names, or a directory with folders of partitions
 * ({@code day=2026-01-01}). Of a directory that holds several splits by name, as those from Hugging Face do, only the files of
 * one. A Delta table has the files that its log says.
 */
final class TableFiles {
    /** The value in the name of the partition folder to which Spark and Hive write nulls. */
    static final String NULL_PARTITION = "__HIVE_DEFAULT_PARTITION__";

    private static final String ENDING = ".parquet";
    /** Stands for the files whose names tell no split. */
    private static final Object UNNAMED = "unnamed";

    private final HadoopFiles files;

    TableFiles(HadoopFiles files) {
        this.files = files;
    }

    List<HadoopFile> of(String path, NamedSplit split) {
        List<Path> found = new ArrayList<>();
        for (Path place : files.matching(path)) {
            if (files.isDirectory(place)) {
                found.addAll(ofDirectory(place, split));
            } else {
                found.add(place);
            }
        }
        return found.stream().map(files::file).toList();
    }

    /** Whether a directory holds a test split beside the training split. */
    boolean hasTest(String path) {
        return files.matching(path).stream()
                .filter(files::isDirectory)
                .anyMatch(
                        directory -> parts(directory).keySet().containsAll(List.of(NamedSplit.TRAIN, NamedSplit.TEST)));
    }

    private List<Path> ofDirectory(Path directory, NamedSplit split) {
        LakeTable.refuse(files, directory);
        if (files.isDirectory(new Path(directory, DeltaLog.NAME))) {
            return DeltaLog.files(files, directory);
        }
        Map<Object, List<Path>> parts = parts(directory);
        if (parts.isEmpty()) {
            throw InvalidInputException.of(
                    "Invalid data directory: " + directory + " (expected files ending in " + ENDING + ")");
        }
        NamedSplit other = split == NamedSplit.TRAIN ? NamedSplit.TEST : NamedSplit.TRAIN;
        boolean isWhole = parts.keySet().stream().noneMatch(part -> part == other || part == NamedSplit.VALIDATION)
                || parts.size() == 1;
        if (isWhole) {
            return parts.values().stream().flatMap(List::stream).sorted().toList();
        }
        List<Path> wanted = Optional.ofNullable(parts.get(split))
                .orElseGet(() ->
                        split == NamedSplit.TEST ? parts.getOrDefault(NamedSplit.VALIDATION, List.of()) : List.of());
        if (wanted.isEmpty() || parts.containsKey(UNNAMED)) {
            throw InvalidInputException.of(
                    "Invalid data directory: " + directory + " (expected files of one split, or names"
                            + " that begin with train and test; a pattern such as " + directory + "/part-*" + ENDING
                            + " takes some of them)");
        }
        return wanted;
    }

    /** All files by the split that their name, or that of their folder, tells. */
    private Map<Object, List<Path>> parts(Path directory) {
        Map<Object, List<Path>> parts = new LinkedHashMap<>();
        for (FileStatus entry : files.entries(directory)) {
            String name = entry.getPath().getName();
            Optional<NamedSplit> split = NamedSplit.of(name);
            if (entry.isFile() && name.endsWith(ENDING)) {
                parts.computeIfAbsent(split.isPresent() ? split.get() : UNNAMED, key -> new ArrayList<>())
                        .add(entry.getPath());
            } else if (entry.isDirectory() && (name.contains("=") || split.isPresent())) {
                List<Path> inside = below(entry.getPath());
                if (!inside.isEmpty()) {
                    parts.computeIfAbsent(
                                    name.contains("=") || split.isEmpty() ? UNNAMED : split.get(),
                                    key -> new ArrayList<>())
                            .addAll(inside);
                }
            }
        }
        return parts;
    }

    private List<Path> below(Path directory) {
        List<Path> found = new ArrayList<>();
        for (FileStatus entry : files.entries(directory)) {
            if (entry.isDirectory() && entry.getPath().getName().contains("=")) {
                found.addAll(below(entry.getPath()));
            } else if (entry.isFile() && entry.getPath().getName().endsWith(ENDING)) {
                found.add(entry.getPath());
            }
        }
        return found;
    }

    /** The value that a file's folders give a column, such as that of label in {@code label=3/part-0.parquet}. */
    static Optional<String> partitionValue(HadoopFile file, String column) {
        return Arrays.stream(file.name().split("/"))
                .filter(folder -> folder.startsWith(column + "="))
                .map(folder -> URLDecoder.decode(
                        folder.substring(column.length() + 1).replace("+", "%2B"), StandardCharsets.UTF_8))
                .reduce((outer, inner) -> inner);
    }
}
