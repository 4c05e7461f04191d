package org.quorumsgd.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reports of local directories, and the data in their pages. */
final class Pages {
    private Pages() {}

    static Report report(Path... directories) throws IOException {
        return Report.of(
                Stream.of(directories).<Directory>map(LocalDirectory::new).toList());
    }

    static String html(Path... directories) throws IOException {
        return report(directories).html(new LocalDirectory(directories[0]));
    }

    /** All that a page knows once its reader has asked for everything. */
    static JsonNode data(String html) throws IOException {
        ObjectNode data = json(html, "data");
        JsonNode details = json(html, "details");
        for (JsonNode ranking : data.path("rankings")) {
            for (JsonNode group : ranking.get("groups")) {
                ObjectNode more =
                        (ObjectNode) details.get("groups").get(group.get("name").asText());
                data.withArray("groups").add(((ObjectNode) group).setAll(more));
            }
        }
        details.properties().stream()
                .filter(part -> !data.has(part.getKey()))
                .forEach(part -> data.set(part.getKey(), part.getValue()));
        return data;
    }

    static ObjectNode json(String html, String id) throws IOException {
        String begin = "<script type=\"application/json\" id=\"" + id + "\">";
        int from = html.indexOf(begin) + begin.length();
        return (ObjectNode) new ObjectMapper().readTree(html.substring(from, html.indexOf("</script>", from)));
    }
}
