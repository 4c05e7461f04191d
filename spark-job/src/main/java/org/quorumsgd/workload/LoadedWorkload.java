package org.quorumsgd.workload;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.learning.LearningProblem;
import org.quorumsgd.model.ModelWriter;
import org.quorumsgd.task.Task;
import org.quorumsgd.vector.Vector;

/**
 * A workload whose data have been looked at.
 *
 * @param dataSha256 data file, or file of the model, to the SHA-256 of its bytes
 * @param modelFiles gives what writes each file of the model, by the file's name, from the task as it was calibrated
 * @param comparison measures what theory predicts; none where no theory is exact
 * @param warnings those that only partitioning the data has shown
 */
public record LoadedWorkload(
        Problem problem,
        Map<String, String> dataSha256,
        Function<Optional<Task>, Map<String, ModelWriter>> modelFiles,
        Optional<Supplier<Comparison>> comparison,
        List<String> warnings) {
    /** Makes a workload whose model files need no calibration. */
    LoadedWorkload(
            Problem problem,
            Map<String, String> dataSha256,
            Map<String, ModelWriter> modelFiles,
            Optional<Supplier<Comparison>> comparison) {
        this(problem, dataSha256, task -> modelFiles, comparison, List.of());
    }

    public LoadedWorkload {
        dataSha256 = Collections.unmodifiableMap(new LinkedHashMap<>(dataSha256));
    }

    /** Returns what the model predicts, or nothing if the problem has no examples. */
    public Optional<Task> task() {
        return problem instanceof LearningProblem learning ? Optional.of(learning.task()) : Optional.empty();
    }

    /** Watches one run and then tells theory and measurement side by side. */
    public interface Comparison {
        /** Takes in a round and the quorum variable after it. */
        void completed(RoundRecord round, Vector quorum);

        /** Several lines for a reader. */
        String text();
    }
}
