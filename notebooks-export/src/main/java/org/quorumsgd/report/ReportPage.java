package org.quorumsgd.report;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.report.page.PageFile;

/** The HTML around a report's data: scripts and styles inside, and a policy that lets nothing be loaded from anywhere. */
final class ReportPage {
    private static final String FRAME = """
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">
            <title>%1$s - Quorum</title>
            <style>
            %2$s
            %3$s
            %4$s
            </style>
            </head>
            <body>
            <main id="quorum"></main>
            <noscript>This report draws with JavaScript.</noscript>
            <script type="application/json" id="data">%5$s</script>
            <script>
            /*
            %6$s
            */
            %7$s
            </script>
            <script>
            %8$s
            </script>
            <script>
            %9$s
            Report.%10$s();
            </script>
            <script type="application/json" id="details">%11$s</script>
            </body>
            </html>
            """;

    private ReportPage() {}

    /**
     * Puts a page together.
     *
     * @param page a function of report.js
     * @param data what it shows at once
     * @param details what a browser reads when the page stands already
     */
    static String html(String title, String page, Object data, Object details) {
        return FRAME.formatted(
                Html.escaped(title),
                PageFile.CHART_STYLE.text(),
                PageFile.STYLE.text() + PageFile.MODEL_STYLE.text() + PageFile.BATCH_STYLE.text(),
                Html.resource(ReportPage.class, "report.css"),
                PageJson.text(data),
                PageFile.CHART_LICENSE.text(),
                PageFile.CHART_SCRIPT.text(),
                Stream.of(
                                PageFile.SCRIPT,
                                PageFile.CHARTS_SCRIPT,
                                PageFile.STRIP_SCRIPT,
                                PageFile.RUN_SCRIPT,
                                PageFile.RUNS_SCRIPT,
                                PageFile.MODEL_SCRIPT)
                        .map(PageFile::text)
                        .collect(Collectors.joining()),
                PageFile.SWEEP_SCRIPT.text()
                        + PageFile.BATCH_SCRIPT.text()
                        + Html.resource(ReportPage.class, "report.js"),
                page,
                PageJson.text(details));
    }
}
