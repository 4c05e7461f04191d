package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.platform.driver.ExitCode;

/** A process started from the repository or its embedded Spark; neither it nor its children outlive the test. */
public final class JobProcess implements AutoCloseable {
    public static final Path JAR = Path.of(System.getProperty("quorum.jar"));
    static final Path SPARK_HOME = Path.of(System.getProperty("quorum.spark.home"));
    public static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

    /** Ten times what an idle machine needs: a test that waits so long has failed. */
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** Between two looks: a look that reads logs or asks a server must leave the cores to those whom it waits for. */
    private static final long SHORTEST_PAUSE_MILLIS = 40;

    private static final long LONGEST_PAUSE_MILLIS = 250;

    /** Short-lived JVMs run much code a few times: it is compiled early and cheaply, into few pages. */
    public static final String LIGHT_JVM =
            "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.25 -XX:C1MaxInlineSize=10"
                    + " -XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:+UseTransparentHugePages -Xlog:pagesize=off";

    private final Path directory;
    private final Process process;
    private final Path out;
    private final Path err;

    private JobProcess(Path directory, Process process, Path out, Path err) {
        this.directory = directory;
        this.process = process;
        this.out = out;
        this.err = err;
    }

    /** Starts a command; its output, and what Spark writes beside, go into the directory. */
    public static JobProcess start(Path directory, String... command) {
        try {
            Path out = Files.createTempFile(directory, "out", ".log");
            Path err = Files.createTempFile(directory, "err", ".log");
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
            Map<String, String> environment = builder.environment();
            List.of("SPARK_HOME", "SPARK_CONF_DIR", "LOG4J_CONFIGURATION_FILE", "OMP_NUM_THREADS")
                    .forEach(environment::remove);
            environment.put("QUORUM_SPARK", SparkLine.SPARK);
            environment.put("SPARK_LOCAL_IP", "127.0.0.1");
            environment.put("SPARK_DRIVER_MEMORY", "1g");
            environment.put("SPARK_SUBMIT_OPTS", LIGHT_JVM);
            environment.put("SPARK_WORKER_DIR", directory.resolve("work").toString());
            environment.put("SPARK_LOCAL_DIRS", directory.resolve("local").toString());
            return new JobProcess(directory, builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the home of the JDK 17 or 25, which is installed unless it is there. */
    static String javaHome(Path directory, String version) {
        try (JobProcess search =
                start(directory, REPOSITORY.resolve("bin/java-home").toString(), version)) {
            search.endsWith(ExitCode.DONE);
            return search.out().get(0);
        }
    }

    /** What tells OpenBLAS and oneDNN in this process which kernels to take; others need it too for the same bits. */
    public static Map<String, String> choiceOfKernels() {
        Map<String, String> choice = new TreeMap<>(System.getenv());
        choice.keySet().removeIf(variable -> !variable.matches("(OPENBLAS|DNNL|ONEDNN)_.*"));
        return choice;
    }

    /** The embedded Spark seen from a place of the test's own, for a local-cluster leaves copies of the jar in its home. */
    public static Path sparkHome(Path directory) {
        Path home = directory.resolve("spark-home");
        try {
            if (!Files.exists(home)) {
                Files.createDirectories(home.resolve("bin"));
                Files.createSymbolicLink(home.resolve("jars"), SPARK_HOME.resolve("jars"));
                Files.createSymbolicLink(home.resolve("conf"), SPARK_HOME.resolve("conf"));
                for (String script : List.of("bin/spark-submit", "bin/spark-class")) {
                    Files.copy(SPARK_HOME.resolve(script), home.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return home;
    }

    /** The Spark settings of every job here, to stand behind {@code spark-submit} or behind {@code bin/quorum ... --}. */
    public static List<String> sparkOptions() {
        return sparkOptions(LIGHT_JVM);
    }

    private static List<String> sparkOptions(String jvm) {
        return List.of(
                "--conf", "spark.ui.enabled=false",
                "--conf", "spark.cores.max=4",
                "--conf", "spark.executor.memory=1g",
                "--conf", "spark.driver.extraJavaOptions=" + jvm,
                "--conf", "spark.executor.extraJavaOptions=" + jvm);
    }

    /**
     * The same where driver and executors see the files of this machine, and start sooner for it.
     *
     * @param classes folders of further classes
     */
    public static List<String> localOptions(Path... classes) {
        String path = SharedClasses.path()
                + Stream.of(classes).map(folder -> ":" + folder).collect(Collectors.joining());
        List<String> options = new ArrayList<>(sparkOptions(LIGHT_JVM + " " + SharedClasses.options()));
        options.addAll(List.of(
                "--conf", "spark.driver.extraClassPath=" + path, "--conf", "spark.executor.extraClassPath=" + path));
        return options;
    }

    /**
     * {@code spark-submit} up to the job's own arguments. Every executor would copy a jar that is submitted, twice; this job is on the class
     * path.
     *
     * @param options {@link #localOptions} and others
     */
    public static List<String> submission(Path directory, String master, List<String> options) {
        List<String> command = new ArrayList<>();
        command.add(sparkHome(directory).resolve("bin/spark-submit").toString());
        command.addAll(List.of("--class", "org.quorumsgd.cli.Quorum", "--master", master));
        command.addAll(options);
        command.add("spark-internal");
        return command;
    }

    /** Master or worker of a standalone cluster, up to its arguments. */
    public static List<String> daemon(Path directory, String name) {
        return List.of(
                "env",
                "SPARK_DAEMON_MEMORY=512m",
                "SPARK_DAEMON_CLASSPATH=" + SharedClasses.path(),
                "SPARK_DAEMON_JAVA_OPTS=" + LIGHT_JVM + " " + SharedClasses.options(),
                sparkHome(directory).resolve("bin/spark-class").toString(),
                "org.apache.spark.deploy." + name);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** Waits for the end. */
    public int exitCode() {
        return exitCodeWithin(LIMIT);
    }

    int exitCodeWithin(Duration limit) {
        try {
            if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
                fail("still running after " + limit + "\n" + logs());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    void endsWith(ExitCode expected) {
        int code = exitCode();
        assertThat(code).as("exit code\n%s", logs()).isEqualTo(expected.code);
    }

    /** Waits until something has come true while the process runs. */
    public void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        long look = System.nanoTime();
        // Its life is looked at first: the condition may come true just before its end.
        for (boolean alive = isAlive(); !condition.getAsBoolean(); alive = isAlive()) {
            if (!alive || System.nanoTime() > deadline) {
                fail("never came true: " + what + "\n" + logs());
            }
            pause(20 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - look));
            look = System.nanoTime();
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(Math.max(SHORTEST_PAUSE_MILLIS, Math.min(LONGEST_PAUSE_MILLIS, millis)));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Where its standard error goes. */
    public Path errFile() {
        return err;
    }

    /** The executor JVMs that this process, or its children, have started. */
    public List<ProcessHandle> executors() {
        return descendants("CoarseGrainedExecutorBackend");
    }

    /** Those that have a word on their command line. */
    List<ProcessHandle> descendants(String word) {
        return process.descendants().filter(each -> says(each, word)).toList();
    }

    private static boolean says(ProcessHandle handle, String word) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(handle.pid()), "cmdline"))
                    .contains(word);
        } catch (IOException ended) {
            return false;
        }
    }

    public void signal(String name) {
        signal(name, process.toHandle());
    }

    /** Sends a signal to a process that this one has started. */
    void signal(String name, ProcessHandle to) {
        try (JobProcess kill = start(directory, "kill", "-" + name, Long.toString(to.pid()))) {
            assertThat(kill.exitCode()).isZero();
        }
    }

    public List<String> out() {
        return lines(out);
    }

    public List<String> err() {
        return lines(err);
    }

    public String logs() {
        return "stdout:\n" + String.join("\n", out()) + "\nstderr:\n" + String.join("\n", err());
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
