package org.quorumsgd.backend.python;

import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkFiles;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.engine.AssignedGpu;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.platform.disk.LocalDirectories;
import org.quorumsgd.platform.resources.TaskCpus;

/**
 * How executors start Python. As in pyspark, the driver chooses the executable and the executors resolve it.
 *
 * @param environment variables that the executors do not have by themselves
 * @param fallbackPath directories of the driver in which modules are looked for last
 * @param device {@code python.device}; with a question mark behind it, the CPU on a machine that lacks it
 * @param determinism of PyTorch's algorithms on a GPU: {@code strict}, {@code auto}, {@code warn} or {@code off}
 * @param driverGpus in local mode, the addresses that Spark has assigned to the driver
 */
public record Interpreter(
        String executable,
        Map<String, String> environment,
        List<String> fallbackPath,
        int threads,
        String device,
        String determinism,
        List<String> driverGpus)
        implements Serializable {
    /** The local properties by which pyspark names its executable, which the JVM's environment may not know, and its {@code sys.path}. */
    private static final String EXECUTABLE = "quorum.python.executable";

    private static final String PATH = "quorum.python.path";
    /** The variable that makes a Python process a {@link ForkServer}. */
    static final String FORKS = "QUORUM_FORKS";

    private static final String PREPARERS = "QUORUM_PREPARERS";
    private static final String IMPORTS = "QUORUM_IMPORTS";
    private static final String WORKER = "quorumsgd/torch/worker.py";
    private static final Pattern ARCHIVE = Pattern.compile(".*\\.(zip|egg|whl)");

    /** Chooses the interpreter on the driver, and distributes the files of {@code --py-files}. */
    public static Interpreter of(SparkContext context, Configuration configuration) {
        SparkConf conf = context.getConf();
        String executable = Stream.of(
                        context.getLocalProperty(EXECUTABLE),
                        conf.get("spark.pyspark.python", null),
                        System.getenv("PYSPARK_PYTHON"))
                .filter(name -> name != null && !name.isBlank())
                .findFirst()
                .orElse("python3");
        Map<String, String> environment = new TreeMap<>();
        List<String> path = new ArrayList<>();
        int threads = configuration.value(Keys.PYTHON_THREADS);
        environment.put(
                PREPARERS, Integer.toString(Math.max(1, TaskCpus.of(conf).threads() - threads)));
        if (context.isLocal()) {
            Stream.of(conf.getAllWithPrefix("spark.executorEnv."))
                    .forEach(entry -> environment.put(entry._1(), entry._2()));
            path.addAll(List.of(Objects.requireNonNullElse(context.getLocalProperty(PATH), "")
                    .split(File.pathSeparator)));
        }
        // Spark does this only for Python applications, and on YARN.
        if (!context.master().startsWith("yarn") && context.getLocalProperty(EXECUTABLE) == null) {
            Stream.of(conf.get("spark.submit.pyFiles", "").split(","))
                    .filter(file -> !file.isBlank())
                    .forEach(context::addFile);
        }
        return new Interpreter(
                executable,
                environment,
                path,
                threads,
                configuration.value(Keys.PYTHON_DEVICE),
                determinism(configuration),
                context.isLocal() && context.resources().contains("gpu")
                        ? List.of(context.resources().apply("gpu").addresses())
                        : List.of());
    }

    private static String determinism(Configuration configuration) {

        if (!configuration.value(Keys.PYTHON_REPRODUCIBLE)) {
            return "off";
        }
        return configuration.states(Keys.PYTHON_REPRODUCIBLE) ? "strict" : "auto";
    }

    /** Returns an interpreter that imports the code's library once, before it forks workers. */
    public Interpreter importing(PythonCode code) {
        Map<String, String> variables = new TreeMap<>(environment);
        code.libraries().ifPresent(modules -> variables.put(IMPORTS, modules));
        return new Interpreter(executable, variables, fallbackPath, threads, device, determinism, driverGpus);
    }

    /**
     * Returns the interpreter for scoring, which may happen on other machines than training.
     *
     * @param chosen the device that the user asks for. Without one, it is an assigned GPU, or else the device of training where there is one
     */
    Interpreter forScoring(@Nullable String chosen, @Nullable Integer chosenThreads) {
        String usual = device.matches("auto|cpu") ? "cpu?" : device + "?";
        return new Interpreter(
                executable,
                environment,
                fallbackPath,
                Objects.requireNonNullElse(chosenThreads, threads),
                Objects.requireNonNullElse(chosen, usual),
                "warn",
                driverGpus);
    }

    /** Returns how many processes run a worker's {@code prepare}: one for each of the task's cores that the worker leaves, and at least one. */
    public int preparers() {
        return Integer.parseInt(environment.getOrDefault(PREPARERS, "0"));
    }

    /** Returns the GPUs that a worker in this JVM may take, the current task's first. */
    List<String> gpus() {
        return driverGpus.isEmpty() ? AssignedGpu.addresses() : driverGpus;
    }

    /** Returns whether the workers in this JVM are forked, which the libraries of macOS and of other devices may not allow. */
    boolean forks() {
        return deviceWith(gpus().stream().findFirst()).matches("cpu|cuda(:\\d+)?")
                && System.getProperty("os.name").equals("Linux");
    }

    /** Returns what starts a worker in this executor's working directory, against which the executables of {@code --archives} resolve. */
    ProcessBuilder command(Optional<String> gpu) {
        ProcessBuilder builder = new ProcessBuilder(executable, "-m", "quorumsgd.torch.worker");
        Map<String, String> variables = builder.environment();
        variables.putAll(environment);
        gpu.ifPresent(address -> AssignedGpu.showToChild(address, gpus(), variables));
        File sparkFiles = new File(SparkFiles.getRootDirectory());
        variables.put(
                "PYTHONPATH",
                joined(Stream.of(
                        ownCode(),
                        sparkFiles.getPath(),
                        joined(archives(sparkFiles)),
                        variables.getOrDefault("PYTHONPATH", ""))));
        Stream<String> pyspark =
                Stream.ofNullable(variables.get("SPARK_HOME")).flatMap(home -> archives(new File(home, "python/lib")));
        variables.put("QUORUM_FALLBACK_PATH", joined(Stream.concat(fallbackPath.stream(), pyspark)));
        variables.put("QUORUM_DEVICE", deviceWith(gpu));
        variables.put("QUORUM_DETERMINISM", deviceWith(gpu).equals("cpu") ? "off" : determinism);
        variables.put("QUORUM_LOCAL_DIR", LocalDirectories.largest().toString());
        variables.put("QUORUM_SPARK_FILES", sparkFiles.getAbsolutePath());
        Stream.of("OMP_NUM_THREADS", "MKL_NUM_THREADS", "OPENBLAS_NUM_THREADS")
                .forEach(name -> variables.put(name, Integer.toString(threads)));
        SparkDefaults.KEEPS_MEMORY.forEach(variables::putIfAbsent);
        variables.putIfAbsent("THP_MEM_ALLOC_ENABLE", "1"); // large tensors get huge pages, and far fewer page faults
        variables.put("PYTHONHASHSEED", "0");
        variables.put("PYTHONUNBUFFERED", "1");
        variables.putIfAbsent("CUBLAS_WORKSPACE_CONFIG", ":4096:8");
        if (forks()) {
            variables.put(FORKS, "1");
        }
        return builder;
    }

    private String deviceWith(Optional<String> gpu) {
        if (gpu.isPresent() && (device.equals("auto") || device.endsWith("?"))) {
            return device.equals("auto") ? "cuda" : "cuda?";
        }
        return device.equals("auto") || device.equals("cpu?") ? "cpu" : device;
    }

    private static String joined(Stream<String> paths) {
        return paths.filter(path -> !path.isEmpty()).collect(Collectors.joining(File.pathSeparator));
    }

    private static Stream<String> archives(File directory) {
        return Stream.ofNullable(directory.listFiles())
                .flatMap(Stream::of)
                .map(File::getPath)
                .filter(ARCHIVE.asMatchPredicate())
                .sorted();
    }

    /** Returns the jar or directory with the worker's code, which therefore always has the version of these classes. */
    static String ownCode() {
        URL worker = Objects.requireNonNull(
                Interpreter.class.getResource("/" + WORKER), WORKER + " is not on the class path");
        try {
            if (worker.openConnection() instanceof JarURLConnection jar) {
                return new File(jar.getJarFileURL().toURI()).getPath();
            }
            String file = new File(worker.toURI()).getPath();
            return file.substring(0, file.length() - WORKER.length());
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("Cannot locate " + worker, e);
        }
    }
}
