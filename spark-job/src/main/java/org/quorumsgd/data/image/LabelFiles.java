package org.quorumsgd.data.image;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.config.Keys;
import org.quorumsgd.platform.io.DataProblems;

/** What the CSV files of a folder say together about its images. */
record LabelFiles(ImageFolder folder, List<LabelFile> all) {
    LabelFiles only(Predicate<LabelFile> wanted) {
        return new LabelFiles(folder, all.stream().filter(wanted).toList());
    }

    List<String> names() {
        return all.stream().map(LabelFile::name).toList();
    }

    /**
     * Returns whether other files are a better source of labels for all images of a file. A label column is better than one that is only
     * presumed to hold labels, and that is better than none.
     */
    boolean overrule(LabelFile file) {
        List<LabelFile> better = only(other -> !other.labels().isEmpty()
                        && (other.isColumnNamed() || file.labels().isEmpty()))
                .all;
        return !file.isColumnNamed()
                && !file.images().isEmpty()
                && file.images().stream()
                        .allMatch(image ->
                                better.stream().anyMatch(other -> other.images().contains(image)));
    }

    /** Returns the labels of these images, and adds what is wrong with them to the problems. An image on which files disagree gets none. */
    Map<String, String> labels(List<String> images, DataProblems problems) {
        all.forEach(file -> file.problems().forEach(problems::add));
        Map<String, String> labels = new LinkedHashMap<>();
        for (String image : images) {
            Map<String, String> fileOfLabel = new LinkedHashMap<>();
            for (LabelFile file : all) {
                String label = file.labels().get(image);
                if (label != null) {
                    fileOfLabel.putIfAbsent(label, file.name());
                }
            }
            if (fileOfLabel.size() > 1) {
                String found = fileOfLabel.entrySet().stream()
                        .map(entry -> entry.getKey() + " in " + entry.getValue())
                        .collect(Collectors.joining(" and "));
                problems.invalid(
                        "labels",
                        "labels of " + folder.path(image),
                        found,
                        LabelFile.ONE_CLASS + "; remove a file, or set " + Keys.DATA_LABEL_COLUMN.name());
            } else {
                fileOfLabel.keySet().forEach(label -> labels.put(image, label));
            }
        }
        return labels;
    }

    /**
     * Returns the images that the files assign to a split.
     *
     * @param byLists whether the name of a file counts too, and not only its column
     */
    Set<String> assignedTo(NamedSplit split, boolean byLists) {
        return all.stream()
                .flatMap(file -> byLists && file.isList()
                        ? (file.isOf(split) ? file.images().stream() : Stream.empty())
                        : file.splits().images().getOrDefault(split, Set.of()).stream())
                .collect(Collectors.toSet());
    }
}
