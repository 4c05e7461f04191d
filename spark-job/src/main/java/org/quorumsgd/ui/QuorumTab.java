package org.quorumsgd.ui;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.ui.SparkUI;
import org.apache.spark.ui.SparkUITab;
import org.quorumsgd.platform.compat.SparkWeb;

/** The tab: the page of a batch, a list of runs, a page a run, and a page of several runs side by side. */
final class QuorumTab extends SparkUITab {
    private static final String DATA = "/quorum-data";

    /** Whether what is shown may still change. */
    enum Source {
        LIVE,
        EVENT_LOG
    }

    private final Source source;
    private final RunReader reader;
    private final TabData data;

    private QuorumTab(SparkUI ui, Source source, RunReader reader, TabData data) {
        super(ui, "quorum");
        this.source = source;
        this.reader = reader;
        this.data = data;
        SparkWeb.attachPage(this, "", "Quorum", root -> frame(reader.batch().isPresent() ? "batch" : "start", root));
        SparkWeb.attachPage(this, "runs", "Quorum runs", root -> frame("runs", root));
        SparkWeb.attachPage(this, "run", "Quorum run", root -> frame("run", root));
        SparkWeb.attachPage(this, "compare", "Quorum runs side by side", root -> frame("compare", root));
    }

    static void install(SparkUI ui, Source source) {
        RunReader reader = new RunReader(
                ui.store().store(), source == Source.LIVE ? Withdrawals.UNKNOWN : Withdrawals.of(ui.conf()));
        TabData data = new TabData(reader);
        // This comes first, so that there is no tab if it fails.
        SparkWeb.attachResource(ui, DATA, data);
        ui.attachTab(new QuorumTab(ui, source, reader, data));
    }

    boolean isWatched() {
        return data.isWatched();
    }

    @Override
    public String name() {
        return "Quorum";
    }

    /** A frame without content of its own: the script fills it, and writes whatever users have named as text. */
    private String frame(String page, String root) {
        String base = root + DATA + "/";
        List<String> own = switch (page) {
            case "batch" -> List.of("batch.css", "sweep.js", "batch.js");
            case "run" -> List.of("strip.js", "run.js");
            default -> List.of("runs.js");
        };
        String files = Stream.concat(own.stream(), Stream.of("history.js").filter(any -> source == Source.EVENT_LOG))
                .map(file -> file.endsWith(".css")
                        ? "<link rel=\"stylesheet\" href=\"" + escape(base) + file + "\">"
                        : "<script src=\"" + escape(base) + file + "\"></script>")
                .collect(Collectors.joining());
        return """
                    <link rel="stylesheet" href="%1$suPlot.min.css"><link rel="stylesheet" href="%1$squorum.css"><link rel="stylesheet" href="%1$stab.css">
                    <main id="quorum" data-page="%2$s" data-root="%3$s" data-live="%4$s" data-batch="%6$s"></main>
                    <noscript>The Quorum tab draws with JavaScript.</noscript>
                    <script src="%1$suPlot.iife.min.js"></script><script src="%1$squorum.js"></script><script src="%1$schart.js"></script>%5$s<script src="%1$stab.js"></script>
                    """.formatted(
                        escape(base),
                        page,
                        escape(root),
                        source == Source.LIVE,
                        files,
                        reader.batch().isPresent());
    }

    private static String escape(String attribute) {
        return attribute.replace("&", "&amp;").replace("\"", "&quot;").replace("<", "&lt;");
    }
}
