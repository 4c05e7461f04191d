package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.python.TrainedModule;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.platform.driver.EventLogs;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.score.ContributionColumn;
import org.quorumsgd.score.Footprint;
import org.quorumsgd.score.PythonScoring;
import org.quorumsgd.score.ReportFile;
import org.quorumsgd.score.RunRows;
import org.quorumsgd.score.ScoreDestination;
import org.quorumsgd.score.ScoreReview;
import org.quorumsgd.score.ScoredTable;
import org.quorumsgd.score.Table;
import org.quorumsgd.score.TrainingValues;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorum score RUN --data TABLE --to TABLE}: a finished run's model applied to rows. */
@Command(
        name = "score",
        description =
                "Writes the predictions of a finished run's model, and reports on the data and, where labels are known, on the model.",
        mixinStandardHelpOptions = true)
final class ScoreCommand implements Callable<Integer> {
    /** What happens to rows that are there; at most one of them. */
    static final class ExistingRows {
        @Option(names = "--append", required = true, description = "Appends to the existing rows.")
        private boolean append;

        @Option(
                names = "--overwrite",
                required = true,
                description = "Replaces the existing scores; with --partition, only those of that partition.")
        private boolean overwrite;

        ScoreDestination.Existing choice() {
            return append ? ScoreDestination.Existing.APPEND : ScoreDestination.Existing.OVERWRITE;
        }
    }

    @Parameters(paramLabel = "RUN", description = "Directory of a finished run, on any Hadoop file system.")
    private String run = "";

    @Option(
            names = "--data",
            paramLabel = "TABLE",
            description =
                    "Rows to score: a path, a table of Spark's catalog, or an image or a folder of images. Default: the run's own test data.")
    private @Nullable String data;

    @Option(
            names = "--data-format",
            paramLabel = "FORMAT",
            description = "Format of --data, any that Spark reads; by default inferred from the name, else parquet.")
    private @Nullable String dataFormat;

    @Option(
            names = "--keep",
            split = ",",
            paramLabel = "COLUMN",
            description = "Columns of the rows to write beside the predictions; by default all but the images.")
    private @Nullable List<String> keep;

    @Option(
            names = "--to",
            paramLabel = "TABLE",
            description =
                    "Where to write: a path, or a table of Spark's catalog. Without it only the report is printed.")
    private @Nullable String to;

    @Option(
            names = "--to-format",
            paramLabel = "FORMAT",
            description = "Format of --to, any that Spark writes; by default inferred from the name, else parquet.")
    private @Nullable String toFormat;

    @Option(
            names = "--partition",
            paramLabel = "COLUMN=VALUE",
            description = "Writes these rows as one partition of --to, such as night=2026-12-18.")
    private @Nullable String partition;

    @ArgGroup
    private @Nullable ExistingRows existing;

    @Option(names = "--report", paramLabel = "FILE", description = "Also writes the data report to this JSON file.")
    private @Nullable String report;

    @Option(
            names = "--max-unseen",
            paramLabel = "SHARE",
            description = "Writes no rows and fails if more than this share (0 to 1) of a column's values"
                    + " are categories that training has not seen.")
    private @Nullable Double maxUnseen;

    @Option(
            names = "--fail-on-warnings",
            description =
                    "Writes no rows and fails if the data report has a warning, such as of a column that is empty, constant or far out of range.")
    private boolean failsOnWarnings;

    @Option(
            names = "--accept-broken-data",
            description = "Changes existing rows even if the input is empty, an important column has lost its values,"
                    + " or predictions are missing.")
    private boolean acceptsBrokenData;

    @Option(
            names = "--exempt",
            split = ",",
            paramLabel = "COLUMN",
            description = "Columns whose values cause no warning; prediction stands for the model's output.")
    private List<String> exempt = new ArrayList<>();

    @Option(
            names = "--contributions",
            description = "Also writes each column's contribution to the prediction (its SHAP value).")
    private boolean contributions;

    @Option(
            names = "--top-contributions",
            paramLabel = "COUNT",
            description = "Also writes this many of the strongest contributions of each row.")
    private @Nullable Integer top;

    @Option(
            names = "--set",
            paramLabel = "path=value",
            description =
                    "Overrides a key of the run's configuration, such as data.label-column; may be given several times.")
    private List<String> overrides = new ArrayList<>();

    private final PrintStream console = System.out;

    @Option(names = "--unfinished", description = "Scores with what an interrupted, stopped or diverged run has saved.")
    private boolean unfinished;

    @Override
    public Integer call() throws IOException {
        Optional<ScoreDestination> destination = destination();
        if (maxUnseen != null && !(maxUnseen >= 0 && maxUnseen <= 1)) {
            throw InvalidInputException.of("Invalid --max-unseen: " + maxUnseen + " (expected a share from 0 to 1)");
        }
        if (top != null && top < 1) {
            throw InvalidInputException.of("Invalid --top-contributions: " + top + " (expected at least 1)");
        }
        org.apache.hadoop.conf.Configuration hadoop = SparkContexts.hadoop();
        RunToScore given = data == null
                ? RunToScore.forTestRows(run, hadoop, overrides)
                : RunToScore.forNewRows(run, hadoop, overrides);
        SavedRun named = unfinished ? given.saved() : given.saved().finished("--unfinished");
        // The final model has been trained on the run's test rows.
        SavedRun saved = data == null ? named.firstRun(overrides) : named.finalRun(overrides);
        given.note().ifPresent(note -> console.println("Note: " + note));
        saved.configuration()
                .scoringWarnings(overrides, data != null)
                .forEach(warning -> console.println(Notice.warning(warning)));
        if (data == null && saved.configuration().value(Keys.SELECTION_REFIT)) {
            console.println("Scoring the test rows with the first model, because the final one was trained on them");
        } else if (!saved.directory().path().equals(named.directory().path())) {
            console.println("Scoring with the model that was trained on all rows, in "
                    + saved.directory().path());
        }
        // Each reads its model first, so that a damaged run is reported before Spark starts.
        Scoring scoring = TrainedModule.isIn(saved) ? inPython(saved) : inJava(saved);
        TrainingValues training = TrainingValues.of(saved, named, exempt);
        RunRows source = new RunRows(saved);
        Path directory = new Path(named.directory().path());
        String beside = directory.getParent() == null
                ? directory.toString()
                : directory.getParent().toString();
        try (EventLogs logs = new EventLogs(hadoop, beside);
                JavaSparkContext context = SparkContexts.open("score " + directory.getName(), logs)) {
            SparkSession session =
                    SparkSession.builder().sparkContext(context.sc()).getOrCreate();
            Optional<Table> table = Optional.ofNullable(data).map(source::located);
            Footprint input = source.footprint(session, table);
            if (destination.isPresent()) {
                destination.get().check(session, input);
            }
            context.setJobDescription("Scoring by " + directory.getName());
            Optional<ReportFile> file = report == null
                    ? Optional.empty()
                    : Optional.of(ReportFile.checked(report, session, input, destination));
            RunRows.Rows rows = table.isEmpty()
                    ? source.testRows(session)
                    : source.read(
                            session,
                            table.get(),
                            dataFormat == null ? table.get().format() : dataFormat,
                            destination.map(ScoreDestination::isText).orElse(false),
                            note -> console.println(PlainLine.of("Note: " + note)));
            List<String> kept = keep != null ? keep : destination.isPresent() ? rows.keptByDefault() : List.of();
            write(scoring.of(rows, kept), training, file, destination);
        }
        return ExitCode.DONE.code;
    }

    /** Computes the predictions, writes them and prints the report. */
    private void write(
            ScoredTable scored,
            TrainingValues training,
            Optional<ReportFile> file,
            Optional<ScoreDestination> destination)
            throws IOException {
        ScoreReview review = new ScoreReview(
                scored, training, Optional.ofNullable(maxUnseen), failsOnWarnings, acceptsBrokenData, file);
        if (destination.isPresent()) {
            destination.get().write(scored.rows(), review);
            console.println("Written to " + destination.get());
        } else {
            scored.rows().write().format("noop").mode(SaveMode.Append).save();
            review.approve();
        }
        scored.report(training).lines().forEach(console::println);
    }

    /** Applies a model that has been read. */
    private interface Scoring {
        ScoredTable of(RunRows.Rows rows, List<String> kept);
    }

    private Scoring inJava(SavedRun saved) throws IOException {
        String key = Keys.MODEL_BATCH_NORM_EVALUATION.name();
        boolean switches = data != null
                && saved.usesBatchStatistics()
                && overrides.stream().noneMatch(override -> override.contains(key));
        TrainedModel model = (switches ? saved.forNewRows() : saved).model();
        if (switches) {
            console.println(
                    "Note: batch normalisation uses its running statistics, so that no prediction depends on other rows. --set "
                            + key + "=batch uses those of each batch, as the run's evaluations did.");
        }
        return (rows, kept) -> new ScoredTable(rows, model, kept, contributionColumn());
    }

    private Optional<ContributionColumn> contributionColumn() {
        return contributions || top != null
                ? Optional.of(new ContributionColumn("contributions", top == null ? 0 : top, false))
                : Optional.empty();
    }

    private Scoring inPython(SavedRun saved) throws IOException {
        if (contributionColumn().isPresent()) {
            throw InvalidInputException.of(
                    "Invalid model for contributions: a Python model (expected model.preset = table)");
        }
        if (maxUnseen != null) {
            throw InvalidInputException.of(
                    "Invalid option: --max-unseen (expected none for a run with model.python, which keeps no statistics of its columns)");
        }
        return new PythonScoring(saved, overrides)::scored;
    }

    private Optional<ScoreDestination> destination() {
        if (to == null) {
            if (partition != null
                    || existing != null
                    || toFormat != null
                    || contributionColumn().isPresent()) {
                throw InvalidInputException.of("Invalid --to: none (expected where to write the rows)");
            }
            return Optional.empty();
        }
        Table table = new Table(to);
        return Optional.of(new ScoreDestination(
                table,
                toFormat == null ? table.format() : toFormat,
                existing == null ? ScoreDestination.Existing.REFUSE : existing.choice(),
                Optional.ofNullable(partition).map(ScoreDestination.Partition::parse)));
    }
}
