package org.quorumsgd.ml;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.backend.python.PythonCode;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.arrow.ArrowColumns;
import org.quorumsgd.data.reading.TableOpener;
import org.quorumsgd.store.SupersededException;
import org.quorumsgd.training.plan.FitRequest;
import org.quorumsgd.training.plan.Request;

/** The {@link Fit} of the Python estimator {@code QuorumTorch}, for which alone it is public. */
public final class PythonFit {
    private static final String SPLIT = "_quorum_split";

    private final Dataset<Row> rows;
    private final byte[] code;
    private final Fit fit;
    private final boolean resumes;
    private final Configuration configuration;
    private final @Nullable PythonRun initial;

    /**
     * Checks the parameters.
     *
     * @param code the pickled functions
     * @param settings the keys that the user has set, as HOCON
     * @param resume the name of the run to resume or start
     * @param validationColumn the boolean column that is true for the validation rows
     * @param initial the model that a warm start continues
     */
    public PythonFit(
            Dataset<Row> rows,
            byte[] code,
            String settings,
            String uid,
            @Nullable String resume,
            @Nullable String validationColumn,
            @Nullable PythonRun initial) {
        Config given = ConfigFactory.parseString(settings);
        Optional<String> outputDir =
                Optional.of(Keys.OUTPUT_DIR.name()).filter(given::hasPath).map(given::getString);
        this.code = code;
        this.fit = new Fit(rows.sparkSession(), resume != null ? resume : Fit.newId(uid), outputDir, true);
        this.resumes = resume != null;
        check(rows, outputDir.isPresent(), validationColumn);
        List<Setting> source = new ArrayList<>(List.of(
                Setting.of(Keys.MODEL_PYTHON, Optional.of(codePath().toString())),
                Setting.of(Keys.DATA_TABLE, Optional.of(TableOpener.DATA_FRAME))));
        this.initial = initial;
        if (initial != null) {
            source.add(Setting.of(Keys.START_FROM, Optional.of(fit.initial().toString())));
        }
        List<Setting> defaults = new ArrayList<>(List.of(FitRequest.NO_TEST_ROWS));
        if (validationColumn != null) {
            source.add(Setting.of(Keys.DATA_SPLIT_COLUMN, Optional.of(SPLIT)));
            defaults.add(Setting.of(Keys.DATA_VALIDATION_FRACTION, 0.0));
        }
        this.configuration = ConfigurationLoader.fromText(defaults, settings, uid, source);
        this.rows = validationColumn == null
                ? rows
                : rows.withColumn(
                                SPLIT,
                                functions
                                        .when(ArrowColumns.named(validationColumn), "validation")
                                        .otherwise("train"))
                        .drop(validationColumn);
    }

    private void check(Dataset<Row> given, boolean kept, @Nullable String validationColumn) {
        Problems problems = new Problems();
        if (given.isStreaming()) {
            problems.invalid("DataFrame to fit", "a stream", "a batch");
        }
        if (resumes && !kept) {
            problems.invalid("resume", fit.id, "none without output_dir, in which the run is kept");
        } else if (!fit.id.matches("\\w[\\w.-]*")) {
            problems.invalid("resume", fit.id, "a name of letters, digits and . _ -");
        }
        if (validationColumn != null
                && Stream.of(given.schema().fields())
                        .noneMatch(field -> field.name().equals(validationColumn)
                                && field.dataType().equals(DataTypes.BooleanType))) {
            problems.invalid("validation_indicator_col", validationColumn, "a boolean column");
        }
        problems.throwIfAny();
    }

    /** Returns the name of the code in the configuration. No such file is read or written. */
    private Path codePath() {
        return new Path(fit.output(), fit.id + ".pkl");
    }

    /** Starts the fit, whose result is a {@link PythonRun}. */
    public BackgroundFit start() {
        return new BackgroundFit(
                        rows.sparkSession().sparkContext(),
                        () -> fit.run(
                                rows,
                                TableOpener.DATA_FRAME,
                                configuration,
                                (planner, view) -> planner.withAgents(
                                        request(), view.sparkSession().sparkContext()),
                                (path, hadoop) -> PythonRun.read(path, hadoop, !fit.isKept())))
                .warningIfLong(
                        fit.isKept()
                                ? null
                                : "This fit is long, but has no output_dir, so its checkpoints end with the Spark application. With output_dir and resume, it could continue after a loss of the driver");
    }

    /** Returns the directory with the checkpoints of a fit that has ended early, in which {@link #id} can be resumed; otherwise null. */
    public @Nullable String leftToResume() {
        return fit.isLeftToResume() ? fit.output().toString() : null;
    }

    /** Returns whether an earlier fit had finished the run. */
    public boolean wasFinished() {
        return fit.wasFinished();
    }

    public String id() {
        return fit.id;
    }

    private Request request() throws IOException {
        if (initial != null) {
            initial.write(fit.temporary(fit.initial()), fit.hadoop);
        }
        PythonCode.provide(fit.hadoop, codePath().toString(), code);
        Request request = Request.of(configuration, fit.output().toString(), fit.id);
        return resumes ? request.resuming() : request;
    }

    /** Returns the text of a failure that the user's code or its worker has caused, with Python's traceback, or of a takeover; otherwise null. */
    public static @Nullable String failure(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .filter(cause -> cause instanceof LostObjectiveException
                        || cause instanceof InvalidInputException
                        || cause instanceof SupersededException)
                .map(Throwable::getMessage)
                .findFirst()
                .orElse(null);
    }
}
