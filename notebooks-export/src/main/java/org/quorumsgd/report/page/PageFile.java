package org.quorumsgd.report.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/** A file of the page, none of which reads another: scripts and style sheets in the order in which a page names them. */
public enum PageFile {
    /** uPlot is a quarter of Chart.js's size, and is checked in because Maven Central lacks it. */
    CHART_SCRIPT("uPlot.iife.min.js"),
    CHART_STYLE("uPlot.min.css"),
    SCRIPT("quorum.js"),
    CHARTS_SCRIPT("chart.js"),
    STRIP_SCRIPT("strip.js"),
    RUN_SCRIPT("run.js"),
    RUNS_SCRIPT("runs.js"),
    /** The section about the delivered model. */
    MODEL_SCRIPT("model.js"),
    /** The plot of a sweep over its parameters. */
    SWEEP_SCRIPT("sweep.js"),
    /** The comparison of several runs. */
    BATCH_SCRIPT("batch.js"),
    STYLE("quorum.css"),
    BATCH_STYLE("batch.css"),
    MODEL_STYLE("model.css"),
    /** The terms of the chart library; they go where its script goes. */
    CHART_LICENSE("uPlot.LICENSE");

    private final String file;

    PageFile(String file) {
        this.file = file;
    }

    public static Optional<PageFile> named(String file) {
        return Arrays.stream(values()).filter(each -> each.file.equals(file)).findFirst();
    }

    /** Returns it without indentation and comments, which would be several kilobytes of each page. */
    public String text() {
        try (InputStream in = Objects.requireNonNull(PageFile.class.getResourceAsStream(file), file)) {
            return compact(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Leaves the indentation and the comments out of a script or style sheet. */
    public static String compact(String text) {
        return text.replaceAll("(?m)^ +", "").replaceAll("(?ms)^(/\\*[*\\s].*?\\*/|// [^\\n]*)\\n", "");
    }
}
