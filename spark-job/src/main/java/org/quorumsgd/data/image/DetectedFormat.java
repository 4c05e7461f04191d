package org.quorumsgd.data.image;


import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.io.HadoopFiles;

/** The format of files that are told by their names. */
final class DetectedFormat {
    private DetectedFormat() {}

    static DataFormat of(HadoopFiles files, String path) {
        List<Path> matching = files.matching(path);
        List<Path> found = matching.size() == 1 && files.isDirectory(matching.get(0))
                ? files.entries(files.directory(matching.get(0).toString())).stream()
                        .map(entry -> entry.getPath())
                        .toList()
                : matching;
        if (has(found, name -> name.contains("idx") && name.contains("ubyte"))) {
            return DataFormat.IDX;
        }
        if (has(found, name -> name.matches("(data|test)_batch.*\\.bin"))) {
            return DataFormat.CIFAR10;
        }
        if (has(found, name -> name.equals("train.bin"))) {
            return DataFormat.CIFAR100;
        }
        if (2 * found.stream().filter(file -> ImageFolder.isImageName(file.getName())).count() > found.size()) {
return DataFormat.FOLDER;
}
if (has(found, name -> name.endsWith(".parquet") || name.contains("="))
                || found.stream()
                        .anyMatch(folder -> files.isDirectory(folder)
                                && has(
                                        files.entries(folder).stream()
                                                .map(entry -> entry.getPath())
                                                .toList(),
                                        name -> name.endsWith(".parquet")))) {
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
