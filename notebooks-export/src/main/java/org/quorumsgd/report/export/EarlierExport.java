package org.quorumsgd.report.export;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.RetiredKeys;
import org.quorumsgd.config.WholeFile;
import org.quorumsgd.report.Directory;
import org.quorumsgd.run.TableSchema;

/**
 * What stands already where an export goes. Tables of an earlier export are replaced, whatever version wrote it; they are told by
 * their columns. Tables of others are not, nor a notebook whose cells somebody has changed.
 */
final class EarlierExport {
    private static final JsonMapper MAPPER = new JsonMapper();

    private final Directory directory;

    EarlierExport(Directory directory) {
        this.directory = directory;
    }

    /** Adds a problem for each file of the table's name that no export wrote; a Parquet file goes with its CSV. */
    void check(TableSchema table, Problems problems) throws IOException {
        String csv = table.name() + ".csv";
        String parquet = table.name() + ".parquet";
        boolean own = directory.has(csv) && isTable(table, csv);
        for (String file : List.of(csv, parquet)) {
            if (directory.isTaken(file) && !own) {
                problems.invalid("--to", directory + "/" + file, "a new file, or one that an earlier export wrote");
            }
        }
    }

    private boolean isTable(TableSchema table, String csv) throws IOException {
        Set<String> known = new HashSet<>();
        table.columns().forEach(column -> known.add(column.name()));
        Stream.concat(Keys.all().stream(), RetiredKeys.all().stream()).forEach(key -> known.add(key.name()));
        try (InputStream in = directory.open(csv);
                BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            String header = lines.readLine();
            List<String> columns = header == null ? List.of() : Arrays.asList(header.split(","));
            if (table.name().equals(SweepTable.NAME)) {
                return SweepTable.hasHeader(columns);
            }
            return columns.contains(SummaryTable.RUN.name())
                    && columns.stream().allMatch(column -> known.contains(column) || column.startsWith("rule."));
        }
    }

    /** Of the notebooks of these names, those that an export must leave alone. */
    List<String> changed(List<String> notebooks) throws IOException {
        List<String> changed = new ArrayList<>();
        for (String file : notebooks) {
            if (directory.isTaken(file) && !(directory.has(file) && isAsWritten(file))) {
                changed.add(file);
            }
        }
        return changed;
    }

    private boolean isAsWritten(String file) throws IOException {
        try (InputStream in = directory.open(file)) {
            byte[] text = WholeFile.read(in, "notebook", directory + "/" + file);
            return NotebookMark.isOn(MAPPER.readTree(text));
        } catch (JsonProcessingException | InvalidInputException e) { // not as written, whatever it is
            return false;
        }
    }
}
