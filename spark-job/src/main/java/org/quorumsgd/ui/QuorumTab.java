package org.quorumsgd.ui;

import java.util.List;
import java.util.stream.Collectors;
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

    private QuorumTab(SparkUI ui, Source source, RunReader reader) {
        super(ui, "quorum");
        this.source = source;
        this.reader = reader;
        SparkWeb.attachPage(this, "", "Quorum", root -> frame(reader.batch().isPresent() ? "batch" : "start", root));
        SparkWeb.attachPage(this, "runs", "Quorum runs", root -> frame("runs", root));
        SparkWeb.attachPage(this, "run", "Quorum run", root -> frame("run", root));
        SparkWeb.attachPage(this, "compare", "Quorum runs side by side", root -> frame("compare", root));
    }

    static void install(SparkUI ui, Source source) {
        RunReader reader = new RunReader(
                ui.store().store(), source == Source.LIVE ? Withdrawals.UNKNOWN : Withdrawals.of(ui.conf()));
        // This comes first, so that there is no tab if it fails.
        SparkWeb.attachResource(ui, DATA, new TabData(reader));
        ui.attachTab(new QuorumTab(ui, source, reader));
    }

    @Override
    public String name() {
        return "Quorum";
    }

    /** A frame without content of its own: the script fills it, and writes whatever users have named as text. */
    private String frame(String page, String root) {
        String data = root + DATA + "/";
        List<String> own = switch (page) {
            case "batch" -> List.of("batch.css", "sweep.js", "batch.js");
            case "run" -> List.of("strip.js", "run.js");
            default -> List.of("runs.js");
        };
        String files = own.stream()
                .map(file -> file.endsWith(".css")
                        ? "<link rel=\"stylesheet\" href=\"" + escape(data) + file + "\">"
                        : "<script src=\"" + escape(data) + file + "\"></script>")
                .collect(Collectors.joining());
        return """
                    <link rel="stylesheet" href="%1$suPlot.min.css"><link rel="stylesheet" href="%1$squorum.css"><link rel="stylesheet" href="%1$stab.css">
                    <main id="quorum" data-page="%2$s" data-root="%3$s" data-live="%4$s" data-batch="%6$s"></main>
                    <noscript>The Quorum tab draws with JavaScript.</noscript>
                    <script src="%1$suPlot.iife.min.js"></script><script src="%1$squorum.js"></script><script src="%1$schart.js"></script>%5$s<script src="%1$stab.js"></script>
                    """.formatted(
                        escape(data),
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
