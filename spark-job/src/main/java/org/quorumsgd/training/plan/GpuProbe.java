package org.quorumsgd.training.plan;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.util.Utils;
import org.quorumsgd.agent.Place;
import org.quorumsgd.backend.python.WorkerDevice;
import org.quorumsgd.backend.saved.ModelFamily;
import org.quorumsgd.backend.saved.NativeBackends;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.engine.AssignedGpu;
import org.quorumsgd.training.workload.CpuFallback;
import scala.Tuple3;

/**
 * Asks the executors whether a model's backend can use their GPUs. It reads no data.
 *
 * @param context is not started if the configuration gives the answer
 * @param executors the number of tasks; with more than one per executor, dynamic allocation would add executors for them
 */
record GpuProbe(Supplier<JavaSparkContext> context, IntSupplier executors) {
    /** Returns the settings on which the answer depends. */
    static List<Object> keyOf(Configuration configuration) {
        return List.of(
                configuration.value(Keys.PROBLEM),
                configuration.computesInJava(),
                configuration.value(Keys.MODEL_BACKEND),
                configuration.value(Keys.MODEL_PYTHON).isPresent(),
                configuration.value(Keys.PYTHON_DEVICE));
    }

    /** Returns who would compute on the CPU, if anyone. */
    Optional<CpuFallback> fallback(Configuration configuration) {
        if (configuration.value(Keys.PROBLEM) == ProblemName.QUADRATIC) {
            return everywhere("problem = quadratic uses no GPU; request none");
        }
        if (configuration.computesInJava()) {
            return everywhere("the table preset runs in plain Java; request no GPUs, or set model.backend = torch");
        }
        if (configuration.value(Keys.MODEL_PYTHON).isPresent()) {
            String device = configuration.value(Keys.PYTHON_DEVICE);
            return device.equals("cpu")
                            || inJob(() -> WorkerDevice.isCpu(context.get(), configuration, executors.getAsInt()))
                    ? everywhere("python.device is " + device + "; set it to cuda")
                    : Optional.empty();
        }

        ModelFamily.of(configuration).requireBackend(configuration);
        return inJob(() -> ask(configuration.value(Keys.MODEL_BACKEND)));
    }

    private static Optional<CpuFallback> everywhere(String cause) {
        return Optional.of(new CpuFallback(List.of(), cause));
    }

    private <T> T inJob(Supplier<T> job) {
        context.get().setJobDescription("quorum · checking the executors' GPUs");
        try {
            return TaskErrors.unwrapped(job);
        } finally {
            context.get().setJobDescription(null);
        }
    }

    private Optional<CpuFallback> ask(Backend backend) {
        int tasks = executors.getAsInt();
        List<Tuple3<String, String, String>> obstacles = context.get()
                .parallelize(Collections.nCopies(tasks, 0), tasks)
                .flatMap(task -> {
                    AssignedGpu.ofTask();
                    return NativeBackends.gpuObstacle(backend)
                            .map(cause -> new Tuple3<>(
                                    Utils.localHostName(), SparkEnv.get().executorId(), cause))
                            .stream()
                            .iterator();
                })
                .collect();
        List<Place> places = obstacles.stream()
                .map(each -> new Place(each._1(), each._2(), "cpu"))
                .toList();
        return obstacles.stream().findFirst().map(first -> new CpuFallback(places, first._3()));
    }
}
