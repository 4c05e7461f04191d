package org.quorumsgd.gate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.files.RunDirectory;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.SplitRule;

/**
 * What the gate has measured in a night, for later nights to compare with: {@code gate.json}.
 *
 * @param failed the checks that the night failed
 */
record NightProfile(int format, TableProfile table, List<LabelProfile> labels, List<Finding.Failure> failed) {
    static final int FORMAT = 1;
    private static final String FILE = "gate.json";
    private static final ObjectMapper JSON = new ObjectMapper();

    void write(RunDirectory run) throws IOException {
        run.write(FILE, out -> out.write(JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this)));
    }

    /** Reads a run's profile, or estimates it from the evaluation of a run that had no gate. */
    static NightProfile of(SavedRun run, Optional<EvaluationReport> evaluation) throws IOException {
        if (!run.directory().has(FILE)) {
            return estimated(run, evaluation);
        }
        JsonNode json = JSON.readTree(run.directory().read(FILE));
        if (json.path("format").asInt() != FORMAT) {
            throw InvalidInputException.of(
                    "Invalid format of " + run.directory() + "/" + FILE + ": " + json.path("format") + " (expected "
                            + FORMAT + "; a later format needs a later version of Quorum)");
        }
        return JSON.treeToValue(json, NightProfile.class);
    }

    private static NightProfile estimated(SavedRun run, Optional<EvaluationReport> evaluation) throws IOException {
        Preprocessing preprocessing = run.preparation();
        if (preprocessing == null || evaluation.isEmpty()) {
            return new NightProfile(FORMAT, TableProfile.ofSize(0), List.of(), List.of());
        }
        SplitRule rule = run.split().orElseThrow();
        long rows = estimatedRows(rule, evaluation.get().examples());
        List<String> names = preprocessing.labelNames();
        return new NightProfile(
                FORMAT,
                TableProfile.ofSize(rows),
                names.size() == 1 ? List.of(LabelProfile.estimated(names.get(0), evaluation.get())) : List.of(),
                List.of());
    }

    /** Returns 0 if the number is unknown: only many rows that are drawn one by one come close to the requested fraction. */
    static long estimatedRows(SplitRule rule, long testRows) {
        return rule.by() == SplitBy.RANDOM && rule.testFraction() > 0 && testRows >= 100
                ? Math.round(testRows / rule.testFraction())
                : 0;
    }
}
