package org.quorumsgd.data.image;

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
import org.quorumsgd.platform.io.DataProblems;

/** Finds out how a folder of images says their splits and their classes: by the names of folders, or by CSV files. */
final class FolderLayout {

    private final ImageFolder root;
    private final ImageFolder.Listing listing;
    private final Map<NamedSplit, String> splitFolders = new EnumMap<>(NamedSplit.class);
    private final LabelFiles labelFiles;
    private final LabelFiles labelling;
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
        this.labelFiles = new LabelFiles(
                root,
                listing.tables().stream()
                        .filter(table ->
                                !table.toLowerCase(Locale.ROOT).contains("submission")) // its labels are placeholders
                        .flatMap(table -> LabelFile.read(root, table, images(scope(table)), labelColumn).stream())
                        .toList());
        this.labelling = labelFiles.only(file -> !labelFiles.overrule(file));
        this.byLabelFiles = !labelFiles.all().isEmpty()
                && (folders(folder(NamedSplit.TRAIN)).size() < 2 || foldersAreNotClasses());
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
                : LabelFile.splitOf(table).map(splitFolders::get).orElse("");
    }

    /** Returns whether a label column groups the images otherwise than their folders do, as with part-1 and part-2 or a folder per patient. */
    private boolean foldersAreNotClasses() {
        Set<List<String>> pairs = labelFiles.all().stream()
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

    /** Returns the labels that the CSV files give, if they are what labels the images, and adds what is wrong with them to the problems. */
    Map<String, String> listedLabels(DataProblems problems) {
        return labelling.only(file -> byLabelFiles && !file.labels().isEmpty()).labels(listing.images(), problems);
    }

    /** Returns what a column of the CSV files says about the images, by their full paths. */
    Map<String, String> column(String name) {
        List<LabelFile> having = labelFiles.names().stream()
                .flatMap(table -> LabelFile.read(root, table, images(scope(table)), name).stream())
                .filter(file -> !file.labels().isEmpty())
                .toList();
        DataProblems problems = new DataProblems();
        Map<String, String> values = new LabelFiles(root, having).labels(listing.images(), problems);
        problems.throwIfAny();
        return values.keySet().stream().collect(Collectors.toMap(root::path, values::get));
    }

    /** Returns the images of all splits together. */
    LabelledImages all() {
        return required(use("", labels("", file -> true)));
    }

    /** The training images, and the test images if the folder says which they are. */
    record Splits(LabelledImages training, Optional<LabelledImages> test) {}

    /** Returns the training images where the test images come from elsewhere. */
    LabelledImages training() {
        Map<String, String> training = trainingLabels();
        takeAssigned(NamedSplit.TEST, training);
        return required(use(folder(NamedSplit.TRAIN), training));
    }

    /** Splits the images by the names of folders and CSV files, or else by a column. Validation images stand in for missing test images. */
    Splits splits() {
        if (!splitFolders.isEmpty() && !splitFolders.containsKey(NamedSplit.TRAIN)) {
            throw InvalidInputException.of(
                    "Invalid data directory: " + root.name() + " (expected a folder train beside "
                            + splitFolders.values().iterator().next() + ", or " + Keys.DATA_TEST_PATH.name() + ")");
        }
        Map<String, String> training = trainingLabels();
        Optional<LabelledImages> test = named(NamedSplit.TEST, training.keySet())
                .or(() -> named(NamedSplit.VALIDATION, training.keySet()))
                .or(() -> useForTest("", takeAssigned(NamedSplit.TEST, training)))
                .or(() -> useForTest("", takeAssigned(NamedSplit.VALIDATION, training)));
        return new Splits(required(use(folder(NamedSplit.TRAIN), training)), test);
    }

    private boolean hasTrainingFile() {
        return byLabelFiles && labelling.all().stream().anyMatch(file -> file.isOf(NamedSplit.TRAIN));
    }

    /** Returns whether neither a folder nor the file of their labels sets the training images apart. */
    private boolean isOnePool() {
        return splitFolders.isEmpty() && !hasTrainingFile();
    }

    private Map<String, String> trainingLabels() {
        return labels(folder(NamedSplit.TRAIN), file -> !hasTrainingFile() || file.isOf(NamedSplit.TRAIN));
    }

    /** Returns the labelled images of the folder or the CSV file that has the name of a split. */
    private Optional<LabelledImages> named(NamedSplit split, Set<String> training) {
        boolean hasFolder = splitFolders.containsKey(split);
        if (!hasFolder && !hasTrainingFile()) {
            return Optional.empty();
        }
        Map<String, String> labels =
                labels(folder(split), file -> !file.labels().isEmpty() && (hasFolder || file.isOf(split)));
        checkApart(training, labels.keySet());
        return useForTest(folder(split), labels);
    }

    /** Removes and returns the training images that a column or a list assigns to another split, unless that would leave none. */
    private Map<String, String> takeAssigned(NamedSplit split, Map<String, String> training) {
        Map<String, String> taken = new LinkedHashMap<>(training);
        taken.keySet().retainAll(labelFiles.assignedTo(split, isOnePool()));
        if (taken.size() == training.size()) {
            return Map.of();
        }
        checkApart(labelFiles.assignedTo(NamedSplit.TRAIN, isOnePool()), taken.keySet());
        training.keySet().removeAll(taken.keySet());
        return taken;
    }

    private void checkApart(Set<String> training, Set<String> test) {
        DataProblems problems = new DataProblems();
        test.stream()
                .filter(training::contains)
                .forEach(image -> problems.invalid(
                        "splits", "splits of " + root.path(image), "training and test", "one split for each image"));
        problems.throwIfAny();
    }

    /** Returns the labels of the images below a folder, in the order of their paths. */
    private Map<String, String> labels(String folder, Predicate<LabelFile> wanted) {
        List<String> images = images(folder);
        if (!byLabelFiles) {
            Map<String, String> labels = new LinkedHashMap<>();
            images.forEach(image -> subfolder(folder, image).ifPresent(label -> labels.put(image, label)));
            return labels;
        }
        LabelFiles files = labelling.only(wanted);
        LabelFiles giving = files.only(file -> images.stream().anyMatch(file.labels()::containsKey));
        DataProblems problems = new DataProblems();
        Map<String, String> labels = (giving.all().isEmpty()
                        ? files.only(file -> file.labels().isEmpty())
                        : giving)
                .labels(images, problems);
        problems.throwIfAny();
        return labels;
    }

    private LabelledImages use(String folder, Map<String, String> labels) {
        used.addAll(labels.keySet());
        Map<String, String> below = new LinkedHashMap<>();
        labels.forEach((image, label) -> below.put(relative(folder, image), label));
        return LabelledImages.of(root.below(folder), below, byLabelFiles);
    }

    private Optional<LabelledImages> useForTest(String folder, Map<String, String> labels) {
        return Optional.of(use(folder, labels))
                .filter(images -> !images.paths().isEmpty())
                .map(images -> folder.isEmpty() ? images.named(root.name() + "#test") : images);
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
        String why = byLabelFiles ? "another file has a label column" : "the folders give the classes";
        Stream<String> files = Stream.of(
                        root.leftOut("without a class or outside the training and test splits", unlabelled),
                        root.leftOut(
                                "as labels, because " + why,
                                labelFiles.only(this::isPassedOver).names()),
                        notImages())
                .flatMap(Optional::stream);
        boolean foldersGiveSplits = splitFolders.size() > 1;
        Stream<String> rows = labelFiles.all().stream().flatMap(file -> file.splits().warnings().stream());
        return (foldersGiveSplits ? files : Stream.concat(files, rows)).toList();
    }

    /** Returns whether a file may have been meant to give labels, and gives none. */
    private boolean isPassedOver(LabelFile file) {
        boolean givesSplits = !file.splits().images().isEmpty() || (isOnePool() && file.isList());
        boolean isUsed = byLabelFiles
                ? !file.labels().isEmpty() && !labelFiles.overrule(file)
                : file.isColumnNamed() && givesSplits;
        return file.hasOtherColumns() && !isUsed;
    }

    /** Returns a warning that names the files which are neither images nor their labels. */
    Optional<String> notImages() {
        Set<String> read = Set.copyOf(labelFiles.names());
        return root.leftOut(
                "not " + FileFormat.NAMES,
                Stream.concat(listing.tables().stream(), listing.others().stream())
                        .filter(file -> !read.contains(file))
                        .toList());
    }
}
