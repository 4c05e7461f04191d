package org.quorumsgd.training.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.platform.resources.DynamicAllocation;
import org.quorumsgd.platform.resources.Processor;

final class ChosenAgentsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1  | 2   | false | 300        | 20000    | 8   | each member
            64 | 512 | false | 300        | 20000    | 8   | each member
            1  | 1   | false | 720000     | 100000   | 2   | 1 task slot
            3  | 12  | false | 720000     | 100000   | 12  | 12 task slots
            7  | 7   | false | 300000     | 100000   | 6   | 7 task slots
            64 | 512 | false | 720000     | 100000   | 16  | would not be faster
            64 | 512 | false | 1000000000 | 100000   | 256 | would not be faster
            8  | 64  | false | 100000000  | 30000000 | 16  | memory
            4  | 4   | false | 30000      | 4000000  | 2   | each member
            3  | 24  | true  | 720000     | 100000   | 3   | each GPU
            1  | 8   | true  | 300        | 20000    | 1   | each GPU
            """)
    void theScarcestOfSlotsRowsAndMemoryDecides(
            int executors, int slots, boolean gpus, long rows, long parameters, int agents, String reason) {
        ChosenAgents chosen =
                ChosenAgents.of(new ClusterSize(executors, slots, gpus, 0x1p33, 0x1p30), rows, parameters);

        assertThat(chosen.count()).isEqualTo(agents);
        assertThat(chosen.text()).contains(reason, "agents = " + agents);
    }

    @Test
    void givenGroupsDivideTheAgents() {
        assertThat(ChosenAgents.of(new ClusterSize(7, 14, false, 0x1p33, 0x1p30), 10_000_000, 100_000, 4)
                        .count())
                .isEqualTo(12);
    }

    @ParameterizedTest
    @CsvSource({
        "4, 0.125, CPU, 100000000, 32",
        "4, 0.5, CPU, 100000000, 8",
        "4, 0.125, GPU, 100000000, 4",
        "1, 1, CPU, 5000, 8"
    })
    void gpusThatStayUnusedOnlyLimitTheTaskSlots(
            String executors, String share, Processor processor, long rows, int agents) {
        SparkConf conf = on("yarn")
                .set("spark.executor.instances", executors)
                .set("spark.executor.resource.gpu.amount", "1")
                .set("spark.task.resource.gpu.amount", share);

        assertThat(ChosenAgents.of(ClusterSize.of(conf, List.of(8)).usedBy(processor), rows, 20_000)
                        .count())
                .isEqualTo(agents);
    }

    @ParameterizedTest
    @CsvSource({
        "maxExecutors, 200, 256, false",
        "maxExecutors, 3, 12, false",
        "minExecutors, 1, 32, true",
        "minExecutors, 10, 40, true"
    })
    void withDynamicAllocationTheRunningExecutorsDoNotCount(String setting, String value, int agents, boolean assumed) {
        SparkConf conf = on("yarn")
                .set("spark.executor.cores", "4")
                .set("spark.dynamicAllocation.enabled", "true")
                .set("spark.dynamicAllocation." + setting, value);

        for (int running : List.of(0, 1, 50)) {
            ClusterSize cluster = ClusterSize.planned(conf, Collections.nCopies(running, 4));
            assertThat(ChosenAgents.of(cluster, 1_000_000_000, 100_000).count()).isEqualTo(agents);
        }
        assertThat(DynamicAllocation.assumption(conf).isPresent()).isEqualTo(assumed);
    }

    @Test
    void vocabulariesLeaveLessOfTheDriverToAnEnsemble() {
        ClusterSize cluster = new ClusterSize(1, 2, false, 0x1p33, 0x1p30);

        assertThat(List.of(cluster, cluster.besideVocabularies(0x1p29)))
                .map(each -> ChosenAgents.of(each, 300, 1_000_000).count())
                .containsExactly(8, 4);
    }

    private static SparkConf on(String master) {
        return new SparkConf(false).setMaster(master);
    }

    @Test
    void slotsAreThoseOfTheExecutorsThatRunOrAreAskedFor() {
        assertThat(ClusterSize.of(on("local[6]").set("spark.task.cpus", "2"), List.of())
                        .slots())
                .isEqualTo(3);
        assertThat(ClusterSize.of(on("spark://master:7077"), List.of(4, 8)).slots())
                .isEqualTo(12);
        assertThat(ClusterSize.of(on("local-cluster[3,2,1024]"), List.of(2)).slots())
                .isEqualTo(6);
        assertThat(ClusterSize.of(
                        on("yarn").set("spark.executor.instances", "10").set("spark.executor.resource.gpu.amount", "1"),
                        List.of(4)))
                .isEqualTo(new ClusterSize(
                        10, 40, true, 0x1p30, (double) Runtime.getRuntime().maxMemory()));
    }

    @ParameterizedTest
    @CsvSource({
        "8, 32, 0, 100000, 1, 32, task slots",
        "8, 32, 2, 100000, 1, 16, each GPU",
        "8, 32, 0, 2000, 1, 10, the run",
        "8, 32, 0, 50, 1, 2, the run",
        "8, 32, 0, 9000, 1000, 9, an epoch",
        "64, 512, 0, 1000000, 1, 64, more epochs"
    })
    void aPyTorchModelFollowsSlotsGpusAndSteps(
            int executors, int slots, int gpus, double steps, int epochs, int agents, String reason) {
        ChosenAgents chosen = PythonAgents.bySize(
                new ClusterSize(executors, slots, gpus > 0, 0x1p33, 0x1p30), gpus, steps, steps / epochs);

        assertThat(chosen.count()).isEqualTo(agents);
        assertThat(chosen.text()).contains(reason);
    }
}
