package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.Callable;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SecurityManager;
import org.apache.spark.SparkConf;
import org.apache.spark.deploy.history.FsHistoryProvider;
import org.apache.spark.deploy.history.HistoryServer;
import org.apache.spark.deploy.history.HistoryServer$;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.driver.EventLogs;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorum history}: Spark's History Server with our tab, until it is stopped. */
@Command(
        name = "history",
        description = "Serves Spark's pages and the Quorum tab of past runs, from their event logs.",
        mixinStandardHelpOptions = true)
final class HistoryCommand implements Callable<Integer> {
    private static final int MAX_PORT = 65_535;
    private static final String LOOPBACK = "127.0.0.1";

    @Option(names = "--port", paramLabel = "N", description = "Port of the web server. Default: 18080.")
    private int port = 18_080;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description =
                    "Address at which the server, which has no login, listens; 0.0.0.0 for all. Default: 127.0.0.1.")
    private String host = LOOPBACK;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "Directory that the run directories are in; their event logs are in its .events. Default: runs.")
    private String out = Keys.OUTPUT_DIR.defaultValue();

    @Option(
            names = "--logs",
            paramLabel = "DIR",
            description = "Directory of event logs, on any Hadoop file system, in place of the one in --out.")
    private @Nullable String logs;

    private final PrintStream console = System.out;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = logs == null ? EventLogs.besideRunsIn(out) : new Path(logs);
        FileSystem files = directory.getFileSystem(SparkContexts.hadoop());
        Problems problems = new Problems();
        if (!files.exists(directory)) {
            problems.invalid(
                    logs == null ? "--out" : "--logs",
                    directory,
                    "a directory of event logs; a run on a local file system makes one beside its run directory");
        }
        if (!isFree(0)) {
            problems.invalid("--host", host, "an address of this machine");
        } else if (!(port >= 1 && port <= MAX_PORT) || !isFree(port)) {
            problems.invalid("--port", port, "a free port from 1 to " + MAX_PORT);
        }
        problems.throwIfAny();
        HistoryServer server = serve(files.makeQualified(directory));
        Runtime.getRuntime().addShutdownHook(new Thread(server::stop));
        console.println("History of " + directory + " at http://" + (host.equals(LOOPBACK) ? "localhost" : host) + ":"
                + port + "  (Ctrl-C ends it)");
        Thread.currentThread().join();
        return ExitCode.DONE.code;
    }

    /** As the server's own main method, which takes its address only from the environment. */
    private HistoryServer serve(Path directory) {
        SparkConf conf = new ListeningAt(host).set("spark.history.fs.logDirectory", directory.toString());
        HistoryServer.initSecurity();
        SecurityManager security = HistoryServer$.MODULE$.createSecurityManager(conf);
        FsHistoryProvider provider = new FsHistoryProvider(conf);
        HistoryServer server = new HistoryServer(conf, provider, security, port);
        server.bind();
        provider.start();
        return server;
    }

    private static final class ListeningAt extends SparkConf {
        private static final long serialVersionUID = 1L;
        private final String host;

        ListeningAt(String host) {
            this.host = host;
        }

        @Override
        public @Nullable String getenv(String name) {
            return name.equals("SPARK_LOCAL_IP") ? host : super.getenv(name);
        }
    }

    private boolean isFree(int number) {
        try (ServerSocket socket = new ServerSocket(number, 0, InetAddress.getByName(host))) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
