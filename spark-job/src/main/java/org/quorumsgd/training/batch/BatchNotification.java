package org.quorumsgd.training.batch;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.report.Comparison;
import org.quorumsgd.report.Ranking;
import org.quorumsgd.report.Sample;
import org.quorumsgd.report.SeedGroup;
import org.quorumsgd.run.Json;
import org.quorumsgd.store.SmallText;
import org.quorumsgd.training.session.RecordedCommand;
import org.quorumsgd.training.session.SparkContexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells somebody that a batch has ended: a JSON object, posted to an http(s) URL or given to a shell command as its input. A
 * message that does not arrive is a warning; the batch has ended all the same.
 *
 * @param target URL or command
 * @param patience how long it may take
 */
public record BatchNotification(String target, Duration patience) {
    private static final Logger LOG = LoggerFactory.getLogger(BatchNotification.class);

    /** The configurations of each data set that a message lists. */
    private static final int MOST_RANKED = 10;

    public BatchNotification(String target) {
        this(target, Duration.ofSeconds(30));
    }

    /**
     * How a batch ended.
     *
     * @param counts number of runs by status
     * @param comparison of its runs, if it has one
     * @param changes lines about tonight against the nights before; none for a batch without a date
     * @param problems why the batch or some of its runs failed
     * @param warnings those of all runs
     */
    public record End(
            ExitCode exitCode,
            Map<String, Integer> counts,
            Optional<Comparison> comparison,
            List<String> changes,
            List<String> problems,
            List<String> warnings) {}

    /**
     * Whom to tell: the address of a web hook is its password, and a command may hold one. So it can be said where neither other
     * users of the machine nor Spark's event log see it.
     *
     * @param given on the command line, where anybody can read it
     * @param file that holds it, on any Hadoop file system
     * @param environment the variable's value, for where neither is given
     */
    public static Optional<String> target(
            @Nullable String given, @Nullable String file, @Nullable String environment, Problems problems) {
        if (given != null && file != null) {
            problems.invalid("--notify-file", file, "either it or --notify, not both");
        }
        if (given != null || file == null) {
            return Optional.ofNullable(given != null || "".equals(environment) ? given : environment);
        }
        String text = problems.attempt(() -> SmallText.read(SparkContexts.hadoop(), "--notify-file", file));
        return Optional.ofNullable(text).map(String::strip);
    }

    /** Adds a problem where nobody can be told: better before a night than after it. */
    public static void check(String target, Problems problems) {
        if (target.isBlank()) {
            problems.invalid("--notify", "\"\"", "a URL or a command");
        } else if (isUrl(target)) {
            try {
                if (new URI(target).getHost() == null) {
                    problems.invalid("--notify", new BatchNotification(target).addressee(), "a URL with a host");
                }
            } catch (URISyntaxException e) {
                problems.invalid("--notify", new BatchNotification(target).addressee(), "a URL: " + e.getReason());
            }
        }
    }

    private static boolean isUrl(String target) {
        return target.matches("https?://.*");
    }

    /** Sends the message. */
    public void send(String batch, String directory, End end) {
        Map<String, Object> message = new LinkedHashMap<>();
        message.put("batch", batch);
        message.put("directory", directory);
        message.put("exit_code", end.exitCode().code);
        message.put("runs", end.counts());
        message.put(
                "verdict", end.comparison().map(each -> each.verdict().lines()).orElse(List.of()));
        message.put("ranking", end.comparison().map(BatchNotification::ranking).orElse(List.of()));
        message.put("changes", end.changes());
        message.put("problems", end.problems());
        message.put("warnings", end.warnings());
        try {
            String json = Json.PLAIN.writeValueAsString(message);
            if (isUrl(target)) {
                post(json);
            } else {
                command(json);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        } catch (IOException | IllegalArgumentException e) {
            String reason = Secrets.masked(e.toString().replace(target, addressee()));
            LOG.warn("The notification about {} was not delivered to {}: {}", batch, addressee(), reason);
        }
    }

    private static List<Map<String, Object>> ranking(Comparison comparison) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Ranking ranking : comparison.rankings()) {
            for (int at = 0; at < Math.min(MOST_RANKED, ranking.ranks().size()); at++) {
                SeedGroup group = ranking.groups().get(at);
                Sample results = group.results(ranking.metric().key());
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("data", ranking.data());
                row.put("rank", ranking.ranks().get(at));
                row.put("group", group.name());
                row.put("metric", ranking.metric().key());
                row.put("mean", results.mean());
                row.put("runs", results.size());
                rows.add(row);
            }
        }
        return rows;
    }

    /** For a log: the path and the query of a web hook are its password, and a command may hold one. */
    public String addressee() {
        if (!isUrl(target)) {
            return Secrets.masked(target.strip().split("\\s", 2)[0]) + " ...";
        }
        String host = target.replaceAll("^(https?://)(?:[^/?#]*@)?([^/?#]*).*", "$1$2");
        return host.equals(target) ? target : host + "/...";
    }

    /** Spark's records show of it what a log does. */
    public void hideFromRecords() {
        RecordedCommand.replace(target, addressee());
    }

    private void post(String json) throws IOException, InterruptedException {
        // Some servers answer the offer of HTTP/2 by dropping the body.
        HttpResponse<Void> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(patience)
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create(target))
                                .timeout(patience)
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(json))
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
        if (response.statusCode() / 100 != 2) {
            throw new IOException("HTTP status " + response.statusCode());
        }
    }

    private void command(String json) throws IOException, InterruptedException {
        // A file, for nobody has to read what stands in it.
        Path input = Files.createTempFile("quorum", ".json");
        try {
            Files.writeString(input, json);
            Process process = new ProcessBuilder("sh", "-c", target)
                    .inheritIO()
                    .redirectInput(input.toFile())
                    .start();
            if (!process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new IOException("not done within " + patience.toMillis() / 1000 + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException("exit code " + process.exitValue());
            }
        } finally {
            Files.deleteIfExists(input);
        }
    }
}
