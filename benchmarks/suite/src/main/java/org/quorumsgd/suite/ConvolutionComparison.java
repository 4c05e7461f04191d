package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atLeast;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.engine.SparkDefaults;

/** The presets lenet and resnet in the Spark job and in PyTorch's DistributedDataParallel, each with two workers of one thread. */
record ConvolutionComparison(Launcher launcher) {
    private static final String UNIT = "images/s";

    /** The JVM compiles the code of a round for about so long, on the cores that the agents need. */
    private static final int WARM_UP_TURNS = 8;

    Comparison of(int repetitions) {
        Lineup lineup = new Lineup();
        add(lineup, "lenet", "1,28,28", 128, 30, List.of());
        add(lineup, "resnet", "3,32,32", 64, 10, List.of("model.label-smoothing=0.1", "model.l2=0.001"));
        return lineup.as("convolutions", "training with two workers that exchange after every step", repetitions);
    }

    /** @param steps the steps of one turn, which take about two seconds */
    private void add(Lineup lineup, String preset, String shape, int batchSize, int steps, List<String> more) {
        List<String> settings = new ArrayList<>(List.of(
                "name=bench",
                "agents=2",
                "model.backend=torch",
                "model.preset=" + preset,
                "batch-size=" + batchSize,
                "learning-rate.initial=0.001",
                "data.validation-fraction=0"));
        settings.addAll(more);
        String ours = preset + ", Spark job";
        String theirs = preset + ", DistributedDataParallel";
        Entrant job = lineup.enter(
                new Entrant(
                        ours,
                        UNIT,
                        WARM_UP_TURNS * steps,
                        steps,
                        () -> launcher.driver(
                                ours,
                                "local[2]",
                                SparkDefaults.OPTIMIZES_LATE,
                                ContenderKind.JOB.arguments(settings, "--image", shape))),
                null);
        Entrant peer = lineup.enter(
                new Entrant(
                        theirs,
                        UNIT,
                        steps / 2,
                        steps,
                        () -> launcher.pytorch(theirs, List.of(preset, Integer.toString(batchSize)))),
                null);
        lineup.ratio(ours + " / DistributedDataParallel", job, peer, atLeast(1));
    }
}
