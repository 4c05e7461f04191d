package org.quorumsgd.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.spark.SparkConf;
import org.apache.spark.deploy.history.FsHistoryProvider;
import org.apache.spark.deploy.history.HistoryServer;
import org.apache.spark.deploy.history.HistoryServer$;

/**
 * A History Server in this JVM, with a store on disk, for the event logs of one output directory.
 *
 * <p>It scans the directory only on request, between commands. A log is renamed twice when its command ends, and a server that has seen an
 * earlier name can answer with an error until its next scan has ended.
 */
final class LocalHistory implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final FsHistoryProvider provider;
    private final HistoryServer server;

    LocalHistory(Path out, Path store) {
        SparkConf conf = new SparkConf(false)
                .set("spark.history.fs.logDirectory", "file:" + out.resolve(".events"))
                .set("spark.testing", "true") // turns off the periodic scan
                .set("spark.history.store.path", store.toString());
        provider = new FsHistoryProvider(conf);
        server = new HistoryServer(conf, provider, HistoryServer$.MODULE$.createSecurityManager(conf), 0);
        server.bind();
        provider.start();
    }

    /** Returns data of the Quorum tab, such as {@code runs.json}, for an application that has ended. */
    JsonNode data(String application, String file) throws IOException, InterruptedException {
        provider.checkForLogs();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!text("/api/v1/applications?status=completed").contains(application)) {
            assertThat(System.nanoTime()).as("%s is listed", application).isLessThan(deadline);
            Thread.sleep(50);
        }
        return ReleasedRunsTest.json(text("/history/" + application + "/quorum-data/" + file));
    }

    private String text(String path) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + server.boundPort() + path);
        HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
        assertThat(connection.getResponseCode()).as(path).isEqualTo(HttpURLConnection.HTTP_OK);
        return new String(connection.getInputStream().readAllBytes(), UTF_8);
    }

    @Override
    public void close() {
        server.stop();
    }
}
