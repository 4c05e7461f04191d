package org.quorumsgd.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
        return SharedWarning.of(byRun).stream()
                .map(warning -> {
                    int others = warning.runs().size() - 1;
                    return warning.runs().get(0) + (others > 0 ? " and " + others + " more" : "") + ": "
                            + warning.text();
                })
                .toList();
    }
}
