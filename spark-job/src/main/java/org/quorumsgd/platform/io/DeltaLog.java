package org.quorumsgd.platform.io;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.Json;

/**
 * The files of a Delta table by its log (<a href="https://github.com/delta-io/delta/blob/master/PROTOCOL.md">protocol</a>):
 * what commits have added and none has removed. Only for tables that need no more than that: reader version 1, and all commits
 * since the first still there.
 */
public final class DeltaLog {
    public static final String NAME = "_delta_log";
    private static final Pattern COMMIT = Pattern.compile("[0-9]{20}\\.json");

    private DeltaLog() {}

    public static List<Path> files(HadoopFiles files, Path table) {
        TreeSet<Path> current = new TreeSet<>();
        long next = 0;
        for (FileStatus entry : files.all(new Path(table, NAME))) {
            String name = entry.getPath().getName();
            if (COMMIT.matcher(name).matches()) {
                if (Long.parseLong(name.substring(0, 20)) != next++) {
                    throw LakeTable.needsSpark(table, "a Delta table whose older commits are in a checkpoint");
                }
                apply(files, table, entry.getPath(), current);
            }
        }
        if (next == 0) {
            throw LakeTable.needsSpark(table, "a Delta table without a log of JSON files");
        }
        if (current.isEmpty()) {
            throw InvalidInputException.of("Invalid data directory: " + table
                    + " (expected images; by its Delta log the" + " table is empty)");
        }
        return List.copyOf(current);
    }

    private static void apply(HadoopFiles files, Path table, Path commit, TreeSet<Path> current) {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(files.fileSystem(commit).open(commit), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode action = Json.PLAIN.readTree(line);
                if (action.path("protocol").path("minReaderVersion").asInt(1) > 1
                        || action.path("add").hasNonNull("deletionVector")) {
                    throw LakeTable.needsSpark(table, "a Delta table with features beyond reader version 1");
                }
                if (action.has("remove")) {
                    current.remove(file(table, action.get("remove")));
                }
                if (action.has("add")) {
                    current.add(file(table, action.get("add")));
                }
            }
        } catch (IOException e) {
            throw DataProblems.unreadable(commit.toString(), e);
        }
    }

    /** Paths in the log are URIs, relative to the table unless they are absolute. */
    private static Path file(Path table, JsonNode action) {
        return new Path(table, new Path(URI.create(action.path("path").asText())));
    }
}
