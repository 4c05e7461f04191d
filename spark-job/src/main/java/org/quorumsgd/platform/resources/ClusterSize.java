package org.quorumsgd.platform.resources;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkContext$;
import org.apache.spark.status.api.v1.ExecutorSummary;
import org.quorumsgd.platform.compat.Seqs;
import scala.Option;

/**
 * What an application has to train on: the executors that it has been granted, or those that it has asked for if they are more.
 *
 * @param executors 1 in local mode
 * @param slots the tasks that all of them together run at a time
 * @param hasGpus whether each executor has a GPU
 * @param heapBytes the heap of one executor
 */
public record ClusterSize(int executors, int slots, boolean hasGpus, double heapBytes, double driverHeapBytes) {
    private static final Pattern LOCAL_CLUSTER = Pattern.compile("local-cluster\\[\\s*(\\d+)\\s*,\\s*(\\d+)\\s*,.*");

    public static ClusterSize of(SparkContext context) {
        return of(context.getConf(), running(context));
    }

    /** Returns the size for which agents are chosen. With dynamic allocation, it does not depend on how many executors run now. */
    public static ClusterSize planned(SparkConf conf, List<Integer> running) {
        ClusterSize now = of(conf, running);
        if (!DynamicAllocation.isEnabled(conf)) {
            return now;
        }
        int executors = DynamicAllocation.plannedExecutors(conf);
        long slots = (long) executors * GrantedCompute.of(conf).slots(tasksOfAnExecutor(conf, running));
        return new ClusterSize(
                executors, (int) Math.min(Integer.MAX_VALUE, slots), now.hasGpus, now.heapBytes, now.driverHeapBytes);
    }

    /** Returns, for each executor that has started, the tasks for which it has cores. */
    public static List<Integer> running(SparkContext context) {
        return Seqs.list(context.statusStore().executorList(true)).stream()
                .filter(executor -> !executor.id().equals("driver"))
                .map(ExecutorSummary::maxTasks)
                .toList();
    }

    /** Returns the most executors of the running application that share a host, as far as the driver can tell. */
    public static int mostOnAHost() {
        Option<SparkContext> context = SparkContext$.MODULE$.getActive();
        List<ExecutorSummary> executors = context.isEmpty()
                ? List.of()
                : Seqs.list(context.get().statusStore().executorList(true));
        return executors.stream()
                .filter(executor -> !executor.id().equals("driver"))
                .collect(Collectors.groupingBy(
                        executor -> executor.hostPort().replaceFirst(":\\d+$", ""), Collectors.counting()))
                .values()
                .stream()
                .mapToInt(Long::intValue)
                .max()
                .orElse(1);
    }

    public static int tasksOfAnExecutor(SparkConf conf, List<Integer> running) {
        return Math.max(1, running.stream().min(Integer::compare).orElseGet(() -> GrantedCompute.tasksAtATime(conf)));
    }

    /** @param running the tasks for which each executor that has started has cores */
    public static ClusterSize of(SparkConf conf, List<Integer> running) {
        GrantedMemory memory =
                GrantedMemory.of(conf, (double) Runtime.getRuntime().maxMemory(), 1);
        GrantedCompute compute = GrantedCompute.of(conf);
        int each = tasksOfAnExecutor(conf, running);
        if (memory.local()) {
            return new ClusterSize(1, each, false, memory.heapBytes(), memory.driverHeapBytes());
        }
        int asked = Math.max(askedExecutors(conf), localExecutors(conf));
        long slots = Math.max(
                (long) Math.max(1, asked) * compute.slots(each),
                running.stream().mapToLong(compute::slots).sum());
        return new ClusterSize(
                Math.max(1, Math.max(asked, running.size())),
                (int) Math.min(Integer.MAX_VALUE, slots),
                compute.gpus() > 0,
                memory.heapBytes(),
                memory.driverHeapBytes());
    }

    /** Returns the cluster as agents see it that compute on this processor. GPUs that they do not use do not count. */
    public ClusterSize usedBy(Processor processor) {
        return new ClusterSize(executors, slots, hasGpus && processor == Processor.GPU, heapBytes, driverHeapBytes);
    }

    /** Returns the cluster without the part of the driver's heap that a table's categories take. */
    public ClusterSize besideVocabularies(double bytes) {
        return new ClusterSize(executors, slots, hasGpus, heapBytes, driverHeapBytes - bytes);
    }

    /** Returns the number of executors that a configuration asks for at the start, or 0 if it names none. */
    public static int askedExecutors(SparkConf conf) {
        int asked = conf.getInt("spark.executor.instances", 0);
        if (conf.getBoolean("spark.dynamicAllocation.enabled", false)) {
            for (String setting : List.of("minExecutors", "initialExecutors")) {
                asked = Math.max(asked, conf.getInt("spark.dynamicAllocation." + setting, 0));
            }
        }
        return asked;
    }

    /** Returns the executors of a {@code local-cluster} that may take all of its cores, and otherwise 0. */
    private static int localExecutors(SparkConf conf) {
        Matcher cluster = LOCAL_CLUSTER.matcher(conf.get("spark.master", ""));
        if (!cluster.matches() || conf.contains("spark.cores.max")) {
            return 0;
        }
        int cores = Integer.parseInt(cluster.group(2));
        return Integer.parseInt(cluster.group(1)) * (cores / Math.max(1, conf.getInt("spark.executor.cores", cores)));
    }
}
