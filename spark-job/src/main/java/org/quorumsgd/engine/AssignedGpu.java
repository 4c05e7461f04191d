package org.quorumsgd.engine;

import com.sun.jna.Function;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.spark.TaskContext;
import org.apache.spark.resource.ResourceInformation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the native libraries of an executor use the GPU that Spark assigned, by setting {@code CUDA_VISIBLE_DEVICES} before they load.
 * Spark only names the GPU and hides none. A process uses one GPU: the first that is assigned to it or to one of its tasks.
 */
public final class AssignedGpu {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedGpu.class);
    static final String GPU = "gpu";
    static final String VISIBLE_DEVICES = "CUDA_VISIBLE_DEVICES";

    /** The addresses that this process uses, once there are any. */
    private static @Nullable List<String> used;

    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private static final Map<String, String> SET = new ConcurrentHashMap<>();

    private AssignedGpu() {}

    /** Returns the variables that show a child process this executor's GPU, which it would not inherit; none if there is no GPU. */
    public static Map<String, String> environment() {
        ofTask();
        return Map.copyOf(SET);
    }

    /** Uses the GPU of the current task, if it has one. A task calls this before it loads a native library. */
    public static void ofTask() {
        TaskContext task = TaskContext.get();
        if (task != null) {
            use(task.resourcesJMap().get(GPU));
        }
    }

    /** Logs a warning, once, if the current task has a GPU but computes on the device {@code cpu}. */
    public static void warnIfUnused(String device) {
        TaskContext task = TaskContext.get();
        if (task != null && task.resourcesJMap().containsKey(GPU) && device.equals("cpu") && WARNED.add(device)) {
            LOG.warn("This executor was assigned a GPU but computes on the CPU");
        }
    }

    static synchronized void use(@Nullable ResourceInformation gpu) {
        if (gpu == null || gpu.addresses().length == 0) {
            return;
        }
        List<String> addresses = List.of(gpu.addresses());
        if (used == null) {
            used = addresses;
            show(String.join(",", addresses), System.getenv(VISIBLE_DEVICES));
        } else if (!used.contains(addresses.get(0)) && WARNED.add(GPU)) {
            LOG.warn(
                    "A task was assigned GPU {}, but all tasks of this executor use GPU {}; give each executor one GPU",
                    addresses.get(0),
                    used.get(0));
        }
    }

    /**
     * Sets the variable. One GPU that YARN, Kubernetes or the user has put there stays; several, which a worker may pass on to all its
     * executors, do not.
     *
     * @param before the value with which the process was started
     */
    static void show(String addresses, @Nullable String before) {
        // The number that nvidia-smi gives a GPU, which discovery scripts report; CUDA's own puts the fastest first.
        set("CUDA_DEVICE_ORDER", "PCI_BUS_ID");
        boolean stays = before != null && !before.isBlank() && !before.contains(",");
        if (!stays) {
            set(VISIBLE_DEVICES, addresses);
        }
        LOG.info("Granted GPU {}; {} = {}", addresses, VISIBLE_DEVICES, stays ? before + ", as it was" : addresses);
    }

    /** Java's own copy of the environment stays as it was; native libraries read this one. */
    private static void set(String name, String value) {
        SET.put(name, value);
        try {
            Function.getFunction("c", "setenv").invokeInt(new Object[] {name, value, 1});
        } catch (NoClassDefFoundError e) {
            LOG.debug("{} is not set, because the core jar has no native library that would read it", name, e);
        }
    }
}
