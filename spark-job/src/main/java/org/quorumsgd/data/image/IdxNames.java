package org.quorumsgd.data.image;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * The IDX files of a data set by their names: those of MNIST, plain or with .gz, or the same behind the name of another set, as
 * in emnist-letters-train-images-idx3-ubyte.gz.
 */
record IdxNames(Path directory, List<Path> files) {
    static final String IMAGES = "images";
    static final String LABELS = "labels";

    private static final Pattern NAME =
            Pattern.compile("(?:.*[-_.])?(train|t10k|test)[-_.](images|labels)[-_.]idx[0-9][-_.][a-z0-9]+(?:\\.gz)?");

    /** @param path a directory, or a pattern for the files of one set among several */
    static IdxNames of(HadoopFiles files, String path) {
        List<Path> matching = files.matching(path);
        if (matching.size() == 1 && !files.isFile(matching.get(0))) {
            Path directory = files.directory(matching.get(0).toString());
            return new IdxNames(
                    directory,
                    files.entries(directory).stream().map(FileStatus::getPath).toList());
        }
        return new IdxNames(matching.get(0).getParent(), matching);
    }

    /** The file of one kind; the usual name and a problem where there is none, or more than one set. */
    Path file(NamedSplit split, String kind, DataProblems problems) {
        List<String> splits = split == NamedSplit.TRAIN ? List.of("train") : List.of("t10k", "test");
        Path usual =
                new Path(directory, splits.get(0) + "-" + kind + (kind.equals(IMAGES) ? "-idx3" : "-idx1") + "-ubyte");
        for (String ending : List.of("", ".gz")) {
            for (String joint : List.of("-", ".")) {
                Path candidate = new Path(directory, usual.getName().replace("-idx", joint + "idx") + ending);
                if (files.contains(candidate)) {
                    return candidate;
                }
            }
        }
        List<Path> found = files.stream()
                .filter(file -> {
                    Matcher name = NAME.matcher(file.getName().toLowerCase(Locale.ROOT));
                    return name.matches()
                            && splits.contains(name.group(1))
                            && name.group(2).equals(kind);
                })
                .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        if (found.isEmpty()) {
            problems.invalid("data file", usual, "an existing file, plain or with .gz");
        } else {
            problems.invalid(
                    "data directory",
                    directory,
                    "one set of files, not " + found.get(0).getName() + " beside "
                            + found.get(1).getName() + "; a pattern such as " + directory
                            + "/emnist-letters-* takes one");
        }
        return usual;
    }
}
