package org.quorumsgd.training.session;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.apache.commons.lang3.time.DurationFormatUtils;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.ExecutorWait;
import org.quorumsgd.engine.Placement;
import org.quorumsgd.engine.sharding.Residents;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.platform.resources.ClusterSize;
import org.slf4j.LoggerFactory;

/** Holds a run back until its agents fit into the executors that there are. */
final class ExecutorRoom {
    private static final Duration WITHOUT_TIMEOUT = Duration.ofMinutes(10);

    private ExecutorRoom() {}

    /** The need is an estimate, so after a while the run tries with fewer. Spark itself waits for the first executor. */
    static void awaitMemory(JavaSparkContext context, int fewest, Interruption interruption, RunConsole console) {
        BooleanSupplier areEnough =
                () -> Math.max(1, ClusterSize.running(context.sc()).size()) >= fewest;
        if (areEnough.getAsBoolean()) {
            return;
        }
        ExecutorWait wait = new ExecutorWait(context, interruption::requested);
        Duration limit = wait.timeout().orElse(WITHOUT_TIMEOUT);
        console.note("Waiting up to " + DurationFormatUtils.formatDurationWords(limit.toMillis(), true, true) + " for "
                + fewest + " executors, because the agents do not fit into the memory of fewer");
        context.parallelize(List.of(0), 1).count(); // dynamic allocation begins with the first job
        wait.until(areEnough, limit);
    }

    /**
     * @param agentsEach that fit into one executor
     * @throws InvalidInputException if the application has not asked for enough executors, or they do not come in time
     */
    static void awaitGpus(JavaSparkContext context, int agents, int agentsEach, Residents residents) {
        int needed = (agents + agentsEach - 1) / agentsEach;
        String why = "the GPU memory of one holds only " + agentsEach + " of the " + agents + " agents";
        int asked = ClusterSize.of(context.sc()).executors();
        if (!residents.hasRestarted()
                && asked < needed
                && context.sc().executorAllocationManager().isEmpty()) {
            throw tooFew(asked, needed + ", because " + why + "; or lower agents or micro_batch_size");
        }
        BooleanSupplier areEnough = () -> Placement.executors(context) >= needed;
        if (!areEnough.getAsBoolean()) {
            LoggerFactory.getLogger(ExecutorRoom.class).warn("The run waits for {} executors, because {}", needed, why);
            ExecutorWait wait = new ExecutorWait(context, residents::isStopped);
            if (!wait.until(areEnough, wait.timeout().orElse(ChronoUnit.FOREVER.getDuration()))) {
                throw wait.isCancelled()
                        ? new CancellationException("The wait for executors was interrupted")
                        : tooFew(
                                Placement.executors(context),
                                needed + " within " + ExecutorWait.TIMEOUT + ", because " + why);
            }
        }
        residents.insistOnHomes();
    }

    private static InvalidInputException tooFew(int executors, String expected) {
        return InvalidInputException.of("Invalid number of executors: " + executors + " (expected " + expected + ")");
    }
}
