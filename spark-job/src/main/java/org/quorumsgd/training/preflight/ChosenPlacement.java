package org.quorumsgd.training.preflight;

import java.io.Serializable;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext$;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.DeadlineAction;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.engine.UnlimitedResults;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.ByteSizes;
import org.quorumsgd.training.workload.WorkerNeeds;

/**
 * Where the agents of a run live.
 *
 * @param reason for that, in words
 * @param possible whether the configuration's choice can be had
 */
public record ChosenPlacement(Place place, String reason, boolean possible) implements Serializable {
    /** In words for {@code check}. */
    public enum Place {
        DRIVER("in the driver, without Spark jobs"),
        ONE_TASK("in one task, with the whole run"),
        TASKS("in tasks, one Spark job per round"),
        SHARDS("in tasks, their vectors in slices on the executors");

        private final String text;

        Place(String text) {
            this.text = text;
        }
    }

    /** Three times as many for the gradients take a core about as long as the job of a round on a cluster, 50 ms. */
    private static final double SMALL_ROUND = 3e8;

    /** Each has a thread of the driver that waits for it. */
    private static final int MOST_TASKS = 256;

    /** Only with this setting does speculation copy the one task of a stage. */
    private static final String LONE_SPECULATION = "spark.speculation.task.duration.threshold";

    private static final Pattern ONE_JVM = Pattern.compile("local(\\[[^],]*])?");

    /** Bytes of all positions from which on slices are faster than the way through the driver (benchmarks/README.md). */
    private static final long LARGE_ROUND = 32L << 20;

    /** Spread agents cannot share a slot, and sharded ones can. */
    public static final ChosenPlacement SHARING_SLOTS =
            new ChosenPlacement(Place.SHARDS, "there are fewer task slots than agents", true);

    /** Returns whether executors write files of the run. */
    public boolean writesOnExecutors() {
        return place == Place.ONE_TASK || place == Place.SHARDS;
    }

    /**
     * auto shards what the driver cannot hold, and what it would slow down by the estimate of {@link RoundCost}. It
     * also shards a PyTorch model that {@linkplain WorkerNeeds#prefersFiles is large}, even in local mode. With dynamic
     * allocation it never shards for speed, because each lost executor would cost a return to the checkpoint.
     */
    public static ChosenPlacement of(Experiment experiment, SparkConf conf) {
        ChosenPlacement fitting = byMemory(experiment, conf);
        if (fitting.place != Place.TASKS || !mayShardForSpeed(experiment.configuration(), conf)) {
            return fitting;
        }
        return fasterShards(experiment, conf).orElse(fitting);
    }

    /** Returns the sharded placement if it saves time. */
    private static Optional<ChosenPlacement> fasterShards(Experiment experiment, SparkConf conf) {
        if (experiment.delays()) {
            return Optional.of(
                    new ChosenPlacement(Place.SHARDS, "only there do agents compute during an exchange", true));
        }
        RoundCost cost = RoundCost.of(experiment, conf);
        return cost.favoursShards()
                ? Optional.of(new ChosenPlacement(Place.SHARDS, cost.text(), true))
                : Optional.empty();
    }

    /**
     * Returns whether auto may shard a run that fits into the driver. The costs were measured on fixed executors. Shards need a shared
     * output directory, which only a run on a table is sure to have.
     */
    private static boolean mayShardForSpeed(Configuration configuration, SparkConf conf) {
        return configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE && allowsShards(configuration, conf);
    }

    /** Returns whether auto changes to {@link #SHARING_SLOTS} now. */
    public static boolean sharesSlots(Experiment experiment, SparkConf conf, BooleanSupplier lacksSlots) {
        return mayShardForSpeed(experiment.configuration(), conf)
                && GrantedCompute.of(conf).gpus() == 0
                && experiment.length().localSteps() > 1
                && lacksSlots.getAsBoolean();
    }

    /** Takes in what only running executors can tell. A run without a table is sharded if that is faster, and they share its directory. */
    public ChosenPlacement revised(
            Experiment experiment, SparkConf conf, BooleanSupplier lacksSlots, BooleanSupplier isShared) {
        if (sharesSlots(experiment, conf, lacksSlots)) {
            return SHARING_SLOTS;
        }
        return place == Place.TASKS
                        && experiment.configuration().value(Keys.PROBLEM) == ProblemName.IMAGES
                        && allowsShards(experiment.configuration(), conf)
                ? fasterShards(experiment, conf)
                        .filter(shards -> isShared.getAsBoolean())
                        .orElse(this)
                : this;
    }

    private static boolean allowsShards(Configuration configuration, SparkConf conf) {
        return configuration.value(Keys.PLACEMENT) == AgentPlacement.AUTO
                && obstacleToShards(configuration).isEmpty()
                && !conf.get("spark.master", "local[*]").startsWith("local[")
                && !conf.getBoolean("spark.dynamicAllocation.enabled", false);
    }

    private static ChosenPlacement byMemory(Experiment experiment, SparkConf conf) {
        Configuration configuration = experiment.configuration();
        ChosenPlacement anySize = of(configuration, conf);
        if (configuration.value(Keys.PLACEMENT) == AgentPlacement.AUTO
                && obstacleToShards(configuration).isEmpty()
                && experiment
                        .workload()
                        .workers()
                        .filter(WorkerNeeds::prefersFiles)
                        .isPresent()) {
            return new ChosenPlacement(Place.SHARDS, "no heap then holds the parameters of a PyTorch model", true);
        }
        if (configuration.value(Keys.PLACEMENT) == AgentPlacement.AUTO
                && obstacleToShards(configuration).isEmpty()
                && experiment
                        .workload()
                        .workers()
                        .filter(each -> each.isLimitedByGpus(conf))
                        .isPresent()) {
            return new ChosenPlacement(Place.SHARDS, "only there do the agents stay on GPUs that have room", true);
        }
        if (anySize.place != Place.TASKS
                || configuration.value(Keys.PLACEMENT) != AgentPlacement.AUTO
                || !obstacleToShards(configuration).isEmpty()) {
            return anySize;
        }
        // The agents of the table preset may have been chosen to fill the cluster, whatever the size of the driver.
        double margin = configuration.value(Keys.MODEL_PRESET) == ModelPreset.TABLE ? 2 : 1;
        if (margin * MemoryNeeds.wholeVectorBytes(experiment)
                > Runtime.getRuntime().maxMemory()) {
            return new ChosenPlacement(Place.SHARDS, "the driver has too little memory for them", true);
        }
        if (!MemoryNeeds.cachesAgents(experiment, conf)) {
            return new ChosenPlacement(Place.SHARDS, "Spark has too little memory to cache them", true);
        }
        long bytes = (long) Float.BYTES * experiment.workload().parameters() * experiment.agents();
        long limit = conf.getSizeAsBytes(UnlimitedResults.LIMIT, "0");
        if (limit > 0 && experiment.bytesOfAnAgent() * experiment.agents() > limit) {
            return new ChosenPlacement(Place.SHARDS, "they exceed " + UnlimitedResults.LIMIT, true);
        }
        return bytes < LARGE_ROUND
                ? anySize
                : new ChosenPlacement(
                        Place.TASKS,
                        "the driver has enough memory for their " + ByteSizes.text(bytes)
                                + " per round; placement = sharded would be faster",
                        true);
    }

    /** As far as it does not depend on the size of the model. */
    public static ChosenPlacement of(Configuration configuration, SparkConf conf) {
        AgentPlacement asked = configuration.value(Keys.PLACEMENT);
        String wish = Keys.PLACEMENT.name() + " = " + asked.label();
        if (asked == AgentPlacement.SHARDED) {
            String obstacle = obstacleToShards(configuration);
            return new ChosenPlacement(Place.SHARDS, obstacle.isEmpty() ? wish : obstacle, obstacle.isEmpty());
        }
        if (asked == AgentPlacement.SPREAD) {
            return new ChosenPlacement(Place.TASKS, wish, true);
        }
        String master = conf.get("spark.master", "local[*]");
        boolean oneJvm = ONE_JVM.matcher(master).matches();
        String obstacle = oneJvm ? obstacle(configuration) : obstacleToOneTask(configuration, conf);
        if (!obstacle.isEmpty()) {
            return new ChosenPlacement(Place.TASKS, obstacle, asked == AgentPlacement.AUTO);
        }
        if (oneJvm) {
            return new ChosenPlacement(Place.DRIVER, "master " + master + " has one JVM", true);
        }
        return asked == AgentPlacement.PACKED
                ? new ChosenPlacement(Place.ONE_TASK, wish, true)
                : new ChosenPlacement(Place.TASKS, "master " + master + " has several JVMs, or retries tasks", true);
    }

    /**
     * The same for a run of a batch: on a cluster auto makes small ones one task each, which side by side keep all cores busy.
     *
     * @param shared whether executors and driver certainly see the same output directory
     */
    public static ChosenPlacement ofBatch(Experiment experiment, SparkConf conf, boolean shared) {
        boolean auto = experiment.configuration().value(Keys.PLACEMENT) == AgentPlacement.AUTO;
        String master = conf.get("spark.master", "local[*]");
        return auto
                        && byMemory(experiment, conf).place == Place.TASKS
                        && (shared || master.startsWith("local"))
                        && obstacleToOneTask(experiment.configuration(), conf).isEmpty()
                        && experiment.multiplyAddsOfRound() <= SMALL_ROUND
                        && MemoryNeeds.fitsEveryCore(experiment, conf)
                ? new ChosenPlacement(Place.ONE_TASK, "a round is shorter than the job that it would need", true)
                : of(experiment, conf);
    }

    private static String obstacleToShards(Configuration configuration) {
        if (configuration.value(Keys.GROUPS) > 1) {
            return "the vectors of several groups cannot be sharded; set groups = 1";
        }
        if (configuration.value(Keys.DEADLINE_ACTION) == DeadlineAction.SPECULATE) {
            return Keys.DEADLINE_ACTION.name() + " = speculate abandons late executors, which would lose their slices";
        }
        return configuration.value(Keys.CLOCK) != ClockName.NONE
                ? "asynchronous agents commit to the driver"
                : obstacle(configuration);
    }

    private static String obstacleToOneTask(Configuration configuration, SparkConf conf) {
        if (conf.getBoolean("spark.speculation", false) && conf.contains(LONE_SPECULATION)) {
            return "with " + LONE_SPECULATION + ", Spark would start a second copy of the run's task";
        }
        String obstacle = obstacle(configuration);
        return obstacle.isEmpty() && configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE
                ? "Spark partitions the rows of a table among its tasks"
                : obstacle;
    }

    private static String obstacle(Configuration configuration) {
        return configuration.value(Keys.DEADLINE_ACTION) == DeadlineAction.QUORUM_FRACTION
                ? Keys.DEADLINE_ACTION.name() + " = quorum-fraction leaves late tasks behind"
                : "";
    }

    /**
     * How many runs like this are begun at a time: in the driver as many as there are cores and room for, in one task each all that
     * there are, for which Spark finds cores.
     */
    public int runsAtATime(Experiment experiment, SparkConf conf) {
        return switch (place) {
            case DRIVER ->
                Math.min(
                        SparkContext$.MODULE$.numDriverCores(conf.get("spark.master", "local[*]")),
                        MemoryPreflight.of(experiment, this).runsThatFit());
            case ONE_TASK -> MOST_TASKS;
            case TASKS, SHARDS -> 1;
        };
    }

    public void check(Problems problems) {
        if (!possible) {
            AgentPlacement asked = place == Place.SHARDS ? AgentPlacement.SHARDED : AgentPlacement.PACKED;
            problems.invalid(Keys.PLACEMENT.name(), asked.label(), "auto or spread, because " + reason);
        }
    }

    /** Returns the value of {@code placement} that would state this one. */
    public ChosenSetting setting() {
        AgentPlacement value = switch (place) {
            case DRIVER, ONE_TASK -> AgentPlacement.PACKED;
            case TASKS -> AgentPlacement.SPREAD;
            case SHARDS -> AgentPlacement.SHARDED;
        };
        return ChosenSetting.of(Keys.PLACEMENT, value.label(), "The agents compute " + text() + ".");
    }

    /** For {@code check}. */
    public String text() {
        return place.text + " (" + reason + ")";
    }
}
