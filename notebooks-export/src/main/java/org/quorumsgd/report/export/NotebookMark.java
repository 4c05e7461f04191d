package org.quorumsgd.report.export;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.run.QuorumHash;

/** The hash of a notebook's cells that the notebook itself carries: what was run in it since is the same notebook, what was edited not. */
final class NotebookMark {
    private static final String FIELD = "quorum_sha256";

    /** Of the cells of notebooks that carry none, without the names of their runs and their folder. */
    private static final String BEFORE_MARKS = "a4b15b85510bdff81c08ce1be60aaa796446b1ca75726c5bbd5ca3c2f34afef7";

    private NotebookMark() {}

    /** Marks a notebook whose cells are complete; both of Jupyter's and Zeppelin's programs keep fields that they do not know. */
    static void put(ObjectNode notebook) {
        holder(notebook).put(FIELD, sha256(cells(notebook)));
    }

    /** Whether the cells are those that an export has written. */
    static boolean isOn(JsonNode notebook) {
        List<String> cells = cells(notebook);
        JsonNode mark =
                notebook.path(isJupyter(notebook) ? "metadata" : "config").path(FIELD);
        return mark.isTextual()
                ? mark.textValue().equals(sha256(cells))
                : !cells.isEmpty() && BEFORE_MARKS.equals(sha256(withoutRuns(cells)));
    }

    private static ObjectNode holder(ObjectNode notebook) {
        return notebook.withObject(isJupyter(notebook) ? "/metadata" : "/config");
    }

    private static boolean isJupyter(JsonNode notebook) {
        return notebook.has("cells");
    }

    private static List<String> cells(JsonNode notebook) {
        List<String> cells = new ArrayList<>();
        for (JsonNode cell : notebook.path("cells")) {
            StringBuilder source = new StringBuilder(cell.path("source").asText());
            cell.path("source").forEach(line -> source.append(line.asText()));
            cells.add(source.toString());
        }
        for (JsonNode paragraph : notebook.path("paragraphs")) {
            cells.add(paragraph.path("text").asText().replaceFirst("^%[a-z.]+\n\n", ""));
        }
        return cells;
    }

    private static List<String> withoutRuns(List<String> cells) {
        List<String> same = new ArrayList<>(cells);
        same.set(0, cells.get(0).replaceAll("(?m)^    .*$", "").replaceAll("\n{2,}", "\n"));
        same.replaceAll(cell -> cell.replaceAll("Path\\(\".*\"\\)", "Path()"));
        return same;
    }

    private static String sha256(List<String> cells) {
        return QuorumHash.sha256(String.join("\0", cells).getBytes(StandardCharsets.UTF_8));
    }
}
