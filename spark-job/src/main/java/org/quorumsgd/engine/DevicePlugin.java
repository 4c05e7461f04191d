package org.quorumsgd.engine;

import java.util.Map;
import org.apache.spark.api.plugin.DriverPlugin;
import org.apache.spark.api.plugin.ExecutorPlugin;
import org.apache.spark.api.plugin.PluginContext;
import org.apache.spark.api.plugin.SparkPlugin;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/** Selects an executor's GPU when the executor starts, before any task can load a native library; see {@link AssignedGpu}. */
public final class DevicePlugin implements SparkPlugin {

    /** There is none. */
    @Override
    public @Nullable DriverPlugin driverPlugin() {
        return null;
    }

    @Override
    public ExecutorPlugin executorPlugin() {
        return new ExecutorPlugin() {
            @Override
            public void init(PluginContext context, Map<String, String> nothing) {
                try {
                    AssignedGpu.use(context.resources().get(AssignedGpu.GPU));
                } catch (InvalidInputException e) {
                    // Spark would start the executor again and again. Its first task reports this to the driver.
                }
            }
        };
    }
}
