package org.quorumsgd.training.preflight;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.quorumsgd.agent.Place;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.training.workload.CpuFallback;

/**
 * What Spark's settings say about GPUs, and whether training on the CPU is therefore a warning or an error.
 *
 * @param granted the GPUs of an executor; none in local mode, where agents use the machine's GPU without a grant
 */
public record GpuRequest(int granted, boolean isRequired) {
    private static final String REQUIRED = "spark.quorum.gpu.required";

    /** @throws InvalidInputException if GPUs are required on a cluster, but none are requested */
    public static GpuRequest of(SparkConf conf) {
        String required = conf.get(REQUIRED, "false").strip();
        if (!required.matches("(?i)true|false")) {
            throw InvalidInputException.of("Invalid " + REQUIRED + ": " + required + " (expected true or false)");
        }
        GpuRequest request = new GpuRequest(GrantedCompute.of(conf).gpus(), Boolean.parseBoolean(required));
        if (request.isRequired
                && request.granted == 0
                && !conf.get("spark.master", "local").matches("local(\\[.*)?")) {
            throw InvalidInputException.of(
                    "Invalid " + GrantedCompute.GPUS + ": 0 (expected 1 with " + REQUIRED + " = true)");
        }
        return request;
    }

    public boolean expectsGpus() {
        return granted > 0 || isRequired;
    }

    /**
     * Returns the warning about a fallback.
     *
     * @throws InvalidInputException if GPUs are required
     */
    public String warning(CpuFallback fallback) {
        if (isRequired) {
            throw InvalidInputException.of("Invalid device: " + fallback.text() + " (expected a GPU with " + REQUIRED
                    + " = true, but " + fallback.cause() + ")");
        }
        return GrantedCompute.GPUS + " = " + granted + ", but " + fallback.text() + " (" + fallback.cause() + ")";
    }

    /** Returns or throws the {@link #warning} about those places of a round that have computed on the CPU, if there are any. */
    public Optional<String> unusedGpus(Collection<Place> places) {
        List<Place> onCpu =
                places.stream().filter(place -> place.device().equals("cpu")).toList();
        return expectsGpus() && !onCpu.isEmpty()
                ? Optional.of(
                        warning(
                                new CpuFallback(
                                        onCpu,
                                        "it lacks the GPU build, CUDA's libraries or NVIDIA's driver, or a TorchScript makes tensors on the CPU; see docs/gpu.md")))
                : Optional.empty();
    }
}
