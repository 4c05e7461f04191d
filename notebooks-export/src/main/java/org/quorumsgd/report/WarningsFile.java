package org.quorumsgd.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The warnings of a run, one per line. A run without warnings has no such file. */
public final class WarningsFile {
    public static final String NAME = "warnings.txt";

    private WarningsFile() {}

    public static List<String> read(Directory run) throws IOException {
        return run.has(NAME)
                ? new String(run.read(NAME), StandardCharsets.UTF_8).lines().toList()
                : List.of();
    }

    /** Returns each warning of several runs once, after the name of the first run that has it. */
    static List<String> merged(Map<String, List<String>> byRun) {
        Map<String, List<String>> names = new LinkedHashMap<>();
        byRun.forEach((run, warnings) -> warnings.forEach(warning ->
                names.computeIfAbsent(warning, first -> new ArrayList<>()).add(run)));
        List<String> lines = new ArrayList<>();
        names.forEach((warning, of) ->
                lines.add(of.get(0) + (of.size() > 1 ? " and " + (of.size() - 1) + " more" : "") + ": " + warning));
        return lines;
    }
}
