package org.quorumsgd.suite;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.bench.TablePeers;
import org.quorumsgd.config.AgentPlacement;

/**
 * Everything that {@code bench} compares, and what each is to reach.
 *
 * @param repetitions 0 for each comparison's own number
 * @param overrides of the network and the agents in the comparison {@code training}
 */
public record Comparisons(Launcher launcher, boolean quick, int repetitions, List<String> overrides) {
    public static final List<String> NAMES = List.of("training", "convolutions", "time-to-model", "exchange");

    /** What is compared when the user does not choose. */
    public List<String> names() {
        return quick ? List.of("training") : NAMES;
    }

    public Comparison named(String name) {
        return switch (name) {
            case "training" -> new TrainingComparison(launcher, quick, overrides).of(repetitions(3, 5));
            case "convolutions" -> new ConvolutionComparison(launcher).of(repetitions(3, 7));
            case "time-to-model" -> new LargeTableComparison(launcher).toModel(overrides, repetitions(1, 3));
            case "exchange" -> new ExchangeComparison(launcher).of(repetitions(1, 3));
            default -> throw new IllegalArgumentException(name);
        };
    }

    private int repetitions(int whenQuick, int otherwise) {
        return repetitions > 0 ? repetitions : quick ? whenQuick : otherwise;
    }

    static List<String> quadratic(int agents, int parameters, AgentPlacement placement) {
        return List.of(
                "name=bench",
                "problem=quadratic",
                "placement=" + placement.label(),
                "agents=" + agents,
                "quadratic.dimension=" + parameters,
                "learning-rate.initial=0.01");
    }

    /** Why a comparison cannot be made here, or null when it can. */
    @Nullable
    public String obstacle(String name) {
        if (name.equals("convolutions") && !launcher.hasPytorch()) {
            return "no PyTorch for python3 or for the Python in PYSPARK_PYTHON, or no sources";
        }
        return name.equals("time-to-model") ? new TablePeers(launcher).obstacle() : null;
    }
}
