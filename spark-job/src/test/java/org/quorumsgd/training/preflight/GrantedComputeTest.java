package org.quorumsgd.training.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.agent.Place;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.engine.ComputeThreads;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.platform.resources.GrantedMemory;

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

    /** Spark 4.3 divides exactly and rounds down. With doubles, 7 / 0.07 would be 99. */
    @ParameterizedTest
    @CsvSource({
        "4, 0.5, 8",
        "7, 0.07, 100",
        "4, 1.5, 2",
        "4, ' 2.0 ', 2",
        "1, 0.3, 3",
        "2, 5E-1, 4",
        "4, 1e-9, 2147483647"
    })
    void aTaskMayTakeAFractionOfACore(String cores, String cpus, int tasks) {
        SparkConf conf = yarn().set("spark.executor.cores", cores).set("spark.task.cpus", cpus);

        assertThat(GrantedCompute.tasksAtATime(conf)).isEqualTo(tasks);
        assertThat(ComputeThreads.taskSlots(conf, 64)).isEqualTo(tasks);
        assertThat(ClusterSize.of(conf.set("spark.executor.instances", "3"), List.of())
                        .slots())
                .isEqualTo(Math.min(Integer.MAX_VALUE, 3L * tasks));
    }

    @Test
    void aFractionIsShownAsItIsAndDoesNotAddUpOverExecutors() {
        SparkConf conf =
                new SparkConf(false).setMaster("local-cluster[4,1,1024]").set("spark.task.cpus", "0.60");

        assertThat(GrantedCompute.of(conf).rows().get("cores")).contains(", 0.6 per active agent");
        assertThat(GrantedCompute.of(conf).warnings()).isEmpty();
        assertThat(ClusterSize.of(conf, List.of(1)).executors()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "NaN", "half", "1e100000000"})
    void otherAmountsOfCoresAreRefused(String cpus) {
        assertThatThrownBy(() -> GrantedCompute.of(yarn().set("spark.task.cpus", cpus)))
                .isInstanceOf(InvalidInputException.class)
                .hasMessage("Invalid spark.task.cpus: " + cpus + " (expected a number from 0.000000001 to 2147483647)");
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
