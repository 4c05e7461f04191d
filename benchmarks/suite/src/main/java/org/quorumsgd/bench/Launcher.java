package org.quorumsgd.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorumsgd.contender.Contender;

/**
 * The command lines of the contenders.
 *
 * @param jar quorum.jar
 * @param benchJar quorum-bench.jar
 * @param sparkHome the Spark that runs it
 * @param root the checkout that {@code bin/quorum} and the peers are in
 * @param logs directory of the contenders' log files
 * @param scratch for what has to be gone afterwards
 */
public record Launcher(Path jar, Path benchJar, Path sparkHome, Path root, Path logs, Path scratch) {
    private static final String COMMAND_LINE = "org.quorumsgd.cli.Quorum";
    /** Agents are the parallelism. */
    private static final Map<String, String> ONE_THREAD_AN_AGENT = Map.of("OMP_NUM_THREADS", "1");

    private static final Map<String, String> THREADS_AS_IT_COMES = Map.of("OMP_NUM_THREADS", "");

    /** Starts a contender of quorum-bench.jar. */
    public ContenderProcess job(String name, String master, List<String> arguments) {
        List<String> words = submitContender(sparkHome, master);
        return start(name, words, arguments, ONE_THREAD_AN_AGENT);
    }

    /** The same with executors in JVMs of their own, which leave their work directories in a Spark home that goes. */
    public ContenderProcess jobOnExecutors(String name, String master, List<String> arguments) {
        return driver(name, master, "", arguments);
    }

    /** The same for any master, with options for the driver's JVM. */
    public ContenderProcess driver(String name, String master, String options, List<String> arguments) {
        Path home = passingSparkHome();
        List<String> words = submitContender(home, master, "--driver-java-options", options);
        return start(name, words, arguments, Map.of("OMP_NUM_THREADS", "1", "SPARK_HOME", home.toString()));
    }

    /** Starts a preset in PyTorch's DistributedDataParallel. */
    public Contender pytorch(String name, List<String> arguments) {
        return start(name, List.of(sparksPython(), pytorchProgram().toString()), arguments, ONE_THREAD_AN_AGENT);
    }

    /** Deeplearning4j's own training on Spark, with the helper fix. */
    public Contender parameterAveraging(String name, String master, List<String> arguments) {
        return start(name, submitPeer(master, jar + ":" + benchJar), arguments, ONE_THREAD_AN_AGENT);
    }

    /** The same without anything of ours on the class path but the measurement. */
    public Contender parameterAveragingAsItComes(String name, String master, List<String> arguments) {
        String libraries = root.resolve("benchmarks/deeplearning4j/target/as-it-comes") + "/*";
        return start(name, submitPeer(master, libraries), arguments, THREADS_AS_IT_COMES);
    }

    private List<String> submitPeer(String master, String classPath) {
        String peer = parameterAveragingJar().toString();
        return submit(
                sparkHome, master, "org.quorumsgd.peers.ParameterAveraging", "--driver-class-path", classPath, peer);
    }

    public Contender torch(String name, List<String> arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = torchJar() + ":" + root.resolve("benchmarks/torch/target/libraries") + "/*";
        List<String> words = List.of(java, "-cp", classPath, "org.quorumsgd.peers.TorchLoop");
        return start(name, words, arguments, THREADS_AS_IT_COMES);
    }

    String quorum() {
        return root.resolve("bin/quorum").toString();
    }

    /** Returns whether PyTorch and its program are there. */
    public boolean hasPytorch() {
        return Files.exists(pytorchProgram()) && imports(sparksPython(), "torch");
    }

    static String sparksPython() {
        return System.getenv().getOrDefault("PYSPARK_PYTHON", "python3");
    }

    private Path pytorchProgram() {
        return root.resolve("benchmarks/pytorch/ddp.py");
    }

    static boolean imports(String python, String module) {
        try {
            return new ProcessBuilder(python, "-c", "import " + module)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noPython) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public boolean hasTorch() {
        return Files.exists(torchJar());
    }

    public boolean hasParameterAveraging() {
        return Files.exists(parameterAveragingJar());
    }

    private Path torchJar() {
        return root.resolve("benchmarks/torch/target/torch-peer.jar");
    }

    private Path parameterAveragingJar() {
        return root.resolve("benchmarks/deeplearning4j/target/deeplearning4j-peer.jar");
    }

    private List<String> submitContender(Path home, String master, String... options) {
        List<String> words = submit(home, master, COMMAND_LINE, options);
        words.addAll(List.of("--jars", benchJar.toUri().toString(), jar.toUri().toString()));
        return words;
    }

    private static List<String> submit(Path home, String master, String mainClass, String... last) {
        List<String> words = new ArrayList<>(List.of(
                home.resolve("bin/spark-submit").toString(),
                "--master",
                master,
                "--conf",
                "spark.ui.enabled=false",
                "--class",
                mainClass));
        words.addAll(List.of(last));
        return words;
    }

    private ContenderProcess start(
            String name, List<String> words, List<String> arguments, Map<String, String> environment) {
        List<String> command = new ArrayList<>(words);
        command.addAll(arguments);
        Path log = logs.resolve(name.replaceAll("[^A-Za-z0-9]+", "-") + ".log");
        return new ContenderProcess(name, command, environment, log);
    }

    private Path passingSparkHome() {
        Path home = scratch.resolve("spark-home");
        try (Stream<Path> parts = Files.list(sparkHome);
                Stream<Path> scripts = Files.list(sparkHome.resolve("bin"))) {
            if (Files.exists(home)) {
                return home;
            }
            Files.createDirectories(home.resolve("bin"));
            for (Path part : parts.toList()) {
                String name = part.getFileName().toString();
                if (!name.equals("bin") && !name.equals("work")) {
                    Files.createSymbolicLink(home.resolve(name), part.toRealPath());
                }
            }
            for (Path script : scripts.toList()) {
                // The scripts take their Spark from where they lie.
                Files.copy(
                        script, home.resolve("bin").resolve(script.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
            return home;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
