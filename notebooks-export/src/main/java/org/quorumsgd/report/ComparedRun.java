package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A run in a comparison.
 *
 * @param group the same for runs that differ only in their seed
 * @param status that of its manifest or its batch's table, or {@link GateVerdict#WITHDRAWN} or {@link #WAITING}
 * @param reason why it ended early, or null
 * @param result null if it has no files
 */
public record ComparedRun(
        String id,
        String group,
        String status,
        @Nullable String reason,
        @Nullable RunResult result) {
    /** The status of a run that a running batch has yet to begin or to continue. */
    public static final String WAITING = "waiting";

    public static final String RUNNING = "running";

    /**
     * Returns the runs of a batch in its order, with the labels of their configurations. Runs that an earlier grid has left follow them.
     *
     * @param results by the names of the runs' directories
     */
    public static List<ComparedRun> ofBatch(String name, List<BatchRun> table, Map<String, RunResult> results) {
        Map<String, RunResult> rest = new LinkedHashMap<>(results);
        List<ComparedRun> runs = new ArrayList<>();
        for (BatchRun row : table) {
            RunResult result = rest.remove(row.run());
            String group = row.group().isEmpty() ? name : row.group();
            runs.add(
                    result == null || knowsMore(row, result.status())
                            ? new ComparedRun(row.run(), group, row.status(), row.reason(), result)
                            : new ComparedRun(row.run(), group, result.status(), result.failure(), result));
        }
        rest.forEach((id, result) -> {
            String group = withoutSeed(id).replaceFirst("^,", "").replace(",", ", ");
            runs.add(new ComparedRun(id, group.isEmpty() ? name : group, result.status(), result.failure(), result));
        });
        return runs;
    }

    /** Returns what the labels of runs that differ only in their seed have in common. */
    public static String withoutSeed(String label) {
        return label.replaceFirst("(^|,)seed=-?\\d+(?=,|$)", "");
    }

    /** Only the batch knows of a failure before or after the training, and of an interrupted final training. */
    static boolean knowsMore(BatchRun row, String ownStatus) {
        return switch (row.status()) {
            case WAITING, RUNNING -> true;
            case "failed" -> !ownStatus.equals(RUNNING) && !ownStatus.equals(GateVerdict.WITHDRAWN);
            case "interrupted" -> ownStatus.equals("done");
            default -> false;
        };
    }

    /** Returns whether it has a result. A simulation has one unless all of its gains have diverged. */
    boolean isDone() {
        return result != null
                && (status.equals("done")
                        || (status.equals(SeedGroup.DIVERGED)
                                && !result.ends().isEmpty()
                                && result.values().containsKey(RankingMetric.OF_SIMULATIONS.key())));
    }

    /** Returns the result of a run that is known to have one. */
    RunResult begun() {
        return Objects.requireNonNull(result, id);
    }
}
