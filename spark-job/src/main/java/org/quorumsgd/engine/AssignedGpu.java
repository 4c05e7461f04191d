package org.quorumsgd.engine;

import com.sun.jna.Function;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.resource.ResourceInformation;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the native libraries of an executor use the GPU that Spark assigned, by setting {@code CUDA_VISIBLE_DEVICES} before they load.
 * Spark only names the GPU and hides none. The JVM uses one GPU: the first that is assigned to it or to one of its tasks.
 * Child processes may each use another.
 */
public final class AssignedGpu {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedGpu.class);
    static final String GPU = "gpu";

    /** Spark tells a task only its own GPUs, and fills one with fractional tasks before the next. This is the one name of all of them. */
    static final String ALL_RESOURCES = "org$apache$spark$executor$CoarseGrainedExecutorBackend$$_resources";

    /** The addresses that this process uses, once there are any. */
    private static @Nullable List<String> used;

    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private AssignedGpu() {}

    /** Returns the GPUs of this executor that child processes may use, the current task's first. */
    public static List<String> addresses() {
        ofTask();
        TaskContext task = TaskContext.get();
        return withOthers(
                task == null ? List.of() : addressesOf(task.resourcesJMap().get(GPU)));
    }

    private static List<String> addressesOf(@Nullable ResourceInformation gpu) {
        return gpu == null ? List.of() : List.of(gpu.addresses());
    }

    /** Appends the executor's other addresses. */
    private static List<String> withOthers(List<String> own) {
        return Stream.concat(own.stream(), ofExecutor().stream()).distinct().toList();
    }

    private static List<String> ofExecutor() {
        SparkEnv env = SparkEnv.get();
        if (env == null || env.executorBackend().isEmpty()) {
            return List.of();
        }
        try {
            Object backend = env.executorBackend().get();
            @SuppressWarnings("unchecked")
            var resources = (scala.collection.Map<String, ResourceInformation>)
                    backend.getClass().getMethod(ALL_RESOURCES).invoke(backend);
            return resources.contains(GPU) ? addressesOf(resources.apply(GPU)) : List.of();
        } catch (ReflectiveOperationException e) {
            LOG.debug("In local mode, and in a Spark without that method, workers take the GPUs of their tasks", e);
            return List.of();
        }
    }

    /**
     * Shows a child process one of the granted GPUs, by changing the variables that it would inherit.
     *
     * @throws InvalidInputException if those hide it
     */
    public static void showToChild(String address, List<String> granted, Map<String, String> variables) {
        variables.putAll(VisibleGpus.variables(List.of(address), granted, variables.get(VisibleGpus.VARIABLE)));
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
        List<String> addresses = addressesOf(gpu);
        if (addresses.isEmpty()) {
            return;
        }
        if (used == null) {
            show(addresses, System.getenv(VisibleGpus.VARIABLE));
            used = addresses;
        } else if (!used.contains(addresses.get(0)) && WARNED.add(GPU)) {
            LOG.warn(
                    "A task was assigned GPU {}, but all models of this executor except those in Python workers use GPU {}",
                    addresses.get(0),
                    used.get(0));
        }
    }

    /** @param inherited the visible devices with which the process was started */
    static void show(List<String> addresses, @Nullable String inherited) {
        Map<String, String> variables = VisibleGpus.variables(addresses, withOthers(addresses), inherited);
        variables.forEach(AssignedGpu::set);
        LOG.info(
                "Granted GPU {}; {} = {}",
                String.join(",", addresses),
                VisibleGpus.VARIABLE,
                variables.getOrDefault(VisibleGpus.VARIABLE, inherited + ", as it was"));
    }

    /** Java's own copy of the environment stays as it was; native libraries read this one. */
    private static void set(String name, String value) {
        try {
            Function.getFunction("c", "setenv").invokeInt(new Object[] {name, value, 1});
        } catch (NoClassDefFoundError e) {
            LOG.debug("{} is not set, because the core jar has no native library that would read it", name, e);
        }
    }
}
