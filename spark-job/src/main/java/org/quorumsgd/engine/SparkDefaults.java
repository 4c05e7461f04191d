package org.quorumsgd.engine;

import java.lang.module.ModuleFinder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.spark.SparkConf;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.vector.Sums;

/** What the engine asks of Spark wherever the user has not said otherwise. */
public final class SparkDefaults {
    private static final String PLUGINS = "spark.plugins";
    private static final String LISTENERS = "spark.extraListeners";
    private static final Pattern CHOOSES_KERNELS = Pattern.compile("(OPENBLAS|DNNL|ONEDNN)_\\w+");
    private static final String CUBLAS_WORKSPACE = "CUBLAS_WORKSPACE_CONFIG";
    /**
     * libtorch and oneDNN ask for their memory anew in every gradient. By default the C library takes arrays of that size from the
     * system and gives them back, which then clears every page again. It is told to keep them; bin/quorum says the same to the driver.
     * Threads have their memory in heaps of 64 MiB, of which an empty one goes back unless the pad is as large.
     */
    public static final Map<String, String> KEEPS_MEMORY = Map.of(
            "MALLOC_MMAP_THRESHOLD_",
            "33554432",
            "MALLOC_TRIM_THRESHOLD_",
            "1073741824",
            "MALLOC_TOP_PAD_",
            "67108864");

    /** Ten times the JVM's own thresholds, as bin/quorum has them, because its optimizing compiler works on the cores of the gradients. The table preset's kernels are slow until they are optimized, so they come first. File access and the loops of sums are compiled once, and not into each caller. */
    public static final String OPTIMIZES_LATE =
            "-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000"
                    + " -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000"
                    + " -XX:CompileCommand=quiet -XX:CompileCommand=CompileThresholdScaling,org.quorumsgd.*::*,0.1"
                    + " -XX:CompileCommand=dontinline,org.quorumsgd.platform.disk.*::*"
                    + " -XX:CompileCommand=dontinline,org.quorumsgd.vector.LaneSums::add*";

    /** Above this share of the heap, by default 45 %, each new vector makes G1 mark all of it; slices may fill 57 %. */
    private static final String MARKS_LATE = "-XX:InitiatingHeapOccupancyPercent=80 -XX:-G1UseAdaptiveIHOP";

    /**
     * The SQL settings with which tables are read. A time without a zone is the same number on every machine, and the 31st of February
     * is a missing value on Spark 4 as it is on 3.5. The JVM only interprets a method of more than 8,000 bytes, which Spark would otherwise
     * generate for a few dozen columns.
     */
    public static final Map<String, String> TABLES = Map.of(
            "spark.sql.session.timeZone",
            "UTC",
            "spark.sql.ansi.enabled",
            "false",
            "spark.sql.codegen.hugeMethodLimit",
            "8000");

    private SparkDefaults() {}

    /** Fills the gaps of a configuration before the context is made. */
    public static SparkConf apply(SparkConf conf) {
        return apply(conf, System.getenv());
    }

    /** @param environment of the driver */
    static SparkConf apply(SparkConf conf, Map<String, String> environment) {
        Map<String, String> defaults = new LinkedHashMap<>();
        defaults.put("spark.serializer", "org.apache.spark.serializer.KryoSerializer");
        // Dense floats do not compress; results up to this size come with the status update and save a fetch.
        defaults.put("spark.broadcast.compress", "false");
        defaults.put("spark.task.maxDirectResultSize", "64m");
        defaults.put("spark.rpc.message.maxSize", "256");
        defaults.put(UnlimitedResults.LIMIT, "0");
        // An agent that has to wait for its executor waits; anywhere else it would load its data and model anew.
        defaults.put("spark.locality.wait", "30s");
        // All executors there before agents are placed, so that they spread.
        defaults.put("spark.scheduler.minRegisteredResourcesRatio", "1.0");
        // Runs of a batch that go on at a time share the cores evenly, each in a pool of its own.
        defaults.put("spark.scheduler.mode", "FAIR");
        // Bits of native kernels repeat for a fixed thread count only; agents are the parallelism.
        defaults.put("spark.executorEnv.OMP_NUM_THREADS", "1");
        // So do bits of one kernel: where OpenBLAS and oneDNN were told which to take, executors are told the same.
        environment.forEach((variable, value) -> {
            if (CHOOSES_KERNELS.matcher(variable).matches()) {
                defaults.put("spark.executorEnv." + variable, value);
            }
        });
        // Without it cuBLAS may sum in another order each time; a pool of eight buffers of 4 MiB, as NVIDIA names it.
        defaults.put("spark.executorEnv." + CUBLAS_WORKSPACE, said(environment, CUBLAS_WORKSPACE, ":4096:8"));
        KEEPS_MEMORY.forEach(
                (variable, value) -> defaults.put("spark.executorEnv." + variable, said(environment, variable, value)));
        // A vector of more than half a region of G1 makes it mark the whole heap, in every round.
        // Huge pages save most of the page faults of a growing heap. A JVM on any other system than Linux refuses the
        // option.
        String pages = System.getProperty("os.name").equals("Linux") ? "-XX:+UseTransparentHugePages " : "";
        String options = "-XX:G1HeapRegionSize=32m " + pages + MARKS_LATE + " " + OPTIMIZES_LATE;
        if (ModuleFinder.ofSystem().find(Sums.MODULE).isPresent()) {
            options += " " + Sums.JVM_OPTION;
        }
        defaults.put("spark.executor.defaultJavaOptions", options);
        defaults.forEach(conf::setIfMissing);
        QuorumKryoRegistrator.use(conf);
        add(conf, LISTENERS, NativeCrashes.class);
        add(conf, PLUGINS, DriverLink.class);
        return add(forTables(conf), PLUGINS, DevicePlugin.class);
    }

    /** Adds the JDK's vector module to executors with options of the user's own, if the driver has it. Simulations cannot do without. */
    public static void shareVectors(SparkConf conf) {
        String key = "spark.executor.defaultJavaOptions";
        if (ModuleLayer.boot().findModule(Sums.MODULE).isPresent()
                && conf.contains(key)
                && !conf.get(key).contains(Sums.MODULE)) {
            conf.set(key, (conf.get(key) + " " + Sums.JVM_OPTION).strip());
        }
    }

    /** What tables need, in every context that reads some. */
    public static SparkConf forTables(SparkConf conf) {
        TABLES.forEach(conf::setIfMissing);
        // A vocabulary of millions of categories is one result of a task.
        conf.setIfMissing("spark.kryoserializer.buffer.max", "2047m");
        // Where there is a metastore its tables are meant, as in Spark's own shells.
        if (ClassLoader.getSystemResource("hive-site.xml") != null && SparkLine.hasHive()) {
            conf.setIfMissing("spark.sql.catalogImplementation", "hive");
        }
        return conf;
    }

    /** Beside the user's own. */
    private static SparkConf add(SparkConf conf, String key, Class<?> ours) {
        String given = conf.get(key, "");
        return conf.set(key, (given.isBlank() ? "" : given + ",") + ours.getName());
    }

    /** An empty variable says nothing: glibc would read 0. */
    private static String said(Map<String, String> environment, String variable, String otherwise) {
        String value = environment.getOrDefault(variable, "");
        return value.isEmpty() ? otherwise : value;
    }
}
