package org.quorumsgd.data.image;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.io.HadoopFiles;

/** The format of files that are told by their names. */
final class DetectedFormat {
    private DetectedFormat() {}

    /** Returns what a folder holds, or the files that a path names. */
    static List<Path> entries(HadoopFiles files, String path) {
        List<Path> matching = files.matching(path);
        return matching.size() == 1 && files.isDirectory(matching.get(0))
                ? ImageFolder.children(files, files.directory(matching.get(0).toString()))
                : matching;
    }

    static boolean isParquet(HadoopFiles files, List<Path> found) {
        return has(found, name -> name.endsWith(".parquet"))
                || found.stream()
                        .filter(folder -> !ImageFolder.isImageName(folder.getName()) && files.isDirectory(folder))
                        .anyMatch(folder -> isParquet(files, ImageFolder.children(files, folder)));
    }

    static DataFormat of(HadoopFiles files, String path) {
        List<Path> found = entries(files, path);
        if (has(found, name -> name.contains("idx") && name.contains("ubyte"))) {
            return DataFormat.IDX;
        }
        if (has(found, name -> name.matches("(data|test)_batch.*\\.bin"))) {
            return DataFormat.CIFAR10;
        }
        if (has(found, name -> name.equals("train.bin"))) {
            return DataFormat.CIFAR100;
        }
        if (2
                        * found.stream()
                                .filter(file -> ImageFolder.isImageName(file.getName()))
                                .count()
                > found.size()) {
            return DataFormat.FOLDER;
        }
        if (has(found, name -> name.contains("=")) || isParquet(files, found)) {
            return DataFormat.PARQUET;
        }
        if (found.stream().anyMatch(files::isDirectory)) {
            return DataFormat.FOLDER;
        }
        throw InvalidInputException.of("Invalid data.path: " + path
                + " (expected IDX files, CIFAR's binary version, Parquet files, or a folder of images)");
    }

    private static boolean has(List<Path> files, Predicate<String> name) {
        return files.stream().anyMatch(file -> name.test(file.getName().toLowerCase(Locale.ROOT)));
    }
}
