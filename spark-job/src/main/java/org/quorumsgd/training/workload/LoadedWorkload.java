package org.quorumsgd.training.workload;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.model.learning.LearningProblem;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.vector.Vector;

/**
 * A workload whose data have been looked at.
 *
 * @param dataSha256 data file, or file of the model, to the SHA-256 of its bytes
 * @param modelFiles gives what writes each file of the model, by the file's name, from the task as it was calibrated
 * @param comparison measures what theory predicts; none where no theory is exact
 * @param warnings those that only partitioning the data has shown
 * @param decisions the {@link RecordedTable}, in the order in which they are written
 * @param recordsSha256 of a table as the agents hold it; see {@link org.quorumsgd.config.Quirk#HASHED_RECORDS}
 * @param copies its training rows that repeat another
 */
public record LoadedWorkload(
        Problem problem,
        Map<String, String> dataSha256,
        Function<Optional<Task>, Map<String, ModelWriter>> modelFiles,
        Optional<Supplier<Comparison>> comparison,
        List<String> warnings,
        Map<String, byte[]> decisions,
        String recordsSha256,
        long copies) {
    /** Makes a workload whose model files need no calibration. */
    LoadedWorkload(
            Problem problem,
            Map<String, String> dataSha256,
            Map<String, ModelWriter> modelFiles,
            Optional<Supplier<Comparison>> comparison) {
        this(problem, dataSha256, task -> modelFiles, comparison, List.of(), Map.of(), "", 0);
    }

    public LoadedWorkload {
        dataSha256 = Collections.unmodifiableMap(new LinkedHashMap<>(dataSha256));
    }

    /** Returns the files that every run on a table begins with. */
    static Map<String, byte[]> decisions(SplitRule split, SeenRows seen, TableReading reading) {
        Map<String, byte[]> files = new LinkedHashMap<>();
        files.put(SplitRule.FILE, split.toJson());
        files.put(SeenRows.FILE, seen.toJson());
        files.put(TableReading.NAME, reading.toJson().getBytes(StandardCharsets.UTF_8));
        return files;
    }

    static Map<String, ModelWriter> writers(Map<String, byte[]> files) {
        Map<String, ModelWriter> writers = new LinkedHashMap<>();
        files.forEach((name, content) -> writers.put(name, (out, parameters, statistics) -> out.write(content)));
        return writers;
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
