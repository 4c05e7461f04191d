package org.quorumsgd.training.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Problems;
import org.quorumsgd.training.experiment.Experiment;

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
    void whatCannotBeShardedIsAProblem() {
        assertThat(problems(chosen("yarn", "placement=sharded", "clock=virtual")))
                .containsExactly(
                        "Invalid placement: sharded (expected auto or spread, because asynchronous agents commit to the driver)");
    }

    /** 40 MB an agent. */
    @ParameterizedTest
    @CsvSource({
        "yarn, 4, TASKS, sharded would be faster",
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

    /** 4 agents with minibatches of 1: a round multiplies 4 times for each coordinate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    yarn                    | true  | 1000      | ONE_TASK
                    yarn                    | false | 1000      | TASKS
                    local-cluster[2,1,1024] | false | 1000      | ONE_TASK
                    yarn                    | true  | 10000000  | TASKS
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

    @Test
    void aTableIsShardedIfTheDriverWouldSlowItDown() {
        var hadoop = new org.apache.hadoop.conf.Configuration();
        BiFunction<String, SparkConf, ChosenPlacement.Place> place = (settings, conf) -> {
            String table =
                    "model.preset = table, agents = 32, groups = 1, data { path = \"../examples/penguins.csv\", label-column = species }\n";
            return ChosenPlacement.of(
                            Experiment.prepare(
                                    ConfigurationLoader.fromText(table + settings, "test", List.of()), hadoop),
                            conf)
                    .place();
        };

        assertThat(place.apply("", conf("yarn"))).isEqualTo(ChosenPlacement.Place.SHARDS);
        assertThat(List.of("agents = 2", "coupling.period = 50000", "placement = spread"))
                .map(settings -> place.apply(settings, conf("yarn")))
                .containsOnly(ChosenPlacement.Place.TASKS);
        assertThat(place.apply("", conf("yarn").set("spark.dynamicAllocation.enabled", "true")))
                .isEqualTo(ChosenPlacement.Place.TASKS);
        SparkConf gpus = conf("yarn").set("spark.executor.resource.gpu.amount", "1");
        assertThat(place.apply("", gpus)).isEqualTo(ChosenPlacement.Place.SHARDS);
    }

    /** The state has 64 MB. Spark needs room for 2.5 of them in 0.6 of the heap, beside its own 300 MiB. */
    @Test
    void agentsThatSparkCannotCacheAreShardedOrRefused() {
        SparkConf small = conf("spark://master:7077").set("spark.executor.memory", "540m");
        Function<String, Experiment> prepare = settings -> Experiment.prepare(
                ConfigurationLoader.fromText(
                        "problem = quadratic, agents = 2, quadratic.dimension = 8000000, rounds = 1\n" + settings,
                        "test",
                        List.of()),
                new org.apache.hadoop.conf.Configuration());
        Experiment spread = prepare.apply("placement = spread");
        Problems problems = new Problems();

        MemoryNeeds.of(spread, ChosenPlacement.of(spread, small), small, 4e9).check(problems);

        assertThatThrownBy(problems::throwIfAny).hasMessageStartingWith("Invalid spark.executor.memory: 540");
        assertThat(ChosenPlacement.of(prepare.apply(""), small).text()).contains("too little memory to cache");
    }

    @ParameterizedTest
    @CsvSource({"agents=32, true", "agents=2, false", "placement=spread, false", "coupling.period=5000000, false"})
    void imagesAreShardedIfTheDriverWouldSlowThemDown(String setting, boolean sharded) {
        Experiment experiment = Experiment.prepare(
                ConfigurationLoader.fromText("agents = 32, batch-size = 8", "test", List.of(setting)),
                new org.apache.hadoop.conf.Configuration());

        assertThat(ChosenPlacement.of(experiment, conf("yarn"))
                                .revised(experiment, conf("yarn"), () -> false, () -> true)
                                .place()
                        == ChosenPlacement.Place.SHARDS)
                .isEqualTo(sharded);
    }
}
