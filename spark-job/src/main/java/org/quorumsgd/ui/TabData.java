package org.quorumsgd.ui;

import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_NO_CONTENT;
import static java.net.HttpURLConnection.HTTP_OK;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.compat.WebResource;
import org.quorumsgd.report.page.PageFile;

/**
 * Data and files of the tab's pages; GET only, for YARN's proxy passes nothing else. Serves its files itself: Spark's own handler
 * for static files looks where Spark was loaded from, not in the job's jar.
 */
final class TabData implements WebResource {
    /** The pause between two requests of a live page, as in quorum.js. */
    static final Duration POLL = Duration.ofSeconds(2);

    private static final int MAX_POINTS = RunListener.RUN_CAPACITY;
    private static final int USUAL_POINTS = 300;

    private static final Set<String> TAB_FILES = Set.of("/tab.js", "/history.js", "/tab.css");

    private final RunReader reader;
    private volatile Instant lastAsked = Instant.EPOCH;

    TabData(RunReader reader) {
        this.reader = reader;
    }

    /** Returns whether a page is open. A browser may let one in the background ask only once a minute, and that one does not count. */
    boolean isWatched() {
        return lastAsked.isAfter(Instant.now().minus(POLL.multipliedBy(3)));
    }

    @Override
    public Answer get(String asked, Map<String, String[]> parameters) throws IOException {
        // The History Server of Spark 4.3 adds a slash to the request that makes it load an application.
        String path = asked.replaceFirst("/$", "");
        if (isFile(path)) {
            return file(path.substring(1));
        }
        lastAsked = Instant.now();
        if (path.equals("/runs.json")) {
            StringWriter json = new StringWriter();
            RunJson.writeRuns(json, reader.runs(), reader.batch().map(BatchRow::batchId));
            return answer(HTTP_OK, "application/json", json.toString());
        }
        Optional<BatchRow> batch = path.equals("/batch.json") ? reader.batch() : Optional.empty();
        if (batch.isPresent()) {
            return answer(HTTP_OK, "application/json", BatchJson.of(batch.get(), reader.runs()));
        }
        if (!path.equals("/run.json") && !path.equals("/rounds.csv")) {
            return answer(HTTP_NOT_FOUND, "text/plain", "Not found");
        }
        Optional<RunRow> run = Optional.ofNullable(parameters.get("id")).flatMap(id -> reader.run(id[0]));
        if (run.isEmpty()) {
            return answer(HTTP_NOT_FOUND, "text/plain", "No such run in this application");
        }
        return path.equals("/run.json") ? json(run.get(), parameters) : csv(run.get());
    }

    private Answer json(RunRow run, Map<String, String[]> parameters) throws IOException {
        long seen = number(parameters.get("seen"), -1, Long.MAX_VALUE);
        if (seen == run.logged() && run.status().equals(RunRow.RUNNING)) {
            return new Answer(HTTP_NO_CONTENT, Map.of(), "");
        }
        long from = number(parameters.get("from"), 0, Long.MAX_VALUE);
        long to = number(parameters.get("to"), Long.MAX_VALUE, Long.MAX_VALUE);
        int points = (int) number(parameters.get("points"), USUAL_POINTS, MAX_POINTS);
        StringWriter json = new StringWriter();
        RunJson.writeRun(json, run, reader, reader.rounds(run.runId(), from, to), Math.max(1, points));
        return answer(HTTP_OK, "application/json", json.toString());
    }

    private Answer csv(RunRow run) throws IOException {
        String file = run.runId().replaceAll("[^A-Za-z0-9._=,-]", "_") + "-rounds.csv";
        StringWriter csv = new StringWriter();
        RunCsv.write(csv, reader.rounds(run.runId(), 0, Long.MAX_VALUE));
        return new Answer(
                HTTP_OK,
                Map.of(
                        "Content-Type",
                        "text/csv;charset=utf-8",
                        "Content-Disposition",
                        "attachment; filename=\"" + file + "\""),
                csv.toString());
    }

    private static boolean isFile(String path) {
        return TAB_FILES.contains(path)
                || (path.startsWith("/") && PageFile.named(path.substring(1)).isPresent());
    }

    private static Answer file(String name) throws IOException {
        Optional<PageFile> page = PageFile.named(name);
        return answer(
                HTTP_OK,
                name.endsWith(".css") ? "text/css" : "text/javascript",
                page.isPresent() ? page.get().text() : own(name));
    }

    private static String own(String name) throws IOException {
        try (InputStream file = Objects.requireNonNull(TabData.class.getResourceAsStream(name), name)) {
            return PageFile.compact(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static Answer answer(int status, String type, String body) {
        return new Answer(status, Map.of("Content-Type", type + ";charset=utf-8"), body);
    }

    private static long number(String @Nullable [] given, long otherwise, long highest) {
        if (given == null || !given[0].matches("\\d{1,18}")) {
            return otherwise;
        }
        return Math.min(highest, Long.parseLong(given[0]));
    }
}
