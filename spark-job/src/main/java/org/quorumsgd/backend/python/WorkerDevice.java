package org.quorumsgd.backend.python;

import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;

/** Finds out on which kind of device Python workers compute, without a model or data. */
public final class WorkerDevice {
    private WorkerDevice() {}

    /**
     * Starts a worker in each of so many tasks, and returns whether any of them computes on the CPU.
     *
     * @throws InvalidInputException if Python cannot be started, or its PyTorch cannot use the GPU that it is given
     */
    public static boolean isCpu(JavaSparkContext context, Configuration configuration, int tasks) {
        return Tasks.run(
                        context,
                        Interpreter.of(context.sc(), configuration),
                        configuration,
                        tasks,
                        "device",
                        (worker, task) -> worker.ask(String.class, "device_type"))
                .contains("cpu");
    }
}
