package org.quorumsgd.data.image;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.text.CsvRows;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.values.MissingValues;

/**
 * A CSV file that names image files in one column and gives their labels, their splits or both in others.
 *
 * @param name the file's path in the folder of images
 * @param images the images that it names
 * @param labels the label of each image that has exactly one; empty if there is no label column
 * @param hasOtherColumns whether it has more than file names and splits
 * @param isColumnNamed whether the label column has the name that the configuration gives, or a usual one
 * @param problems what keeps the labels from being used for training, one line each
 */
record LabelFile(
        String name,
        Set<String> images,
        Map<String, String> labels,
        SplitColumn splits,
        boolean hasOtherColumns,
        boolean isColumnNamed,
        List<String> problems) {
    static final String ONE_CLASS = "one class for each image";

    private static final List<String> USUAL_COLUMNS =
            List.of("label", "labels", "class", "class_name", "category", "target");

    /**
     * Reads a CSV file. Returns nothing if none of its columns names the images.
     *
     * @param images the paths of the images that it may name: in full, by their last parts, or without their extensions
     */
    static Optional<LabelFile> read(ImageFolder folder, String name, List<String> images, String labelColumn) {
        ImageNames names = new ImageNames(images);
        List<List<String>> rows = CsvRows.of(folder.content(name), row -> namesAnImage(row, names));
        if (rows.isEmpty() || images.isEmpty()) {
            return Optional.empty();
        }
        List<String> header = rows.get(0);
        List<Integer> best = fileColumns(rows, header, names, images.size());
        if (best.isEmpty()) {
            return Optional.empty();
        }
        int files = best.get(0);
        if (best.stream()
                .anyMatch(other -> rows.stream()
                        .anyMatch(row -> !names.find(cell(row, other)).equals(names.find(cell(row, files)))))) {
            String problem = "Invalid columns of " + folder.path(name) + ": "
                    + best.stream().map(header::get).collect(Collectors.joining(" and "))
                    + " name different images (expected one column of file names; write them with their extensions)";
            return Optional.of(
                    new LabelFile(name, Set.of(), Map.of(), SplitColumn.NONE, true, false, List.of(problem)));
        }
        boolean hasHeader = names.find(header.get(files)).isEmpty();
        List<List<String>> body = rows.subList(hasHeader ? 1 : 0, rows.size());
        Set<String> listed = body.stream()
                .flatMap(row -> names.find(cell(row, files)).stream())
                .collect(Collectors.toSet());
        SplitColumn splits =
                hasHeader ? SplitColumn.of(folder.path(name), rows, names, files, labelColumn) : SplitColumn.NONE;
        List<Integer> others = IntStream.range(0, header.size())
                .filter(column -> column != files
                        && column != splits.index()
                        && !header.get(column).isEmpty())
                .boxed()
                .toList();
        int label = labelColumn(header, others, hasHeader, labelColumn);
        if (label < 0) {
            String problem = "Invalid " + Keys.DATA_LABEL_COLUMN.name() + ": " + labelColumn + " (expected a column of "
                    + folder.path(name) + ": " + String.join(", ", header) + ")";
            return Optional.of(
                    new LabelFile(name, listed, Map.of(), splits, !others.isEmpty(), false, List.of(problem)));
        }
        DataProblems problems = new DataProblems();
        Map<String, String> labels =
                new Columns(folder.path(name), header.size(), files, label).labels(body, names, problems);
        String heading = header.get(label);
        boolean isNamed =
                heading.equalsIgnoreCase(labelColumn) || USUAL_COLUMNS.contains(heading.toLowerCase(Locale.ROOT));
        return Optional.of(new LabelFile(name, listed, labels, splits, true, isNamed, problems.lines()));
    }

    /** Returns whether the file's name says this split. */
    boolean isOf(NamedSplit wanted) {
        return splitOf(name).equals(Optional.of(wanted));
    }

    /** Returns whether the file is the list of one split, which its name says. */
    boolean isList() {
        return splitOf(name).isPresent() && splits.images().size() < 2;
    }

    /** A number in a later column may be a total, even if an image has that name. */
    private static boolean namesAnImage(List<String> row, ImageNames names) {
        return IntStream.range(0, row.size())
                .anyMatch(i -> names.find(row.get(i)).isPresent()
                        && (i == 0 || !row.get(i).matches("[0-9]+")));
    }

    /** The places of the file names and the labels among the columns of the file at a path. */
    private record Columns(String path, int count, int files, int label) {
        Map<String, String> labels(List<List<String>> rows, ImageNames names, DataProblems problems) {
            List<String> missing = MissingValues.ofLabels(
                    rows.stream().map(row -> cell(row, label)).collect(Collectors.toSet()));
            Map<String, String> labels = new HashMap<>();
            Set<String> disputed = new HashSet<>();
            for (List<String> row : rows) {
                String file = cell(row, files);
                Optional<String> image = names.find(file);
                String value = cell(row, label);
                boolean hasLabel = !value.isEmpty() && !missing.contains(value);
                if (row.stream().skip(count).anyMatch(surplus -> !surplus.isEmpty())) {
                    problems.invalid(
                            "rows", "row of " + path, String.join(", ", row), count + " values, one for each column");
                } else if (image.isEmpty()) {
                    problems.invalid(
                            "file names",
                            "file name in " + path,
                            file.isEmpty() ? "none in the row " + String.join(", ", row) : file,
                            "the name of exactly one image");
                } else if (hasLabel && !value.equals(labels.computeIfAbsent(image.get(), first -> value))) {
                    disputed.add(image.get());
                    problems.invalid(
                            "labels",
                            "labels of " + file + " in " + path,
                            labels.get(image.get()) + " and " + value,
                            ONE_CLASS);
                }
            }
            labels.keySet().removeAll(disputed);
            return labels;
        }
    }

    /**
     * Returns the columns that are the most likely to name the images. Row numbers can match files such as 7.png too, so names with
     * extensions win, and a column without a heading loses.
     */
    private static List<Integer> fileColumns(
            List<List<String>> rows, List<String> header, ImageNames names, int images) {
        TreeMap<Long, List<Integer>> byRank = new TreeMap<>();
        for (int i = 0; i < header.size(); i++) {
            int column = i;
            long found = rows.stream()
                    .flatMap(row -> names.find(cell(row, column)).stream())
                    .distinct()
                    .count();
            boolean hasExtensions = rows.stream().anyMatch(row -> ImageFolder.isImageName(cell(row, column)));
            if (2 * found >= Math.max(1, Math.min(rows.size() - 1, images))) {
                long rank = 2 * (found + (hasExtensions ? rows.size() : 0))
                        + (header.get(column).isEmpty() ? 0 : 1);
                byRank.computeIfAbsent(rank, first -> new ArrayList<>()).add(column);
            }
        }
        return byRank.isEmpty() ? List.of() : byRank.lastEntry().getValue();
    }

    /** Returns the split that the file's name says, as train.csv and trainLabels.csv do. */
    static Optional<NamedSplit> splitOf(String name) {
        return NamedSplit.of(name.substring(name.lastIndexOf('/') + 1).replaceAll("(?<=[a-z])(?=[A-Z])", "_"));
    }

    /** Without a column of the given name, the default name also stands for a usual one, or for the only other column. */
    private static int labelColumn(List<String> header, List<Integer> others, boolean hasHeader, String given) {
        boolean isDefault = given.equals(Keys.DATA_LABEL_COLUMN.defaultValue());
        return (isDefault ? USUAL_COLUMNS : List.of(given))
                .stream()
                        .flatMap(name -> others.stream()
                                .filter(column ->
                                        hasHeader && header.get(column).equalsIgnoreCase(name)))
                        .findFirst()
                        .orElse(isDefault && others.size() == 1 ? others.get(0) : -1);
    }

    static String cell(List<String> row, int column) {
        return column < row.size() ? row.get(column) : "";
    }
}
