package org.quorumsgd.training.preflight;

import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.platform.resources.DynamicAllocation;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.training.experiment.Experiment;

/**
 * The executors that a run needs under dynamic allocation.
 *
 * @param fewest on fewer, its agents may not fit into memory
 * @param wanted on so many, each agent has a task slot or a GPU and enough memory, as far as the maximum allows
 */
public record NeededExecutors(int fewest, int wanted) {
    public static NeededExecutors of(
            Experiment experiment, ChosenPlacement placement, String output, SparkContext context) {
        SparkConf conf = context.getConf();
        GrantedCompute compute = GrantedCompute.of(conf);
        int agentsEach =
                compute.gpus() > 0 && experiment.workload().agentMemory().isNative()
                        ? 1
                        : compute.slots(ClusterSize.tasksOfAnExecutor(conf, ClusterSize.running(context)));
        return of(
                experiment.agents(),
                agentsEach,
                DynamicAllocation.maximum(conf),
                executors -> MemoryNeeds.of(
                                experiment,
                                placement,
                                conf.clone().set(DynamicAllocation.MAXIMUM, Integer.toString(executors)),
                                (double) Runtime.getRuntime().maxMemory())
                        .writingTo(output, context.hadoopConfiguration()));
    }

    /** Takes the memory check for each number of executors. */
    static NeededExecutors of(int agents, int agentsEach, int maximum, IntFunction<MemoryPreflight> memory) {
        int most = Math.min(agents, maximum);
        int unavoidable = memory.apply(most).warnings().size();
        int fewest = first(most, executors -> memory.apply(executors).fits());
        int ample = first(most, executors -> memory.apply(executors).warnings().size() <= unavoidable);
        int bySlots = Math.min(most, (agents + agentsEach - 1) / agentsEach);
        return new NeededExecutors(Math.max(fewest, ample), Math.max(bySlots, Math.max(fewest, ample)));
    }

    /** Finds the smallest sufficient number by bisection. */
    private static int first(int most, IntPredicate suffices) {
        int low = 1;
        int high = most;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (suffices.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
