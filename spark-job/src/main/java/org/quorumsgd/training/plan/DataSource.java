package org.quorumsgd.training.plan;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.score.Table;

/**
 * The data that {@code init} or {@code train} is given on the command line.
 *
 * @param data a path, a table of Spark's catalog or a query
 * @param options of the table's files, each {@code NAME=VALUE}
 */
public record DataSource(String data, Optional<String> label, List<String> options) {
    /** Returns the settings that name the data and the label. */
    public List<Setting> settings() {
        return Stream.concat(
                        withoutLabel().stream(),
                        label.stream().map(column -> Setting.of(Keys.DATA_LABEL_COLUMN, column)))
                .toList();
    }

    List<Setting> withoutLabel() {
        Setting place = Setting.of(isPath() ? Keys.DATA_PATH : Keys.DATA_TABLE, Optional.of(place()));
        return options.isEmpty() ? List.of(place) : List.of(place, Setting.of(Keys.DATA_OPTIONS, options));
    }

    /** Returns the {@link #name} with the characters and the length that a run's name may have. */
    public String runName() {
        String safe = RunIds.safe(name());
        return safe.substring(0, Math.min(64, safe.length()));
    }

    private boolean isQuery() {
        return data.matches("(?is)\\s*(select|with|from|table|values)\\s.*");
    }

    boolean isPath() {
        return !isQuery() && (new Table(data).isPath() || Files.exists(Path.of(data)));
    }

    /** The configuration may be used from another directory. */
    private String place() {
        return !isPath() || data.matches("[A-Za-z][\\w+.-]*:/.*")
                ? data
                : Path.of(data).toAbsolutePath().toString();
    }

    /** Returns the name of the table or the file, without its ending. */
    public String name() {
        if (isQuery()) {
            return "table";
        }
        String last =
                data.replaceAll("/[^/]*[*?].*$|/+$", "").replaceAll(".*/", "").replaceAll("[^\\p{L}\\p{N}_.-]+", "-");
        return last.replaceAll("\\.(gz|bz2|zst)$", "")
                .replaceAll("(?i)\\.(csv|tsv|txt|data|json|jsonl|ndjson|parquet|orc|avro|xlsx)$", "");
    }
}
