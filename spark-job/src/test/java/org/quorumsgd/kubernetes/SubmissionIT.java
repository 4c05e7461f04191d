package org.quorumsgd.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.cli.JobProcess;

/** What this Spark asks of Kubernetes when it submits with the shipped settings. {@link KubernetesIT} has a real server, but only Spark 3.5. */
@Tag("cluster")
final class SubmissionIT {
    private static final Path FILES = JobProcess.REPOSITORY.resolve("conf/k8s");
    private static final Pattern RULE = Pattern.compile("resources: \\[(.*)]\\s+verbs: \\[(.*)]");

    /** Each is a verb with a resource. */
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    @Test
    void theRoleOfASubmitterAllowsAllThatASubmissionDoes(@TempDir Path directory) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::accept);
        server.start();
        String[] command = {
            "env",
            "KUBECONFIG=" + directory.resolve("none"),
            "SPARK_HOME=" + System.getProperty("quorum.spark.home"),
            System.getProperty("quorum.spark.home") + "/bin/spark-submit",
            "--master=k8s://http://127.0.0.1:" + server.getAddress().getPort(),
            "--deploy-mode=cluster",
            "--properties-file=" + FILES.resolve("nightly.properties"),
            "--conf=spark.kubernetes.driver.podTemplateFile=" + FILES.resolve("driver.yaml"),
            "--conf=spark.kubernetes.executor.podTemplateFile=" + FILES.resolve("executor.yaml"),
            "--conf=spark.kubernetes.submission.waitAppCompletion=false",
            "--class=org.quorumsgd.cli.Quorum",
            "local:///opt/quorum/lib/quorum.jar"
        };

        try (JobProcess submitted = JobProcess.start(directory, command)) {
            assertThat(submitted.exitCode()).as(submitted::logs).isZero();
        } finally {
            server.stop(0);
        }

        assertThat(asked).contains("create pods", "patch services").isSubsetOf(allowed());
    }

    private static Set<String> allowed() throws IOException {
        String setup = Files.readString(FILES.resolve("setup.yaml"));
        Set<String> allowed = new HashSet<>();
        Matcher rule = RULE.matcher(setup.substring(setup.indexOf("name: quorum-submitter")));
        while (rule.find()) {
            for (String resource : rule.group(1).split(", ", -1)) {
                for (String verb : rule.group(2).split(", ", -1)) {
                    allowed.add(verb + " " + resource);
                }
            }
        }
        return allowed;
    }

    /** Answers with the object that it was sent. */
    private void accept(HttpExchange exchange) throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            String resource = exchange.getRequestURI().getPath().replaceFirst(".*/namespaces/quorum/([^/]+).*", "$1");
            asked.add((method.equals("POST") ? "create" : method.toLowerCase(Locale.ROOT)) + " " + resource);
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(body.length == 0 ? 404 : 200, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
