package org.quorumsgd.engine;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.apache.spark.util.Utils;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.compat.SparkLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What Spark finds on the machine of the driver: directories, a name, ports. */
public final class DriverHost {
    private static final Logger LOG = LoggerFactory.getLogger(DriverHost.class);

    private static final String EVENT_LOGS = "spark.eventLog.dir";
    private static final String LOCAL = "spark.local.dir";
    private static final String LOCAL_VARIABLE = "SPARK_LOCAL_DIRS";
    private static final String HOST = "spark.driver.host";
    private static final String UI_PORT = "spark.ui.port";
    private static final String AUTHENTICATE = "spark.authenticate";

    private DriverHost() {}

    /**
     * Fits a configuration to the machine before a context is made of it.
     *
     * @throws InvalidInputException with a line for each setting at which Spark would end in a stack trace
     */
    public static SparkConf fit(SparkConf conf) {
        Problems problems = new Problems();
        checkEventLogs(conf, problems);
        checkLocalDirectories(conf, problems);
        fitName(conf, problems);
        problems.throwIfAny();
        fitUiPort(conf);
        authenticate(conf);
        return conf;
    }

    /** Other users of the machine reach the ports of a local Spark. It makes its own secret, except as a local cluster. */
    private static void authenticate(SparkConf conf) {
        String master = conf.get("spark.master", "");
        if (master.startsWith("local") && !conf.contains(AUTHENTICATE)) {
            conf.set(AUTHENTICATE, "true");
            if (master.startsWith("local-cluster")) {
                conf.setIfMissing(AUTHENTICATE + ".secret", UUID.randomUUID().toString());
            }
        }
    }

    private static void checkEventLogs(SparkConf conf, Problems problems) {
        if (!conf.getBoolean("spark.eventLog.enabled", false)) {
            return;
        }
        String given = conf.get(EVENT_LOGS, "/tmp/spark-events");
        try {
            Path directory = new Path(Utils.resolveURI(given));
            if (!directory
                    .getFileSystem(SparkHadoopUtil.get().newConfiguration(conf))
                    .getFileStatus(directory)
                    .isDirectory()) {
                throw new IOException("it is a file");
            }
        } catch (IOException | RuntimeException e) { // no client of that file system on the class path, for one
            problems.invalid(EVENT_LOGS, given, "an existing directory: " + firstLine(e));
        }
    }

    /** Spark makes folders below each of them and needs one that lets it. */
    private static void checkLocalDirectories(SparkConf conf, Problems problems) {
        String[] directories = SparkLine.localDirectories(conf);
        if (Stream.of(directories).noneMatch(DriverHost::canHoldFolders)) {
            String setting = conf.getenv(LOCAL_VARIABLE) != null
                    ? LOCAL_VARIABLE
                    : conf.contains(LOCAL) ? LOCAL : "java.io.tmpdir";
            problems.invalid(setting, String.join(",", directories), "a directory that can be written");
        }
    }

    private static boolean canHoldFolders(String directory) {
        java.nio.file.Path there = java.nio.file.Path.of(directory).toAbsolutePath();
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        try {
            Files.delete(Files.createTempDirectory(there, "quorum"));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Spark's addresses are URIs, whose hosts have no underscore: where the machine's name has one, its address is taken. */
    private static void fitName(SparkConf conf, Problems problems) {
        boolean given = conf.contains(HOST);
        try {
            String name = given ? conf.get(HOST) : Utils.localCanonicalHostName();
            if (isHostOfUri(name)) {
                return;
            }
            String address = Utils.localHostNameForURI();
            if (given || !isHostOfUri(address)) {
                problems.invalid(given ? HOST : "SPARK_LOCAL_HOSTNAME", name, "a host as in a URI, without underscore");
            } else {
                conf.set(HOST, address);
            }
        } catch (Exception e) { // of an unknown host, which Scala does not declare
            problems.invalid(
                    "SPARK_LOCAL_IP",
                    "none",
                    "an address of this machine, because its host name does not resolve: " + firstLine(e));
        }
    }

    static boolean isHostOfUri(String name) {
        try {
            return new URI("spark://" + name).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Spark looks for a port as often as it is told to and then gives up the application. */
    private static void fitUiPort(SparkConf conf) {
        int first = conf.getInt(UI_PORT, 4040);
        int tries = SparkLine.portRetries(conf);
        if (first != 0
                && conf.getBoolean("spark.ui.enabled", true)
                && IntStream.rangeClosed(0, tries)
                        .map(offset -> offset == 0 ? first : Utils.userPort(first, offset))
                        .noneMatch(port -> free(port).isPresent())) {
            free(0).ifPresent(port -> {
                LOG.warn("Port {} and the {} after it are in use: Spark's UI is at port {}", first, tries, port);
                conf.set(UI_PORT, String.valueOf(port));
            });
        }
    }

    /**
     * A port that nobody listens at.
     *
     * @param port the only one that will do, or 0 for any
     */
    private static Optional<Integer> free(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return Optional.of(socket.getLocalPort());
        } catch (IOException taken) {
            return Optional.empty();
        }
    }

    private static String firstLine(Exception e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
