package org.quorumsgd.data.reading;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorumsgd.config.InvalidInputException;

/** Chooses the reader for a path by its format. */
public final class TableFormats {
    /** Spark writes this format by default, often into a directory whose name has no extension. */
    public static final String DEFAULT = "parquet";

    static final String CSV = "csv";
    static final String XLSX = "xlsx";

    /** The documentation of a folder, and the lock files of Excel. */
    private static final Pattern NOT_DATA = Pattern.compile("(?i)(readme|licen[cs]e|notes)(\\.(te?xt|md))?|~\\$.*");

    private static final int MOST_NAMED_FILES = 20;

    private TableFormats() {}

    /** Returns the format that the extension of a path stands for. */
    public static Optional<String> byName(String path) {
        String name = path.toLowerCase(Locale.ROOT).replaceAll("/+$", "").replaceAll("\\.(gz|bz2|zst|snappy|lz4)$", "");
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "csv", "tsv", "txt", "text" -> Optional.of(CSV);
            case "json", "jsonl", "ndjson", "geojson" -> Optional.of("json");
            case "parquet" -> Optional.of("parquet");
            case "orc" -> Optional.of("orc");
            case "avro" -> Optional.of("avro");
            case "xlsx", "xlsm" -> Optional.of(XLSX);
            default -> Optional.empty();
        };
    }

    static RawTable open(ReadRequest request, String format) {
        Map<String, String> options = request.options().forSpark();
        String path = request.path();
        if (!List.of(DEFAULT, CSV, XLSX, "json").contains(format) || (request.basic() && format.equals(DEFAULT))) {
            return RawTable.of(
                    session -> session.read().format(format).options(options).load(path),
                    RawTable.Typing.TYPED,
                    List.of());
        }
        if (path.matches("(?i).*\\.(xls|xlsb|ods)") && format.equals(DEFAULT)) {
            throw InvalidInputException.of(
                    "Invalid table: " + path + " (expected a workbook in the xlsx format, or a CSV file)");
        }
        Optional<RawTable> lake = format.equals(DEFAULT) ? LakeDirectory.open(request) : Optional.empty();
        if (lake.isPresent()) {
            return lake.get();
        }
        SourceFiles files = SourceFiles.of(request);
        Set<String> tables = withoutMaps(files.names());
        String found = format.equals(DEFAULT) ? ofFolder(tables) : format;
        if (found.equals(format)) {
            return open(request, files, format);
        }
        RawTable table = open(
                request,
                files.only(tables.stream().filter(name -> isOf(name, found)).toList()),
                found);
        List<String> others = files.names().stream()
                .filter(name -> !(isOf(name, found) && tables.contains(name)) && isData(name))
                .map(TableFormats::fileName)
                .toList();
        if (others.isEmpty()) {
            return table;
        }
        int named = Math.min(MOST_NAMED_FILES, others.size());
        return table.withNote("Only the " + found + " files of " + path + " are read, which leaves out "
                + String.join(", ", others.subList(0, named))
                + (named < others.size() ? " and " + (others.size() - named) + " more" : ""));
    }

    private static RawTable open(ReadRequest request, SourceFiles files, String format) {
        return switch (format) {
            case CSV -> CsvTable.open(request, files);
            case XLSX -> WorkbookTable.open(request, files);
            case "json" -> JsonTable.open(request, files);
            case DEFAULT -> ParquetTable.open(request, files);
            default ->
                RawTable.of(
                        session -> files.load(session.read()
                                .format(format)
                                .options(request.options().forSpark())),
                        RawTable.Typing.TYPED,
                        List.of());
        };
    }

    /** GeoJSON beside other tables is a map that goes with them. */
    private static Set<String> withoutMaps(List<String> names) {
        List<String> others = names.stream()
                .filter(name -> !name.matches("(?i).*\\.geojson(\\.\\w+)?"))
                .toList();
        return new LinkedHashSet<>(
                others.stream().anyMatch(name -> byName(name).isPresent() && isData(name)) ? others : names);
    }

    /** A folder has the format of most of its files. */
    private static String ofFolder(Set<String> names) {
        if (names.stream().anyMatch(name -> isOf(name, DEFAULT))) {
            return DEFAULT;
        }
        Map<String, Long> counts = names.stream()
                .flatMap(name -> byName(name).filter(format -> isOf(name, format)).stream())
                .collect(Collectors.groupingBy(format -> format, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(DEFAULT);
    }

    private static boolean isOf(String file, String format) {
        return byName(file).equals(Optional.of(format)) && isData(file);
    }

    private static boolean isData(String file) {
        return !NOT_DATA.matcher(fileName(file)).matches();
    }

    private static String fileName(String file) {
        return file.substring(file.lastIndexOf('/') + 1);
    }

    /** Opens files of a format, or without one a table or a query of Spark's catalog, and surveys the wanted columns and fields. */
    static SurveyedTable survey(
            String key,
            ReadRequest request,
            Optional<String> format,
            Predicate<String> wanted,
            Predicate<String> fields) {
        String place = request.path();
        boolean isQuery = place.strip().matches("(?s).*\\s.*");
        try {
            RawTable raw = format.isPresent()
                    ? open(request, format.get())
                    : RawTable.of(
                            session -> isQuery ? session.sql(place) : session.table(place),
                            RawTable.Typing.TYPED,
                            List.of());
            return new SurveyedTable(raw, request, wanted, fields);
        } catch (Exception e) { // Spark throws checked exceptions that its methods do not declare
            String expected = format.map(name -> "a table that Spark reads as " + name)
                    .orElse(isQuery ? "a valid Spark SQL query" : "a table of Spark's catalog");
            throw TaskErrors.unreadable(key, place, expected, e);
        }
    }
}
