package org.quorumsgd.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.Place;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.resources.GrantedCompute;
import org.quorumsgd.resources.GrantedMemory;

class GrantedComputeTest {
    @Test
    void severalGpusAnExecutorAreRefused() {
        Problems problems = new Problems();
        GrantedCompute.of(yarn().set("spark.executor.resource.gpu.amount", "2")).check(problems);
        assertThat(problems.lines())
                .containsExactly("Invalid spark.executor.resource.gpu.amount: 2"
                        + " (expected 1: all agents of an executor compute on its one GPU; ask for more executors)");
    }

    @Test
    void aGpuThatAnExecutorDoesNotUseIsAWarningOrIfRequiredAnError() {
        SparkConf conf = yarn().set("spark.executor.resource.gpu.amount", "1");
        GpuRequest granted = GpuRequest.of(conf);
        GpuRequest required = GpuRequest.of(conf.set("spark.quorum.gpu.required", "true"));
        Place onGpu = new Place("a", "1", "NVIDIA L4, 22.5 GiB");
        Place onCpu = new Place("b", "2", "cpu");

        assertThat(granted.unusedGpus(List.of(onGpu, onCpu, onCpu)).orElseThrow())
                .contains("executor 2 on b computes on the CPU (", "GPU build");
        assertThat(granted.unusedGpus(List.of(onGpu))).isEmpty();
        assertThat(GrantedCompute.of(conf).warnings())
                .as("the driver needs no GPU")
                .isEmpty();
        assertThat(GpuRequest.of(yarn()).unusedGpus(List.of(onCpu))).isEmpty();
        assertThat(required.unusedGpus(List.of(onGpu))).isEmpty();
        assertThatThrownBy(() -> required.unusedGpus(List.of(onGpu, onCpu)))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageStartingWith("Invalid device: executor 2 on b computes on the CPU (expected a GPU");
    }

    @Test
    void aClusterThatRequiresGpusMustRequestThem() {
        assertThatThrownBy(() -> GpuRequest.of(yarn().set("spark.quorum.gpu.required", "true")))
                .hasMessage(
                        "Invalid spark.executor.resource.gpu.amount: 0 (expected 1 with spark.quorum.gpu.required = true)");
        assertThatThrownBy(() -> GpuRequest.of(yarn().set("spark.quorum.gpu.required", "yes")))
                .hasMessage("Invalid spark.quorum.gpu.required: yes (expected true or false)");
    }

    @Test
    void coresThatNoThreadUsesAreAWarning() {
        SparkConf conf = yarn().set("spark.task.cpus", "4");
        assertThat(GrantedCompute.of(conf).warnings())
                .singleElement()
                .asString()
                .endsWith("are idle");
        assertThat(GrantedCompute.of(conf.set("spark.executorEnv.OMP_NUM_THREADS", "4,2"))
                        .warnings())
                .isEmpty();
    }

    @Test
    void checkTellsCoresThreadsAndGpus() {
        SparkConf conf = yarn().set("spark.executor.cores", "2")
                .set("spark.executor.resource.gpu.amount", "1")
                .set("spark.task.resource.gpu.amount", "0.5");
        assertThat(GrantedCompute.of(conf).rows())
                .containsExactly(
                        entry("cores", "2, 1 per active agent (spark.task.cpus), OpenMP threads 1"),
                        entry("GPUs", "1 per executor, 0.5 per active agent"));
        assertThat(GrantedCompute.of(new SparkConf(false).set("spark.master", "local[3]"))
                        .rows())
                .containsKey("cores")
                .extractingByKey("cores")
                .asString()
                .startsWith("3, ");
    }

    @Test
    void inAContainerJavaCppStopsAtItsSizeAndTheUsersOwnLimitCounts() {
        String options = "spark.executor.defaultJavaOptions";
        SparkConf conf = yarn().set("spark.executor.memory", "1g")
                .set("spark.executor.memoryOverhead", "1g")
                .set(options, "-Dorg.bytedeco.javacpp.maxphysicalbytes=3g");
        GrantedMemory.limitNative(conf);
        assertThat(List.of(conf.get(options).split(" ")))
                .containsExactly(
                        "-Dorg.bytedeco.javacpp.maxbytes=2147483648",
                        "-Dorg.bytedeco.javacpp.maxphysicalbytes=2147483648",
                        "-Dorg.bytedeco.javacpp.maxphysicalbytes=3g");
        SparkConf standalone = new SparkConf(false).set("spark.master", "spark://host:7077");
        GrantedMemory.limitNative(standalone);
        assertThat(standalone.contains(options)).isFalse();
    }

    private static SparkConf yarn() {
        return new SparkConf(false).set("spark.master", "yarn");
    }
}
