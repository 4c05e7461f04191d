package org.quorumsgd.training.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.backend.python.DeviceMemory;
import org.quorumsgd.backend.python.ModelSize;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.platform.resources.Machine;

final class WorkerNeedsTest {
    private static final double MIB = 1 << 20;

    /** A vector takes 400 MiB. */
    private static final ModelSize SIZE = new ModelSize(100 << 20, true, 200 << 20, 0, 0, true, 2000 * MIB);

    private static void admit(String overhead, double freeMib, boolean isDiskInMemory) {
        Configuration two = ConfigurationLoader.fromText(
                "model.python = \"m.py:f\", data.path = t.csv, agents = 2", "test", List.of());
        SparkConf conf = new SparkConf(false).setMaster("yarn").set("spark.executor.memoryOverhead", overhead);
        WorkerNeeds.admission(two, GrantedMemory.of(conf, 0, 2))
                .check(SIZE, new Machine(1e12, "/local", freeMib * MIB, isDiskInMemory));
    }

    @Test
    void oneLineNamesAllSettingsWithValuesThatAreThenAccepted() {
        assertThatThrownBy(() -> admit("384m", 1000, false))
                .hasMessage(
                        "Invalid spark.executor.memoryOverhead: 384.0 MiB (expected at least 2650.0 MiB for the Python workers of 1 agent, and more for the activations);"
                                + " Invalid spark.local.dir: 1000.0 MiB free in /local (expected at least 6400.0 MiB for the vectors of 1 agent)");
        assertThatCode(() -> admit("2650m", 6400, false)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "7000, 1, 1, 2",
        "9000, 1, 0.25, 1",
        "7700, 1, 1, 1",
        "7000, 4, 1, 8",
        "7000, 4, 0.5, 8",
        "9000, 4, 0.5, 4"
    })
    void anExecutorHoldsTheAgentsThatFitIntoAllItsGpus(double peakMib, int gpus, double amount, int agents) {
        Configuration sgd = ConfigurationLoader.fromText(
                "model.python = \"m.py:f\", data.path = t.csv, agents = 8, algorithm = local-sgd", "test", List.of());
        SparkConf conf = new SparkConf(false)
                .setMaster("yarn")
                .set("spark.executor.cores", "8")
                .set("spark.executor.resource.gpu.amount", Integer.toString(gpus))
                .set("spark.task.resource.gpu.amount", Double.toString(amount));
        Machine machine = new Machine(1e12, "/local", 1e12, false);
        DeviceMemory gpu = new DeviceMemory(peakMib * MIB, 16000 * MIB);

        WorkerNeeds needs = new WorkerNeeds(sgd, SIZE, machine, gpu, 0, 0, true, false, new MemoryEstimate(0, 0, 0));

        assertThat(needs.agentsOnGpus(conf)).isEqualTo(agents);
    }

    @Test
    void filesOnATmpfsCountAsMemory() {
        assertThatThrownBy(() -> admit("384m", 6400, true)).hasMessageContaining("at least 9050.0 MiB");
    }
}
