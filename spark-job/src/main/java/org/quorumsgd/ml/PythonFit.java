package org.quorumsgd.ml;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.arrow.ArrowColumns;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.plan.PlannedRun;
import org.quorumsgd.plan.Planner;
import org.quorumsgd.plan.Request;
import org.quorumsgd.python.PythonException;
import org.quorumsgd.reading.TableOpener;
import org.quorumsgd.session.GuestTraining;

/** One fit of the Python estimator {@code QuorumTorch}, for which alone it is public. It trains as {@code quorum train} does. */
public final class PythonFit {
    private static final String SPLIT = "_quorum_split";

    private final Dataset<Row> rows;
    private final byte[] code;
    private final String id;
    private final boolean resumes;
    private final boolean kept;
    private final Path output;
    private final Configuration configuration;
    private final org.apache.hadoop.conf.Configuration hadoop;

    /**
     * Checks the parameters.
     *
     * @param code the pickled functions
     * @param settings the keys that the user has set, as HOCON
     * @param resume the name of the run to resume or start
     * @param validationColumn the boolean column that is true for the validation rows
     */
    public PythonFit(
            Dataset<Row> rows,
            byte[] code,
            String settings,
            String uid,
            @Nullable String resume,
            @Nullable String validationColumn) {
        Config given = ConfigFactory.parseString(settings);
        this.code = code;
        this.id = resume != null
                ? resume
                : uid + "-" + UUID.randomUUID().toString().substring(0, 8);
        this.resumes = resume != null;
        this.kept = given.hasPath(Keys.OUTPUT_DIR.name());
        // What a command caches for its runs is keyed by its Hadoop configuration, so each fit has its own.
        this.hadoop = new org.apache.hadoop.conf.Configuration(
                rows.sparkSession().sparkContext().hadoopConfiguration());
        this.output = kept
                ? new Path(given.getString(Keys.OUTPUT_DIR.name()))
                : new Path(hadoop.get("hadoop.tmp.dir"), "quorum-" + id);
        check(rows, validationColumn);
        List<String> keys = new ArrayList<>(List.of(
                Keys.MODEL_PYTHON.name() + "=" + codePath(), Keys.DATA_TABLE.name() + "=" + TableOpener.DATA_FRAME));
        String defaults = Keys.DATA_TEST_FRACTION.name() + " = 0\n";
        if (validationColumn != null) {
            keys.add(Keys.DATA_SPLIT_COLUMN.name() + "=" + SPLIT);
            defaults += Keys.DATA_VALIDATION_FRACTION.name() + " = 0\n";
        }
        this.configuration = ConfigurationLoader.fromText(defaults + settings, uid, keys);
        this.rows = validationColumn == null
                ? rows
                : rows.withColumn(
                                SPLIT,
                                functions
                                        .when(ArrowColumns.named(validationColumn), "validation")
                                        .otherwise("train"))
                        .drop(validationColumn);
    }

    private void check(Dataset<Row> given, @Nullable String validationColumn) {
        Problems problems = new Problems();
        if (given.isStreaming()) {
            problems.invalid("DataFrame to fit", "a stream", "a batch");
        }
        if (resumes && !kept) {
            problems.invalid("resume", id, "none without output_dir, in which the run is kept");
        } else if (!id.matches("\\w[\\w.-]*")) {
            problems.invalid("resume", id, "a name of letters, digits and . _ -");
        }
        if (validationColumn != null
                && Stream.of(given.schema().fields())
                        .noneMatch(field -> field.name().equals(validationColumn)
                                && field.dataType().equals(DataTypes.BooleanType))) {
            problems.invalid("validation_indicator_col", validationColumn, "a boolean column");
        }
        problems.throwIfAny();
    }

    private Path codePath() {
        return new Path(output, id + ".pkl");
    }

    /** Starts the fit, whose result is a {@link PythonRun}. */
    public BackgroundFit start() {
        return new BackgroundFit(rows.sparkSession().sparkContext(), () -> {
            BackgroundFit.announce(id);
            return GuestTraining.run(rows.sparkSession(), BackgroundFit.notes(), this::train);
        });
    }

    private PythonRun train(GuestTraining training) throws IOException {
        FileSystem files = output.getFileSystem(hadoop);
        training.requireShared(kept ? output : output.getParent(), hadoop);
        Planner planner = training.planner(hadoop);
        planner.processor(configuration);
        training.register(rows, TableOpener.DATA_FRAME);
        try (TemporaryRun temporary = kept ? null : new TemporaryRun(files, output)) {
            try (OutputStream out = files.create(codePath(), true)) {
                out.write(code);
            }
            Request request = Request.of(configuration, output.toString(), id);
            PlannedRun run = planner.plan(resumes ? request.resuming() : request);
            if (run.isComplete()) {
                throw InvalidInputException.of(
                        "Invalid resume: " + id + " (expected a run that has not finished; QuorumTorchModel.load opens "
                                + new Path(output, id) + ")");
            }
            EstimatorFit.complete(training, run);
            return PythonRun.read(new Path(output, id).toString(), hadoop);
        } finally {
            files.delete(codePath(), false);
        }
    }

    /** Returns the text of a failure that the user's code or its worker has caused, with Python's traceback; otherwise null. */
    public static @Nullable String failure(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .filter(cause -> cause instanceof PythonException
                        || cause instanceof LostObjectiveException
                        || cause instanceof InvalidInputException)
                .map(Throwable::getMessage)
                .findFirst()
                .orElse(null);
    }
}
