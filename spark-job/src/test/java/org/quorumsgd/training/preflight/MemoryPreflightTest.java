package org.quorumsgd.training.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.backend.python.ModelSize;
import org.quorumsgd.cli.InProcess;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.resources.DynamicAllocation;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.platform.resources.Machine;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.ByteSizes;
import org.quorumsgd.training.workload.MemoryEstimate;
import org.quorumsgd.training.workload.NoiseWorkload;
import org.quorumsgd.training.workload.WorkerNeeds;

class MemoryPreflightTest {
    private static final double MIB = 1 << 20;
    private static final double GIB = 1024 * MIB;

    @Test
    void aDriverTooSmallForItsVectorsIsNamedWithItsSettingAndWhatItNeeds() {
        SparkConf yarn = new SparkConf(false)
                .set("spark.master", "yarn")
                .set("spark.executor.instances", "4")
                .set("spark.executor.memory", "8g")
                .set("spark.executor.memoryOverhead", "4g");
        MemoryPreflight preflight = preflight(yarn, 2 * GIB, new MemoryEstimate(GIB, 0, GIB));
        assertThat(problems(preflight))
                .containsExactly("Invalid spark.driver.memory: 2048.0 MiB"
                        + " (expected at least 4300.0 MiB, the driver's vectors of 4 agents)");
    }

    @ParameterizedTest
    @CsvSource({"yarn", "local[4]"})
    void vocabulariesCountInTheDriver(String master) {
        GrantedMemory granted = GrantedMemory.of(new SparkConf(false).setMaster(master), GIB, 4);
        MemoryPreflight preflight =
                new MemoryPreflight(4, MIB, 8, 900 * MIB, new MemoryEstimate(MIB, 0, 0), granted, 0, null, false);

        assertThat(problems(preflight)).isEmpty();
        assertThat(preflight.warnings()).singleElement().asString().contains("spark.driver.memory", "categories");
    }

    @ParameterizedTest
    @CsvSource({"1, 4, 100, 1, 1", "1, 1, 100, 1, 4", "1, 1, 3, 1, 3", "200, 4, 100, 2, 2", "400, 4, 100, 4, 4"})
    void aRunRequestsExecutorsForItsSlotsAndItsMemory(int mebibytes, int slots, int maximum, int fewest, int wanted) {
        SparkConf conf = new SparkConf(false).setMaster("k8s://host").set("spark.dynamicAllocation.enabled", "true");
        MemoryEstimate agent = new MemoryEstimate(mebibytes * MIB, 0, 0);

        assertThat(NeededExecutors.of(
                        4,
                        slots,
                        maximum,
                        executors -> preflight(conf.set(DynamicAllocation.MAXIMUM, "" + executors), 16 * GIB, agent)))
                .isEqualTo(new NeededExecutors(fewest, wanted));
    }

    /** BERT-base with AdamW, as one of four agents. */
    @Test
    void aContainerIsToldItsOverheadAndStorageAndAHostItsNeighbours() {
        Configuration four = ConfigurationLoader.fromText(
                "model.python = \"m.py:f\", data.path = t.csv, agents = 4, algorithm = diloco", "test", List.of());
        ModelSize bert = new ModelSize(110_000_000, true, 220_000_000, 0, 0, true, 3 * GIB);
        Machine machine = new Machine(1e12, "/local", 8 * GIB, false);
        WorkerNeeds needs = new WorkerNeeds(four, bert, machine, null, 0, 0, true, false, new MemoryEstimate(0, 0, 0));
        SparkConf conf = new SparkConf(false).setMaster("k8s://host").set("spark.executor.instances", "4");
        GrantedMemory granted = GrantedMemory.of(conf, GIB, 4);

        MemoryPreflight preflight =
                new MemoryPreflight(4, 0, 0, 0, needs.inFiles(granted, false), granted, 0, needs, true);

        assertThat(preflight.rows())
                .containsEntry("to request", "spark.executor.memoryOverhead = 4g, and in a pod ephemeral-storage: 7Gi");
        assertThat(needs.diskWarning(granted, 1)).isEmpty();
        assertThat(needs.diskWarning(granted, 8)).get().asString().endsWith("vectors of 4 executors on one host");
    }

    /** With AdamW, the optimiser's file has 8 bytes for each parameter: 800 MiB here. */
    @ParameterizedTest
    @CsvSource({
        "s3a://bucket/runs, file:///, 1600",
        "/runs, gs://bucket, 1600",
        "hdfs:///runs, gs://bucket, 0",
        "runs, file:///, 0"
    })
    void eachAgentNeedsRoomForAFileOnItsWayToAnObjectStore(String output, String defaultFiles, double moreMib) {
        Configuration four = ConfigurationLoader.fromText(
                "model.python = \"m.py:f\", data.path = t.csv, agents = 4, algorithm = diloco", "test", List.of());
        ModelSize size = new ModelSize(100 << 20, true, 200 << 20, 0, 0, true, 3 * GIB);
        SparkConf conf = new SparkConf(false).setMaster("k8s://host").set("spark.executor.instances", "2");
        GrantedMemory granted = GrantedMemory.of(conf, GIB, 4);
        Machine tmpfs = new Machine(1e12, "/local", 8 * GIB, true);
        WorkerNeeds needs = new WorkerNeeds(four, size, tmpfs, null, 0, 0, true, false, new MemoryEstimate(0, 0, 0));
        MemoryPreflight plain = new MemoryPreflight(4, 0, 0, 0, needs.inFiles(granted, false), granted, 0, needs, true);
        var hadoop = new org.apache.hadoop.conf.Configuration();
        hadoop.set("fs.defaultFS", defaultFiles);

        MemoryPreflight writing = plain.writingTo(output, hadoop);

        String disk = ByteSizes.text((long) (needs.diskBytes(granted) + moreMib * MIB));
        assertThat(writing.rows()).containsEntry("local disk", "up to " + disk + " for vectors");
        assertThat(problems(writing))
                .singleElement()
                .asString()
                .contains("at least " + disk + " for the vectors of 2 agents");
        assertThat(writing.agent().workerBytes() - plain.agent().workerBytes()).isEqualTo(moreMib / 2 * MIB);
    }

    @Test
    void anExecutorIsCheckedForHeapAndOverhead() {
        SparkConf yarn = new SparkConf(false).set("spark.master", "yarn").set("spark.executor.instances", "2");
        MemoryPreflight preflight = preflight(yarn, 16 * GIB, new MemoryEstimate(GIB, 0, GIB));
        assertThat(problems(preflight))
                .containsExactly(
                        "Invalid spark.executor.memory: 1024.0 MiB (expected at least 2348.0 MiB, the heap of 2 agents)",
                        "Invalid spark.executor.memoryOverhead: 384.0 MiB"
                                + " (expected at least 2298.0 MiB, the off-heap memory of 2 agents)");
    }

    @ParameterizedTest
    @CsvSource({
        "true, minExecutors, 4, 1",
        "true, initialExecutors, 4, 1",
        "true, maxExecutors, 1, 4",
        "true, maxExecutors, 2, 2",
        "true, maxExecutors, 100, 1",
        "false, minExecutors, 4, 2"
    })
    void dynamicAllocationDecidesHowManyAgentsShareAnExecutor(
            boolean enabled, String setting, String value, int agents) {
        SparkConf yarn = new SparkConf(false)
                .set("spark.master", "yarn")
                .set("spark.dynamicAllocation.enabled", String.valueOf(enabled))
                .set("spark.dynamicAllocation." + setting, value);
        assertThat(GrantedMemory.of(yarn, GIB, 4).agents()).isEqualTo(agents);
    }

    @Test
    void pythonWorkersCountInAContainerButNotAgainstTheLimitsOfTheJvm() {
        MemoryEstimate agent = new MemoryEstimate(MIB, 0, 0, 0, GIB);

        assertThat(problems(preflight(new SparkConf(false).set("spark.master", "k8s://host"), 16 * GIB, agent)))
                .containsExactly("Invalid spark.executor.memoryOverhead: 384.0 MiB"
                        + " (expected at least 2298.0 MiB, the Python workers of 2 agents)");
        assertThat(problems(preflight(new SparkConf(false).set("spark.master", "local[4]"), 1.9 * GIB, agent)))
                .noneMatch(problem -> problem.contains("Python"));
    }

    @Test
    void mappedRowsCountWhereYarnCountsThem() {
        MemoryEstimate agent = new MemoryEstimate(MIB, 0, 0, GIB);
        SparkConf yarn = new SparkConf(false).set("spark.master", "yarn");
        assertThat(problems(preflight(yarn, 16 * GIB, agent)))
                .containsExactly("Invalid spark.executor.memoryOverhead: 384.0 MiB (expected at least 2298.0 MiB,"
                        + " the off-heap memory and memory-mapped rows of 2 agents)");

        MemoryPreflight largeHeap = preflight(yarn.clone().set("spark.executor.memory", "4g"), 16 * GIB, agent);
        assertThat(problems(largeHeap)).isEmpty();
        assertThat(largeHeap.warnings()).singleElement().asString().contains("memory-mapped rows");

        yarn.set("spark.hadoop.yarn.nodemanager.container-monitor.procfs-tree.smaps-based-rss.enabled", "true");
        assertThat(problems(preflight(yarn, 16 * GIB, agent))).isEmpty();
        SparkConf kubernetes = new SparkConf(false).set("spark.master", "k8s://host");
        assertThat(problems(preflight(kubernetes, 16 * GIB, agent))).isEmpty();
    }

    @Test
    void checkTellsWhereNativeMemoryStopsInAContainer() {
        SparkConf yarn = new SparkConf(false).set("spark.master", "yarn").set("spark.executor.memory", "4g");
        assertThat(preflight(yarn, GIB, new MemoryEstimate(MIB, 0, MIB)).rows())
                .containsEntry("JavaCPP", "stops at 4505.6 MiB resident, the container's size");
        SparkConf local = new SparkConf(false).set("spark.master", "local[4]");
        assertThat(preflight(local, GIB, new MemoryEstimate(MIB, 0, MIB)).rows())
                .doesNotContainKey("JavaCPP");
    }

    /** 8 GiB less Spark's 300 MiB hold 7 heaps of 1 GiB; 3 GiB less the libraries' 250 MiB 5 networks of 512 MiB. */
    @Test
    void checkTellsHowManyAgentsFit() {
        SparkConf yarn = new SparkConf(false)
                .set("spark.master", "yarn")
                .set("spark.executor.memory", "8g")
                .set("spark.executor.memoryOverhead", "3g");
        assertThat(preflight(yarn, GIB, new MemoryEstimate(GIB, 0, GIB / 2)).rows())
                .containsEntry("agents that fit", "about 5 per executor (heap 7, off-heap 5)");
        assertThat(preflight(yarn, GIB, new MemoryEstimate(GIB, 0, 0)).rows())
                .containsEntry("agents that fit", "about 7 per executor");
        // in local mode the driver's 4,000 MiB of vectors come first
        SparkConf local = new SparkConf(false).set("spark.master", "local[4]");
        assertThat(preflight(local, 8 * GIB, new MemoryEstimate(GIB, 0, GIB)).rows())
                .containsEntry("agents that fit", "about 3 (heap 3, off-heap 7)");
        assertThat(preflight(local, GIB, new MemoryEstimate(GIB, 0, GIB)).rows())
                .containsEntry("agents that fit", "about 0 (heap 0, off-heap 0)");
    }

    @Test
    void anAgentOfAdamHasItsOldAndNewSquaresBeside() {
        assertThat(heapOfAnAgent("adamw") - heapOfAnAgent("nesterov")).isEqualTo(2.0 * Float.BYTES * 1000);
    }

    private static double heapOfAnAgent(String optimiser) {
        Configuration configuration = ConfigurationLoader.fromText(
                "problem = quadratic, quadratic.dimension = 1000, optimiser.name = " + optimiser, "test", List.of());
        return MemoryNeeds.of(
                        new Experiment(configuration, NoiseWorkload.of(configuration), null),
                        new ChosenPlacement(ChosenPlacement.Place.DRIVER, "one JVM", true),
                        new SparkConf(false).setMaster("local[2]"),
                        GIB)
                .agent()
                .heapBytes();
    }

    @Test
    void inLocalModeAgentsAndDriverShareOneHeap() {
        SparkConf local = new SparkConf(false).set("spark.master", "local[4]");
        assertThat(problems(preflight(local, 7 * GIB, new MemoryEstimate(GIB, 0, 0))))
                .containsExactly("Invalid spark.driver.memory: 7168.0 MiB"
                        + " (expected at least 8396.0 MiB, the heap of 4 agents)");
        assertThat(problems(preflight(local, 9 * GIB, new MemoryEstimate(GIB, 0, 0))))
                .isEmpty();
    }

    @Test
    void whatFitsWithoutRoomForSparkAndLibrariesIsAWarning() {
        SparkConf standalone =
                new SparkConf(false).set("spark.master", "spark://host:7077").set("spark.executor.memory", "1200m");
        MemoryPreflight tight = preflight(standalone, 16 * GIB, new MemoryEstimate(GIB, 0, GIB));
        assertThat(problems(tight)).isEmpty();
        assertThat(tight.warnings())
                .containsExactly(
                        "spark.executor.memory = 1200.0 MiB may be too small: about 1324.0 MiB is needed for the heap of 1 agent",
                        "spark.executor.memory = 1200.0 MiB may be too small:"
                                + " about 1274.0 MiB is needed for the off-heap memory of 1 agent");
        assertThat(preflight(standalone.set("spark.executor.memory", "2g"), 16 * GIB, new MemoryEstimate(GIB, 0, GIB))
                        .warnings())
                .isEmpty();
    }

    @Test
    void aModelLargerThanThisProcessIsRefusedWithCode2BeforeAnyWork(@TempDir Path directory) throws IOException {
        Path conf = Files.writeString(
                directory.resolve("run.conf"),
                "problem = quadratic, agents = 2, rounds = 3, optimiser.name = sgd, theory.lanczos-steps = 0,"
                        + " quadratic.dimension = 500000000, output.dir = \"" + directory.resolve("out") + "\"");
        for (String command : List.of("train", "check")) {
            InProcess run = InProcess.run(command, conf.toString());
            assertThat(run.exitCode()).as("%s", run).isEqualTo(ExitCode.INVALID_INPUT.code);
            assertThat(run.err()).singleElement().asString().startsWith("Invalid spark.driver.memory: ");
            assertThat(directory.resolve("out")).doesNotExist();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "downpour, sgd, 26",
        "downpour, nesterov, 38",
        "qsgd, sgd, 30",
        "easgd, nesterov, 42",
        "gem, sgd, 42",
    })
    void onAClockTheDriverHoldsTheAgentsWorksToo(String algorithm, String optimiser, long vectors) {
        Configuration configuration = ConfigurationLoader.fromText(
                "problem = quadratic, agents = 4, clock = virtual",
                "text",
                List.of("algorithm=" + algorithm, "optimiser.name=" + optimiser));
        Experiment experiment = new Experiment(configuration, NoiseWorkload.of(configuration), null);
        SparkConf yarn = new SparkConf(false).set("spark.master", "yarn");
        assertThat(MemoryNeeds.of(experiment, ChosenPlacement.of(experiment, yarn), yarn, GIB)
                        .driverVectors())
                .isEqualTo(vectors);
    }

    /** 4 agents, 8 vectors of 500 MiB on the driver. */
    private static MemoryPreflight preflight(SparkConf conf, double driverHeap, MemoryEstimate agent) {
        return new MemoryPreflight(4, 500 * MIB, 8, 0, agent, GrantedMemory.of(conf, driverHeap, 4), 0, null, false);
    }

    private static List<String> problems(MemoryPreflight preflight) {
        Problems problems = new Problems();
        preflight.check(problems);
        return problems.lines();
    }
}
