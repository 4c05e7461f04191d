package org.quorumsgd.data.image;

import com.univocity.parsers.common.TextParsingException;
import com.univocity.parsers.csv.CsvParser;
import com.univocity.parsers.csv.CsvParserSettings;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.io.DataProblems;

/**
 * A CSV file that names image files in one column and gives their labels in another.
 *
 * @param name the file's path in the folder of images
 * @param labels the label of each image that the file names; empty if it has no label column
 * @param isColumnNamed whether the label column has the name that the configuration gives, or a usual one
 * @param problems what keeps the file from being used for training, one line each
 */
record LabelFile(String name, Map<String, String> labels, boolean isColumnNamed, List<String> problems) {
    private static final List<String> USUAL_COLUMNS =
            List.of("label", "labels", "class", "class_name", "category", "target");

    /**
     * Reads a CSV file. Returns nothing if none of its columns names the images.
     *
     * @param images the paths of the images that it may name: in full, by their last parts, or without their extensions
     */
    static Optional<LabelFile> read(ImageFolder folder, String name, List<String> images, String labelColumn) {
        List<String[]> rows = rows(folder.content(name));
        if (rows.isEmpty() || images.isEmpty()) {
            return Optional.empty();
        }
        Names names = new Names(images);
        List<String> header =
                Stream.of(rows.get(0)).map(cell -> Objects.toString(cell, "")).toList();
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
            return Optional.of(new LabelFile(name, Map.of(), false, List.of(problem)));
        }
        boolean hasHeader = names.find(header.get(files)).isEmpty();
        int label = labelColumn(header, files, hasHeader, labelColumn);
        if (label < 0) {
            String problem = "Invalid " + Keys.DATA_LABEL_COLUMN.name() + ": " + labelColumn + " (expected a column of "
                    + folder.path(name) + ": " + String.join(", ", header) + ")";
            return Optional.of(new LabelFile(name, Map.of(), false, List.of(problem)));
        }
        Map<String, String> labels = new HashMap<>();
        DataProblems problems = new DataProblems();
        for (String[] row : rows.subList(hasHeader ? 1 : 0, rows.size())) {
            Optional<String> image = names.find(cell(row, files));
            String value = cell(row, label);
            if (image.isEmpty()) {
                problems.invalid(
                        "file names",
                        "file name in " + folder.path(name),
                        cell(row, files),
                        "the name of exactly one image");
            } else if (!value.isEmpty() && !value.equals(labels.computeIfAbsent(image.get(), first -> value))) {
                problems.invalid(
                        "labels",
                        "labels of " + cell(row, files) + " in " + folder.path(name),
                        labels.get(image.get()) + " and " + value,
                        "one class for each image");
            }
        }
        String heading = header.get(label);
        boolean isNamed =
                heading.equalsIgnoreCase(labelColumn) || USUAL_COLUMNS.contains(heading.toLowerCase(Locale.ROOT));
        return Optional.of(new LabelFile(name, labels, isNamed, problems.lines()));
    }

    /**
     * Returns the columns that are the most likely to name the images. Row numbers can match files such as 7.png too, so names with
     * extensions win, and a column without a heading loses.
     */
    private static List<Integer> fileColumns(List<String[]> rows, List<String> header, Names names, int images) {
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
    static Optional<NamedSplit> split(String name) {
        return NamedSplit.of(name.substring(name.lastIndexOf('/') + 1).replaceAll("(?<=[a-z])(?=[A-Z])", "_"));
    }

    /** Without a column of the given name, the default name also stands for a usual one, or for the only other column. */
    private static int labelColumn(List<String> header, int files, boolean hasHeader, String given) {
        List<Integer> others = IntStream.range(0, header.size())
                .filter(column -> column != files && !header.get(column).isEmpty())
                .boxed()
                .toList();
        boolean isDefault = given.equals(Keys.DATA_LABEL_COLUMN.defaultValue());
        return (isDefault ? USUAL_COLUMNS : List.of(given))
                .stream()
                        .flatMap(name -> others.stream()
                                .filter(column ->
                                        hasHeader && header.get(column).equalsIgnoreCase(name)))
                        .findFirst()
                        .orElse(isDefault && others.size() == 1 ? others.get(0) : -1);
    }

    private static List<String[]> rows(byte[] file) {
        String text = new String(file, StandardCharsets.UTF_8)
                .replaceFirst("^\uFEFF", "")
                .replace("\r\n", "\n");
        String first = text.lines().findFirst().orElse("");
        CsvParserSettings settings = new CsvParserSettings();
        settings.getFormat()
                .setDelimiter(Stream.of(",", ";", "\t")
                        .max(Comparator.comparingInt(separator -> first.split(separator, -1).length))
                        .orElseThrow());
        settings.getFormat().setLineSeparator("\n");
        settings.getFormat().setComment('\0');
        settings.setMaxCharsPerColumn(-1);
        try {
            return new CsvParser(settings).parseAll(new StringReader(text));
        } catch (TextParsingException noTable) {
            return List.of();
        }
    }

    private static String cell(String[] row, int column) {
        return column < row.length ? Objects.toString(row[column], "") : "";
    }

    /** Finds images by the ways in which people write their names. */
    private static final class Names {
        private static final String AMBIGUOUS = "";

        private final Map<String, String> byPath = new HashMap<>();
        private final Map<String, String> byEnding = new HashMap<>();

        Names(List<String> images) {
            for (String image : images) {
                byPath.put(ComposedText.of(image), image);
                for (String ending : endings(image)) {
                    for (String name : List.of(ending, FilenameUtils.removeExtension(ending))) {
                        byEnding.merge(name, image, (one, other) -> one.equals(other) ? one : AMBIGUOUS);
                    }
                }
            }
        }

        /** Returns a path, then the path without its first folder, and so on down to the file's name. */
        private static List<String> endings(String path) {
            List<String> parts = List.of(ComposedText.of(path).split("[/\\\\]"));
            return IntStream.range(0, parts.size())
                    .mapToObj(i -> String.join("/", parts.subList(i, parts.size())))
                    .toList();
        }

        Optional<String> find(String name) {
            return endings(name).stream()
                    .flatMap(ending -> Stream.ofNullable(byPath.getOrDefault(ending, byEnding.get(ending))))
                    .findFirst()
                    .filter(image -> !image.equals(AMBIGUOUS));
        }
    }
}
