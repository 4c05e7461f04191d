package org.quorumsgd.data.image;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;

/** Finds out how a folder of images says their splits and their classes: by the names of folders, or by CSV files. */
final class FolderLayout {

    private final ImageFolder root;
    private final ImageFolder.Listing listing;
    private final Map<NamedSplit, String> splitFolders = new EnumMap<>(NamedSplit.class);
    private final List<LabelFile> labelFiles = new ArrayList<>();
    private final Set<String> used = new HashSet<>();
    private final boolean byLabelFiles;

    /** Lists a folder and reads its CSV files. */
    FolderLayout(ImageFolder root, Decoding decoding, String labelColumn) {
        this.root = root;
        this.listing = root.list(decoding);
        List<String> folders = folders("");
        folders.forEach(folder -> NamedSplit.of(folder).ifPresent(split -> splitFolders.put(split, folder)));
        if (splitsAreClasses(folders)) {
            splitFolders.clear();
        }
        for (String table : listing.tables()) {
            if (!table.toLowerCase(Locale.ROOT).contains("submission")) { // its labels are placeholders
                LabelFile.read(root, table, images(scope(table)), labelColumn).ifPresent(labelFiles::add);
            }
        }
        this.byLabelFiles =
                !labelFiles.isEmpty() && (folders(folder(NamedSplit.TRAIN)).size() < 2 || foldersAreNotClasses());
    }

    /** Returns whether folders with the names of splits are classes like the others: train beside bus, or valid beside invalid. */
    private boolean splitsAreClasses(List<String> folders) {
        boolean mayBeListed = splitFolders.containsKey(NamedSplit.TRAIN)
                && splitFolders.size() > 1
                && !listing.tables().isEmpty();
        return !mayBeListed
                && folders.size() > splitFolders.size()
                && splitFolders.values().stream()
                        .allMatch(folder -> folders(folder).isEmpty());
    }

    /** Returns the folder whose images a CSV file may name. */
    private String scope(String table) {
        String beside = table.substring(0, Math.max(0, table.lastIndexOf('/')));
        return !beside.isEmpty() && !images(beside).isEmpty()
                ? beside
                : LabelFile.split(table).map(splitFolders::get).orElse("");
    }

    /** Returns whether a label column groups the images otherwise than their folders do, as with part-1 and part-2 or a folder per patient. */
    private boolean foldersAreNotClasses() {
        Set<List<String>> pairs = labelFiles.stream()
                .filter(LabelFile::isColumnNamed)
                .flatMap(file -> file.labels().entrySet().stream())
                .map(row -> List.of(classFolder(row.getKey()), row.getValue()))
                .collect(Collectors.toSet());
        return Stream.of(0, 1)
                .anyMatch(side ->
                        pairs.stream().map(pair -> pair.get(side)).distinct().count() < pairs.size());
    }

    private String classFolder(String image) {
        String split = subfolder("", image).filter(splitFolders::containsValue).orElse("");
        return subfolder(split, image).orElse("");
    }

    private String folder(NamedSplit split) {
        return splitFolders.getOrDefault(split, "");
    }

    /** Returns the images below a folder; all of them if its name is empty. */
    List<String> images(String folder) {
        return listing.images().stream()
                .filter(image -> folder.isEmpty() || image.startsWith(folder + "/"))
                .toList();
    }

    private List<String> folders(String parent) {
        return images(parent).stream()
                .flatMap(image -> subfolder(parent, image).stream())
                .distinct()
                .toList();
    }

    private static Optional<String> subfolder(String parent, String image) {
        String below = relative(parent, image);
        return below.contains("/") ? Optional.of(below.substring(0, below.indexOf('/'))) : Optional.empty();
    }

    private static String relative(String folder, String image) {
        return folder.isEmpty() ? image : image.substring(folder.length() + 1);
    }

    /** Returns the label that the CSV files give an image, if they are what labels the images. */
    Optional<String> listedLabel(String image) {
        return labelFiles.stream()
                .filter(file -> byLabelFiles)
                .flatMap(file -> Stream.ofNullable(file.labels().get(image)))
                .findFirst();
    }

    /** Returns the images of all splits together. */
    LabelledImages all() {
        return required(labelled("", file -> true));
    }

    /** @param hasTest whether the test images come from elsewhere */
    LabelledImages training(boolean hasTest) {
        if (!hasTest && !splitFolders.isEmpty() && !splitFolders.containsKey(NamedSplit.TRAIN)) {
            throw InvalidInputException.of(
                    "Invalid data directory: " + root.name() + " (expected a folder train beside "
                            + splitFolders.values().iterator().next() + ", or " + Keys.DATA_TEST_PATH.name() + ")");
        }
        boolean isNamed = labelFiles.stream().anyMatch(file -> isOf(file, NamedSplit.TRAIN));
        return required(labelled(folder(NamedSplit.TRAIN), file -> !isNamed || isOf(file, NamedSplit.TRAIN)));
    }

    /** Returns the labelled images of the test split, or else those of the validation split. */
    Optional<LabelledImages> test() {
        boolean isNamed = byLabelFiles && labelFiles.stream().anyMatch(file -> isOf(file, NamedSplit.TRAIN));
        for (NamedSplit split : List.of(NamedSplit.TEST, NamedSplit.VALIDATION)) {
            boolean hasFolder = splitFolders.containsKey(split);
            if (hasFolder || isNamed) {
                LabelledImages images =
                        labelled(folder(split), file -> !file.labels().isEmpty() && (hasFolder || isOf(file, split)));
                if (!images.paths().isEmpty()) {
                    return Optional.of(hasFolder ? images : images.named(root.name() + "#test"));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isOf(LabelFile file, NamedSplit split) {
        return LabelFile.split(file.name()).equals(Optional.of(split));
    }

    private LabelledImages labelled(String folder, Predicate<LabelFile> wanted) {
        List<LabelFile> files = labelFiles.stream()
                .filter(file -> byLabelFiles && wanted.test(file))
                .toList();
        List<String> images = images(folder);
        List<LabelFile> giving = files.stream()
                .filter(file -> images.stream().anyMatch(file.labels()::containsKey))
                .toList();
        Problems problems = new Problems();
        (giving.isEmpty() ? files.stream().filter(file -> file.labels().isEmpty()) : giving.stream())
                .forEach(file -> file.problems().forEach(problems::add));
        problems.throwIfAny();
        Map<String, String> labels = new LinkedHashMap<>();
        for (String image : images) {
            Optional<String> label = byLabelFiles
                    ? giving.stream()
                            .flatMap(file -> Stream.ofNullable(file.labels().get(image)))
                            .findFirst()
                    : subfolder(folder, image);
            if (label.isPresent()) {
                labels.put(relative(folder, image), label.get());
                used.add(image);
            }
        }
        return LabelledImages.of(root.below(folder), labels, byLabelFiles);
    }

    private static LabelledImages required(LabelledImages images) {
        if (images.paths().isEmpty()) {
            throw InvalidInputException.of(
                    "Invalid data directory: " + images.name() + " (expected a folder for each class with "
                            + FileFormat.NAMES + " files, or a CSV file of their names and labels)");
        }
        return images;
    }

    /** Returns warnings that name the files which none of the splits returned so far has used. */
    List<String> unused() {
        List<String> unlabelled =
                listing.images().stream().filter(image -> !used.contains(image)).toList();
        List<String> overruled = labelFiles.stream()
                .filter(file -> !byLabelFiles)
                .map(LabelFile::name)
                .toList();
        return Stream.of(
                        root.leftOut("without a class or outside the training and test splits", unlabelled),
                        root.leftOut("because the folders give the classes", overruled),
                        notImages())
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns a warning that names the files which are neither images nor their labels. */
    Optional<String> notImages() {
        Set<String> labelling = labelFiles.stream().map(LabelFile::name).collect(Collectors.toSet());
        return root.leftOut(
                "not " + FileFormat.NAMES,
                Stream.concat(listing.tables().stream(), listing.others().stream())
                        .filter(file -> !labelling.contains(file))
                        .toList());
    }
}
