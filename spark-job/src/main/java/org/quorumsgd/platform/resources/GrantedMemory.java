package org.quorumsgd.platform.resources;

import java.io.Serializable;
import java.util.Locale;
import org.apache.spark.SparkConf;
import org.apache.spark.deploy.SparkHadoopUtil;

/**
 * What Spark grants the processes of a run, and how many agents live in each.
 *
 * @param heapBytes of a process with agents: an executor, or in local mode the driver itself
 * @param nativeBytes off the heap there: a container's overhead on YARN and Kubernetes, elsewhere what JavaCPP allows, which is
 *     as much as the heap again
 * @param heapSetting, nativeSetting what to raise
 * @param agents in one such process
 * @param local whether the driver's loop goes round there too: in local mode, and where a whole run is one task
 * @param countsMappedFiles whether such a process is killed if memory-mapped files take it beyond the size of its container
 */
public record GrantedMemory(
        double driverHeapBytes,
        double heapBytes,
        double nativeBytes,
        String heapSetting,
        String nativeSetting,
        int agents,
        boolean local,
        boolean countsMappedFiles)
        implements Serializable {
    public static final String DRIVER = "spark.driver.memory";
    private static final String EXECUTOR = "spark.executor.memory";
    private static final String JAVA_OPTIONS = "spark.executor.defaultJavaOptions";
    private static final String OVERHEAD = "spark.executor.memoryOverhead";
    private static final String INSTANCES = "spark.executor.instances";

    private static final double MIB = 1 << 20;
    private static final double LEAST_OVERHEAD_MIB = 384;
    private static final double LEAST_JVM_MIB = 500;
    private static final int USUAL_INSTANCES = 2;

    /**
     * Lets an executor in a container meet an exception that names JavaCPP's limit where it would otherwise be killed for its memory: resident
     * as much as the container. JavaCPP's own limits follow the heap alone, however large the overhead. What the user says comes after and counts.
     */
    public static void limitNative(SparkConf conf) {
        GrantedMemory granted = of(conf, 0, 1);
        if (granted.inContainer()) {
            conf.set(
                    JAVA_OPTIONS,
                    String.format(
                                    Locale.ROOT,
                                    "-Dorg.bytedeco.javacpp.maxbytes=%1$d -Dorg.bytedeco.javacpp.maxphysicalbytes=%1$d %2$s",
                                    (long) granted.containerBytes(),
                                    conf.get(JAVA_OPTIONS, ""))
                            .strip());
        }
    }

    /** @param driverHeapBytes of this JVM, which is or will be the driver */
    public static GrantedMemory of(SparkConf conf, double driverHeapBytes, int agents) {
        String master = conf.get("spark.master", "local[*]");
        if (master.equals("local") || master.startsWith("local[")) {
            return new GrantedMemory(
                    driverHeapBytes, driverHeapBytes, driverHeapBytes, DRIVER, DRIVER, agents, true, false);
        }
        boolean container = master.startsWith("yarn") || master.startsWith("k8s:");
        double heap = conf.getSizeAsMb(EXECUTOR, "1g") * MIB;
        // With dynamic allocation, a run requests as many executors as its memory needs.
        int executors = DynamicAllocation.isEnabled(conf)
                ? Math.min(agents, DynamicAllocation.maximum(conf))
                : conf.getInt(INSTANCES, container ? USUAL_INSTANCES : agents);
        int agentsEach = (agents + Math.max(1, executors) - 1) / Math.max(1, executors);
        if (!container) {
            return new GrantedMemory(driverHeapBytes, heap, heap, EXECUTOR, EXECUTOR, agentsEach, false, false);
        }
        double usual = Math.max(LEAST_OVERHEAD_MIB * MIB, overheadFactor(conf) * heap);
        double overhead = conf.contains(OVERHEAD) ? conf.getSizeAsMb(OVERHEAD, "0") * MIB : usual;
        return new GrantedMemory(
                driverHeapBytes,
                heap,
                overhead + pythonBytes(conf),
                EXECUTOR,
                OVERHEAD,
                agentsEach,
                false,
                master.startsWith("yarn") && countsMappedFiles(conf));
    }

    /** Spark adds this memory to the containers of a Python application only. */
    private static double pythonBytes(SparkConf conf) {
        boolean isPython = conf.getBoolean("spark.yarn.isPython", false)
                || conf.get("spark.kubernetes.resource.type", "").equals("python");
        return isPython ? conf.getSizeAsMb("spark.executor.pyspark.memory", "0") * MIB : 0;
    }

    /** By default, YARN measures a container by its resident size, which includes the pages of mapped files. */
    private static boolean countsMappedFiles(SparkConf conf) {
        org.apache.hadoop.conf.Configuration yarn = SparkHadoopUtil.get().newConfiguration(conf);
        yarn.addResource("yarn-site.xml");
        boolean byCgroups = yarn.getBoolean("yarn.nodemanager.resource.memory.enabled", false)
                && yarn.getBoolean("yarn.nodemanager.resource.memory.enforced", true);
        return yarn.getBoolean("yarn.nodemanager.pmem-check-enabled", true)
                && !yarn.getBoolean("yarn.nodemanager.container-monitor.procfs-tree.smaps-based-rss.enabled", false)
                && !byCgroups;
    }

    /** The same where all agents live in one executor, with the loop around them. */
    public GrantedMemory together(int all) {
        return new GrantedMemory(
                driverHeapBytes, heapBytes, nativeBytes, heapSetting, nativeSetting, all, true, countsMappedFiles);
    }

    /** Whether agents live where YARN or Kubernetes counts all memory. */
    public boolean inContainer() {
        return nativeSetting.equals(OVERHEAD);
    }

    /** Returns whether Python workers of this size would leave too little of their container to an executor, whose heap need not be full. */
    public boolean isExceededBy(double workerBytes) {
        return inContainer() && workerBytes + LEAST_JVM_MIB * MIB > containerBytes();
    }

    public double containerBytes() {
        return heapBytes + nativeBytes;
    }

    private static double overheadFactor(SparkConf conf) {
        double ofOldName = conf.get("spark.master", "").startsWith("k8s:")
                ? conf.getDouble("spark.kubernetes.memoryOverheadFactor", 0.1)
                : 0.1;
        return conf.getDouble("spark.executor.memoryOverheadFactor", ofOldName);
    }
}
