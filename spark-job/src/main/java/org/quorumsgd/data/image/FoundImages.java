package org.quorumsgd.data.image;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.io.FilenameUtils;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.platform.io.Archives;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * The image files at a path, to be scored: a file, a folder at any depth, an archive or a pattern. They need no labels.
 *
 * @param warnings name the files that are not images, and labels that cannot be used
 */
public record FoundImages(List<Group> groups, List<String> warnings) {
    /**
     * The images of one folder.
     *
     * @param labels the labels of those files that have one
     */
    public record Group(ImageFolder folder, List<String> files, Map<String, String> labels) {}

    /**
     * Finds the images. An image has the label that a CSV file gives it, or the name of its folder if the folders are named after classes.
     *
     * @param classes the classes of the model
     */
    public static FoundImages at(HadoopFiles files, String path, String labelColumn, List<String> classes) {
        List<Group> groups = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        Map<Path, List<String>> single = new LinkedHashMap<>();
        for (Path place : files.matching(path)) {
            if (files.isDirectory(place)) {
                ImageFolder folder = ImageFolder.of(files, place);
                FolderLayout layout = new FolderLayout(folder, Decoding.VIEWER, labelColumn);
                DataProblems problems = new DataProblems();
                groups.add(group(folder, layout.images(""), layout.listedLabels(problems), classes));
                problems.lines().stream()
                        .findFirst()
                        .ifPresent(first -> warnings.add(PlainLine.of("Some labels are left out. " + first)));
                layout.notImages().ifPresent(warnings::add);
            } else if (files.isFile(place)) {
                single.computeIfAbsent(place.getParent(), parent -> new ArrayList<>())
                        .add(place.getName());
            }
        }
        single.forEach((parent, names) -> {
            ImageFolder folder = ImageFolder.of(files, parent);
            Map<Boolean, List<String>> byKind = names.stream()
                    .collect(Collectors.partitioningBy(name -> ImageFolder.isImageName(name) || folder.isImage(name)));
            groups.add(group(folder, byKind.getOrDefault(true, List.of()), Map.of(), classes));
            folder.leftOut("not " + FileFormat.NAMES, byKind.getOrDefault(false, List.of()))
                    .ifPresent(warnings::add);
        });
        return new FoundImages(
                groups.stream().filter(group -> !group.files().isEmpty()).toList(), warnings);
    }

    private static Group group(
            ImageFolder folder, List<String> images, Map<String, String> listed, List<String> classes) {
        Set<String> known = Set.copyOf(classes);
        Map<String, String> labels = new HashMap<>(listed);
        if (labels.isEmpty()) {
            // The level of folders that has the most class names is that of the classes; the folder itself is level 0.
            List<List<String>> parents =
                    images.stream().map(image -> parents(folder, image)).toList();
            Map<Integer, Set<String>> named = new TreeMap<>();
            parents.forEach(names -> IntStream.range(0, names.size())
                    .filter(level -> known.contains(names.get(level)))
                    .forEach(level -> named.computeIfAbsent(level, first -> new HashSet<>())
                            .add(names.get(level))));
            int level = named.entrySet().stream()
                    .max(Comparator.comparingInt(entry -> entry.getValue().size()))
                    .map(Map.Entry::getKey)
                    .orElse(Integer.MAX_VALUE);
            IntStream.range(0, images.size())
                    .filter(i -> level < parents.get(i).size())
                    .forEach(i -> labels.put(images.get(i), parents.get(i).get(level)));
        }
        return new Group(folder, images, labels);
    }

    private static List<String> parents(ImageFolder folder, String image) {
        List<String> names = List.of(ComposedText.of(FilenameUtils.getName(folder.name()) + "/" + image)
                .split("/"));
        return names.subList(0, names.size() - 1);
    }

    /** Returns whether a name looks like that of an image or an archive, and not like that of a table. */
    public static boolean isFileName(String name) {
        return ImageFolder.isImageName(name) || Archives.isIn(name);
    }
}
