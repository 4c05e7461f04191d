package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.jspecify.annotations.Nullable;

/**
 * A bucket of a server that speaks S3, on this machine's loopback and in its own memory; {@code bin/install-tools store} fetches the
 * jars.
 */
public final class ObjectStore implements AutoCloseable {
    public static final String BUCKET = "s3a://quorum";

    private static final Path JARS = JobProcess.REPOSITORY.resolve("spark-job/object-store/target");
    private static final String USER = "quorum";
    private static final String SECRET = "quorum-secret";

    /** One for all stores of a JVM: Hadoop keeps classes of the first client that it meets. */
    private static @Nullable ClassLoader withClient;

    private final Path directory;
    private final int port;
    private final JobProcess server;
    private final ClassLoader before = Thread.currentThread().getContextClassLoader();

    private ObjectStore(Path directory, int port, JobProcess server) {
        this.directory = directory;
        this.port = port;
        this.server = server;
    }

    /** Until it is closed, this thread finds Hadoop's client of it. */
    public static ObjectStore start(Path directory) throws IOException {
        assertThat(JARS).as("bin/install-tools store").isDirectory();
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path settings = Files.writeString(directory.resolve("s3proxy.properties"), """
                s3proxy.endpoint=http://127.0.0.1:%d
                s3proxy.authorization=aws-v2-or-v4
                s3proxy.identity=%s
                s3proxy.credential=%s
                jclouds.provider=transient
                jclouds.identity=any
                jclouds.credential=any
                """.formatted(port, USER, SECRET));
        Path logging = Files.createDirectory(directory.resolve("logging"));
        Files.writeString(logging.resolve("logback.xml"), "<configuration><root level=\"WARN\"/></configuration>");
        JobProcess server = JobProcess.start(
                directory,
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                logging + ":" + JARS + "/server/*",
                "org.gaul.s3proxy.Main",
                "--properties",
                settings.toString());
        ObjectStore store = new ObjectStore(directory, port, server);
        try {
            server.await("the server", store::isListening);
            store.makeBucket();
            Thread.currentThread().setContextClassLoader(withClient(store.before));
            return store;
        } catch (IOException | RuntimeException | AssertionError e) {
            store.close();
            throw e;
        }
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    /** Hadoop's client makes none. */
    private void makeBucket() throws IOException {
        String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC));
        String bucket = URI.create(BUCKET).getHost();
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(SECRET.getBytes(), mac.getAlgorithm()));
            byte[] signature = mac.doFinal(("PUT\n\n\n\nx-amz-date:" + date + "\n/" + bucket).getBytes());
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + bucket))
                    .header("x-amz-date", date)
                    .header(
                            "Authorization",
                            "AWS " + USER + ":" + Base64.getEncoder().encodeToString(signature))
                    .PUT(HttpRequest.BodyPublishers.noBody())
                    .build();
            HttpResponse<String> answer =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        } catch (GeneralSecurityException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Of Spark, as its users set them. */
    public Map<String, String> settings() {
        return Map.of(
                "spark.hadoop.fs.s3a.endpoint", "http://127.0.0.1:" + port,
                "spark.hadoop.fs.s3a.path.style.access", "true",
                "spark.hadoop.fs.s3a.connection.ssl.enabled", "false",
                "spark.hadoop.fs.s3a.access.key", USER,
                "spark.hadoop.fs.s3a.secret.key", SECRET,
                // Else the client may ask the machine's cloud for both.
                "spark.hadoop.fs.s3a.aws.credentials.provider", "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider",
                "spark.hadoop.fs.s3a.endpoint.region", "us-east-1");
    }

    /** Hadoop's client of S3, which Spark's releases do not have. */
    public static List<Path> client() {
        try (Stream<Path> jars = Files.list(JARS.resolve("client"))) {
            return jars.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** With the client on its class path. */
    private static synchronized ClassLoader withClient(ClassLoader parent) throws IOException {
        if (withClient == null) {
            URL[] jars = new URL[client().size()];
            for (int jar = 0; jar < jars.length; jar++) {
                jars[jar] = client().get(jar).toUri().toURL();
            }
            withClient = new URLClassLoader(jars, parent);
        }
        return withClient;
    }

    Configuration hadoop() {
        Configuration hadoop = new Configuration();
        settings().forEach((key, value) -> hadoop.set(key.substring("spark.hadoop.".length()), value));
        return hadoop;
    }

    /** A file, or a folder with what is in it. */
    void put(Path local, String to) throws IOException {
        org.apache.hadoop.fs.Path target = new org.apache.hadoop.fs.Path(to);
        target.getFileSystem(hadoop()).copyFromLocalFile(new org.apache.hadoop.fs.Path(local.toUri()), target);
    }

    /** A run as it is now. */
    public RunFiles copyOf(String run) {
        try {
            Path copy = Files.createTempDirectory(directory, "copy").resolve("run");
            org.apache.hadoop.fs.Path from = new org.apache.hadoop.fs.Path(run);
            from.getFileSystem(hadoop())
                    .copyToLocalFile(false, from, new org.apache.hadoop.fs.Path(copy.toUri()), true);
            return new RunFiles(copy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Of the files and folders that match. */
    public Set<String> names(String glob) {
        org.apache.hadoop.fs.Path pattern = new org.apache.hadoop.fs.Path(glob);
        try {
            return Stream.of(pattern.getFileSystem(hadoop()).globStatus(pattern))
                    .map(file -> file.getPath().getName())
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        FileSystem.closeAll();
        Thread.currentThread().setContextClassLoader(before);
        server.close();
    }
}
