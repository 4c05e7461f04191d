package org.quorumsgd.engine;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.ExecutorAllocationManager;
import org.apache.spark.SparkContext;
import org.slf4j.LoggerFactory;

/**
 * Makes dynamic allocation provide and keep a number of executors until this is closed. The requests of concurrent runs add up.
 *
 * <p>Spark adds executors only while tasks wait for a second without a break, and withdraws its request between two rounds. It also overwrites what
 * {@code requestTotalExecutors} asks for. This class therefore raises the allocation manager's minimum, for which there is no public method.
 */
public final class ExecutorRequest implements AutoCloseable {
    private static final List<ExecutorRequest> OPEN = new ArrayList<>();

    private final SparkContext context;
    private final int executors;

    /** Requests executors in a context that allocates them dynamically. */
    public ExecutorRequest(SparkContext context, int executors) {
        this.context = context;
        this.executors = executors;
        synchronized (OPEN) {
            OPEN.add(this);
            update();
        }
    }

    @Override
    public void close() {
        synchronized (OPEN) {
            OPEN.remove(this);
            update();
        }
    }

    private void update() {
        int all = OPEN.stream()
                .filter(request -> request.context.equals(context))
                .mapToInt(request -> request.executors)
                .sum();
        int minimum = context.conf().getInt("spark.dynamicAllocation.minExecutors", 0);
        int maximum = context.conf().getInt("spark.dynamicAllocation.maxExecutors", Integer.MAX_VALUE);
        try {
            ExecutorAllocationManager manager =
                    context.executorAllocationManager().get();
            synchronized (manager) {
                if (all > 0 && manager.numExecutorsTargetPerResourceProfileId().size() > 1) {
                    throw new IllegalArgumentException("the minimum would hold for each of several resource profiles");
                }
                field("minNumExecutors").setInt(manager, Math.max(minimum, Math.min(all, maximum)));
                if (all > 0) {
                    field("addTime").setLong(manager, System.nanoTime()); // as if tasks had waited long enough
                }
            }
        } catch (ReflectiveOperationException | IllegalArgumentException | LinkageError e) {
            LoggerFactory.getLogger(ExecutorRequest.class)
                    .warn(
                            "This Spark takes no request for executors; set spark.dynamicAllocation.minExecutors={} ({})",
                            executors,
                            e.toString());
        }
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = ExecutorAllocationManager.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
