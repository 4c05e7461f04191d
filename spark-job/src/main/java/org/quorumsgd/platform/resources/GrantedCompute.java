package org.quorumsgd.platform.resources;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Problems;

/**
 * What Spark grants the agents to compute with.
 *
 * @param cores of an executor, in words; in local mode of the driver
 * @param cpusAnAgent {@code spark.task.cpus}
 * @param openMpThreads of one operator
 * @param gpus of an executor; none in local mode
 * @param gpusAnAgent {@code spark.task.resource.gpu.amount}, 0 where it is not set
 */
public record GrantedCompute(String cores, TaskCpus cpusAnAgent, int openMpThreads, int gpus, double gpusAnAgent) {
    public static final String GPUS = "spark.executor.resource.gpu.amount";
    private static final String GPUS_AN_AGENT = "spark.task.resource.gpu.amount";
    private static final String OPENMP_THREADS = "OMP_NUM_THREADS";

    public static GrantedCompute of(SparkConf conf) {
        String master = conf.get("spark.master", "local[*]");
        boolean local = master.equals("local") || master.startsWith("local[");
        boolean container = master.startsWith("yarn") || master.startsWith("k8s:");
        String cores =
                local ? localCores(master) : conf.get("spark.executor.cores", container ? "1" : "all of a worker's");
        return new GrantedCompute(
                cores,
                TaskCpus.of(conf),
                openMpThreads(
                        local ? System.getenv(OPENMP_THREADS) : conf.get("spark.executorEnv." + OPENMP_THREADS, null)),
                local ? 0 : conf.getInt(GPUS, 0),
                conf.getDouble(GPUS_AN_AGENT, 0));
    }

    /** Of an executor; where nobody says how many cores it has, as many as there are here. */
    public static int tasksAtATime(SparkConf conf) {
        GrantedCompute granted = of(conf);
        int cores = granted.cores.matches("\\d{1,6}")
                ? Integer.parseInt(granted.cores)
                : Runtime.getRuntime().availableProcessors();
        return granted.cpusAnAgent.tasksOn(cores);
    }

    /** {@code local} is one, {@code local[3]} or {@code local[3,1]} three, {@code local[*]} all. */
    private static String localCores(String master) {
        String cores = master.equals("local") ? "1" : master.replaceAll("local\\[([^,\\]]*).*", "$1");
        return cores.equals("*") ? String.valueOf(Runtime.getRuntime().availableProcessors()) : cores;
    }

    /** Of the outermost level, of one number a level; 1 unless told otherwise, see {@code Dl4jAcceleration}. */
    private static int openMpThreads(@Nullable String variable) {
        String outermost = variable == null ? "" : variable.split(",", 2)[0].strip();
        return outermost.matches("[1-9][0-9]{0,5}") ? Integer.parseInt(outermost) : 1;
    }

    public void check(Problems problems) {
        if (gpus > 1) {
            problems.invalid(GPUS, gpus, "1: all agents of an executor compute on its one GPU; ask for more executors");
        }
    }

    /** Returns the task slots of an executor whose cores allow so many. Its GPUs may allow fewer. */
    public int slots(int byCores) {
        if (gpus == 0 || gpusAnAgent == 0) {
            return byCores;
        }
        double byGpus = gpusAnAgent < 1 ? gpus * Math.floor(1 / gpusAnAgent) : gpus / gpusAnAgent;
        return (int) Math.max(1, Math.min(byCores, byGpus));
    }

    /** Returns how many Python workers one process holds, if so many fit into each of its GPUs. */
    public static long workersOnGpus(SparkConf conf, int each) {
        boolean isLocal = conf.get("spark.master", "local[*]").matches("local(\\[.*)?");
        return (long) each * Math.max(1, conf.getInt(isLocal ? "spark.driver.resource.gpu.amount" : GPUS, 1));
    }

    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (cpusAnAgent.threads() > openMpThreads && gpus == 0) {
            warnings.add(TaskCpus.SETTING + " = " + cpusAnAgent + ", but an agent computes with " + OPENMP_THREADS
                    + " = " + openMpThreads + "; the other cores are idle");
        }
        return warnings;
    }

    /** For {@code check}, name to value. */
    public Map<String, String> rows() {
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put(
                "cores",
                String.format(
                        Locale.ROOT,
                        "%s, %s per active agent (%s), OpenMP threads %d",
                        cores,
                        cpusAnAgent,
                        TaskCpus.SETTING,
                        openMpThreads));
        if (gpus > 0) {
            rows.put(
                    "GPUs",
                    gpusAnAgent == 0
                            ? gpus + " per executor, shared by its agents"
                            : String.format(Locale.ROOT, "%d per executor, %s per active agent", gpus, gpusAnAgent));
        }
        return rows;
    }
}
