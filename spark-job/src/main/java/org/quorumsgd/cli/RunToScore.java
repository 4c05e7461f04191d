package org.quorumsgd.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.predict.StageThresholds;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.ComparisonReport;
import org.quorumsgd.report.GateVerdict;
import org.quorumsgd.report.RunFiles;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.NightlyFiles;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.store.HadoopDirectory;

/**
 * The run that {@code score} is given.
 *
 * @param note what the user should know if its model is not that of a finished and delivered run
 */
record RunToScore(SavedRun saved, Optional<String> note) {
    private static final String SUMMARY = "summary.json";

    /**
     * Opens a run for new rows. A withdrawn model will not do.
     *
     * @throws InvalidInputException if the directory has no usable model
     */
    static RunToScore forNewRows(String path, Configuration hadoop, List<String> overrides) throws IOException {
        RunToScore run = forTestRows(path, hadoop, overrides);
        HadoopDirectory directory = run.saved.directory();
        if (refusal(directory).filter(GateVerdict::isWithdrawn).isPresent()) {
            throw invalid(directory.path(), "a delivered model; this one was withdrawn");
        }
        return run;
    }

    /**
     * Opens a run for its own test rows, which may show what is wrong with a refused or withdrawn model.
     *
     * @throws InvalidInputException if the directory has no usable model
     */
    static RunToScore forTestRows(String path, Configuration hadoop, List<String> overrides) throws IOException {
        HadoopDirectory given = HadoopDirectory.of(hadoop, path);
        if (given.has(RunFiles.MANIFEST)) {
            Object problem = manifest(given).configuration().get(Keys.PROBLEM.name());
            if (ProblemName.QUADRATIC.label().equals(problem)
                    || ProblemName.SIMULATION.label().equals(problem)) {
                throw invalid(path, "a run with a model; a " + problem + " problem has none");
            }
        } else if (BatchRun.isIn(given)) {
            throw invalid(path, insteadOfBatch(given));
        }
        SavedRun saved = SavedRun.openUnfinished(path, hadoop, overrides);
        HadoopFiles files = HadoopFiles.of(hadoop);
        Path parameters = new Path(given.path(), StageThresholds.DIRECTORY);
        if (files.isDirectory(parameters)) {
            for (Path file : files.matching(new Path(parameters, StageThresholds.FILES).toString())) {
                try (InputStream in = files.decompressed(file)) {
                    StageThresholds.refuse(in);
                }
            }
        }
        return new RunToScore(saved, note(saved.directory()));
    }

    private static String insteadOfBatch(HadoopDirectory batch) throws IOException {
        return ComparisonReport.read(List.of(batch)).comparison().rankings().stream()
                .flatMap(
                        ranking -> ranking.groups().stream().flatMap(group -> group.bestRun(ranking.metric()).stream()))
                .findFirst()
                .map(best -> "one run of this batch, such as " + batch.path() + "/" + best.id())
                .orElse("a run that is done; none of this batch is");
    }

    private static Optional<String> note(HadoopDirectory run) throws IOException {
        Optional<GateVerdict> refusal = refusal(run);
        if (refusal.isPresent()) {
            return Optional.of("this model was " + refusal.get().kind() + ", and can score only its own test rows");
        }
        RunStatus status = manifest(run).status();
        if (status == RunStatus.DIVERGED && run.has(SUMMARY)) {
            Double loss =
                    Summary.fromJson(run + "/" + SUMMARY, run.read(SUMMARY)).validationLoss();
            if (loss != null && !Double.isFinite(loss)) {
                throw invalid(run.path(), "a usable model; this run has diverged, and its validation loss is " + loss);
            }
        }
        return status == RunStatus.DONE
                ? GateVerdict.of(run).filter(GateVerdict::isPending).map(held -> "the gate has not checked this model")
                : Optional.of("this run has not finished its training; its status is "
                        + status.name().toLowerCase(Locale.ROOT));
    }

    private static Optional<GateVerdict> refusal(HadoopDirectory run) throws IOException {
        return run.has(NightlyFiles.REFUSED) ? GateVerdict.of(run) : Optional.empty();
    }

    private static Manifest manifest(HadoopDirectory run) throws IOException {
        return Manifest.fromJson(RunFiles.MANIFEST, run.read(RunFiles.MANIFEST));
    }

    private static InvalidInputException invalid(String path, String expected) {
        return InvalidInputException.of("Invalid run directory: " + path + " (expected " + expected + ")");
    }
}
