package org.quorumsgd.reading;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorumsgd.config.InvalidInputException;

/** Chooses the reader for a path by its format. */
public final class TableFormats {
    /** Spark writes this format by default, often into a directory whose name has no extension. */
    public static final String DEFAULT = "parquet";

    static final String CSV = "csv";
    static final String XLSX = "xlsx";

    private TableFormats() {}

    /** Returns the format that the extension of a path stands for. */
    public static Optional<String> byName(String path) {
        String name = path.toLowerCase(Locale.ROOT).replaceAll("/+$", "").replaceAll("\\.(gz|bz2|zst|snappy|lz4)$", "");
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "csv", "tsv", "txt", "text" -> Optional.of(CSV);
            case "json", "jsonl", "ndjson" -> Optional.of("json");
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
        String found = format.equals(DEFAULT) ? ofFolder(files.names()) : format;
        if (!found.equals(format)) {
            files = files.only(
                    files.names().stream().filter(name -> isOf(name, found)).toList());
        }
        SourceFiles chosen = files;
        return switch (found) {
            case CSV -> CsvTable.open(request, files);
            case XLSX -> WorkbookTable.open(request, files);
            case "json" -> JsonTable.open(request, files);
            case DEFAULT -> ParquetTable.open(request, files);
            default ->
                RawTable.of(
                        session -> chosen.load(session.read().format(found).options(options)),
                        RawTable.Typing.TYPED,
                        List.of());
        };
    }

    /** A folder has the format of most of its files. */
    private static String ofFolder(List<String> names) {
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
        return byName(file).equals(Optional.of(format)) && !file.matches("(?i).*/(readme|license|notes|~\\$)[^/]*");
    }
}
