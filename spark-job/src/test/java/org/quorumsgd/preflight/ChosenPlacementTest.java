package org.quorumsgd.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Problems;
import org.quorumsgd.experiment.Experiment;

final class ChosenPlacementTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    local                   | placement=auto                  | DRIVER
                    local[*]                | placement=auto                  | DRIVER
                    local[2]                | placement=packed                | DRIVER
                    local[2]                | placement=spread                | TASKS
                    local[2,4]              | placement=auto                  | TASKS
                    local[2,4]              | placement=packed                | ONE_TASK
                    local-cluster[2,1,1024] | placement=auto                  | TASKS
                    yarn                    | placement=auto                  | TASKS
                    yarn                    | placement=packed                | ONE_TASK
                    local[2]                | deadline.action=quorum-fraction | TASKS
                    """)
    void agentsLiveInOneJvmWhereNothingIsLostByItOrTheyAreToldTo(
            String master, String setting, ChosenPlacement.Place place) {
        ChosenPlacement chosen = chosen(master, setting);
        assertThat(chosen.place()).isEqualTo(place);
        assertThat(problems(chosen)).isEmpty();
    }

    @Test
    void aRunIsNotOneTaskWhereSparkWouldCopyThatTask() {
        Configuration packed = ConfigurationLoader.fromText("placement = packed", "test", List.of());
        SparkConf conf = conf("yarn").set("spark.speculation", "true");
        assertThat(ChosenPlacement.of(packed, conf).place()).isEqualTo(ChosenPlacement.Place.ONE_TASK);

        ChosenPlacement copied =
                ChosenPlacement.of(packed, conf.set("spark.speculation.task.duration.threshold", "1min"));
        assertThat(copied.possible()).isFalse();
        assertThat(copied.reason()).contains("second copy");
    }

    @Test
    void whatCannotBePackedIsAProblem() {
        assertThat(problems(chosen("yarn", "placement=packed", "deadline.action=quorum-fraction")))
                .containsExactly("Invalid placement: packed (expected auto or spread, because deadline.action ="
                        + " quorum-fraction leaves late tasks behind)");
    }

    @Test
    void soIsWhatCannotBeSharded() {
        assertThat(problems(chosen("yarn", "placement=sharded", "clock=virtual")))
                .containsExactly(
                        "Invalid placement: sharded (expected auto or spread, because asynchronous agents commit to the driver)");
    }

    /** 40 MB an agent. */
    @ParameterizedTest
    @CsvSource({
        "yarn, 4, SHARDS, the driver would add about 622 ms",
        "'local[2,4]', 4, TASKS, sharded would be faster",
        "yarn, 1000, SHARDS, too little memory",
        "local[2], 1000, DRIVER, one JVM"
    })
    void onAClusterWhatTheDriverCannotHoldIsSharded(
            String master, int agents, ChosenPlacement.Place place, String why) {
        Configuration configuration = ConfigurationLoader.fromText(
                "problem = quadratic, quadratic.dimension = 10000000, batch-size = 1",
                "test",
                List.of("agents=" + agents));
        ChosenPlacement chosen = ChosenPlacement.of(
                Experiment.prepare(configuration, new org.apache.hadoop.conf.Configuration(false)), conf(master));

        assertThat(chosen.place()).isEqualTo(place);
        assertThat(chosen.text()).contains(why);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    agents = 2                           |                                      | TASKS
                    agents = 32                          |                                      | SHARDS
                    agents = 32, coupling.period = 50000 |                                      | TASKS
                    agents = 32, placement = spread      |                                      | TASKS
                    agents = 32, behaviour = 2           |                                      | TASKS
                    agents = 32, clock = virtual         |                                      | TASKS
                    agents = 32                          | spark.dynamicAllocation.enabled=true | TASKS
                    agents = 32                          | spark.executor.resource.gpu.amount=1 | TASKS
                    """)
    void soIsWhatTheDriverWouldSlowDown(String settings, String spark, ChosenPlacement.Place place) {
        Configuration configuration = ConfigurationLoader.fromText(
                "problem = quadratic, quadratic.dimension = 116804, batch-size = 8, " + settings, "test", List.of());
        SparkConf conf = conf("yarn");
        if (spark != null) {
            String[] pair = spark.split("=", 2);
            conf.set(pair[0], pair[1]);
        }
        Experiment experiment = Experiment.prepare(configuration, new org.apache.hadoop.conf.Configuration(false));

        assertThat(ChosenPlacement.of(experiment, conf).place()).isEqualTo(place);
    }

    /** 4 agents with minibatches of 1: a round multiplies 4 times for each coordinate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    yarn                    | true  | 1000      | ONE_TASK
                    yarn                    | false | 1000      | TASKS
                    local-cluster[2,1,1024] | false | 1000      | ONE_TASK
                    yarn                    | true  | 10000000  | SHARDS
            yarn                    | true  | 100000000 | SHARDS
                    local[2]                | true  | 1000      | DRIVER
                    """)
    void onAClusterSmallRunsOfABatchAreOneTask(
            String master, boolean shared, int dimension, ChosenPlacement.Place place) {
        Configuration configuration = ConfigurationLoader.fromText(
                "problem = quadratic, agents = 4, batch-size = 1", "test", List.of("quadratic.dimension=" + dimension));
        Experiment experiment = Experiment.prepare(configuration, new org.apache.hadoop.conf.Configuration(false));
        assertThat(ChosenPlacement.ofBatch(experiment, conf(master), shared).place())
                .isEqualTo(place);
    }

    private static SparkConf conf(String master) {
        return new SparkConf(false).set("spark.master", master);
    }

    private static ChosenPlacement chosen(String master, String... settings) {
        return ChosenPlacement.of(ConfigurationLoader.fromText("", "test", List.of(settings)), conf(master));
    }

    private static List<String> problems(ChosenPlacement chosen) {
        Problems problems = new Problems();
        chosen.check(problems);
        return problems.lines();
    }
}
