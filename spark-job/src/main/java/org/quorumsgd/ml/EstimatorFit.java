package org.quorumsgd.ml;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.when;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.apache.spark.ml.param.Params;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Problems;
import org.quorumsgd.driver.ExitCode;
import org.quorumsgd.session.GuestTraining;
import org.quorumsgd.session.PlannedRun;

/** Trains on the rows of an estimator as {@code quorum train} does on a table: they are one, by a name that only this fit knows. */
final class EstimatorFit {
    private static final String FEATURES = "features";
    private static final String LABEL = "label";
    private static final String WEIGHT = "weight";
    private static final String SPLIT = "split";

    private EstimatorFit() {}

    /** @param defaults of keys, each {@code KEY=VALUE}, below those that the estimator has been told */
    static TrainedRun of(Params estimator, Dataset<?> rows, String features, String label, List<String> defaults) {

        String name = estimator.uid() + "-" + UUID.randomUUID().toString().substring(0, 8);
        String view = name.replaceAll("\\W", "_");
        Optional<String> weight = text(estimator, KeyParams.WEIGHT_COL);
        Optional<String> validation = text(estimator, KeyParams.VALIDATION_INDICATOR_COL);
        List<Column> columns = new ArrayList<>(
                List.of(quoted(features).as(FEATURES), quoted(label).as(LABEL)));
        weight.ifPresent(of -> columns.add(quoted(of).as(WEIGHT)));
        validation.ifPresent(of -> columns.add(
                when(quoted(of), lit("validation")).otherwise(lit("train")).as(SPLIT)));

        List<String> keys = new ArrayList<>(List.of(
                "name=" + name,
                Keys.DATA_FORMAT.name() + "=table",
                Keys.DATA_TABLE.name() + "=" + view,
                Keys.DATA_LABEL_COLUMN.name() + "=" + LABEL,
                Keys.DATA_FEATURES.name() + "=[" + FEATURES + "]",
                Keys.DATA_TEST_FRACTION.name() + "=0"));
        boolean tablePreset = usesTablePreset(estimator);
        if (tablePreset) {
            keys.add(Keys.MODEL_PRESET.name() + "=" + ModelPreset.TABLE.label());
        }
        if (!tablePreset || validation.isPresent()) {
            keys.add(Keys.DATA_VALIDATION_FRACTION.name() + "=0");
        }
        weight.ifPresent(of -> keys.add(Keys.DATA_WEIGHT_COLUMN.name() + "=" + WEIGHT));
        validation.ifPresent(of -> keys.add(Keys.DATA_SPLIT_COLUMN.name() + "=" + SPLIT));
        keys.addAll(defaults);
        keys.addAll(KeyParams.assignments(estimator));
        Configuration configuration = ConfigurationLoader.fromText("", estimator.uid(), keys);

        Dataset<Row> selected = rows.toDF().select(columns.toArray(Column[]::new));
        boolean kept = estimator.isSet(estimator.getParam(Keys.OUTPUT_DIR.name()));
        return GuestTraining.run(rows.sparkSession(), training -> {
            training.register(selected, view);
            return train(training, rows.sparkSession().sparkContext(), configuration, name, kept);
        });
    }

    /** The table preset is the default, unless the estimator names another network, its layers, or a backend that lacks the preset. */
    private static boolean usesTablePreset(Params estimator) {
        return text(estimator, Keys.MODEL_PRESET.name())
                .map(ModelPreset.TABLE.label()::equals)
                .orElseGet(() -> text(estimator, Keys.MODEL_HIDDEN.name()).isEmpty()
                        && text(estimator, Keys.MODEL_FILE.name()).isEmpty()
                        && !text(estimator, Keys.MODEL_BACKEND.name()).equals(Optional.of(Backend.DL4J.label())));
    }

    private static TrainedRun train(
            GuestTraining training, SparkContext context, Configuration configuration, String id, boolean kept)
            throws IOException {
        // What a command keeps for its runs goes with its configuration.
        org.apache.hadoop.conf.Configuration hadoop =
                new org.apache.hadoop.conf.Configuration(context.hadoopConfiguration());
        Path output = kept
                ? new Path(configuration.value(Keys.OUTPUT_DIR))
                : new Path(hadoop.get("hadoop.tmp.dir"), "quorum-" + id);
        FileSystem files = output.getFileSystem(hadoop);
        try {
            PlannedRun run = PlannedRun.check(
                    configuration, hadoop, output.toString(), id, false, Optional.empty(), new Problems());
            ExitCode end = training.launch(run);
            if (end != ExitCode.DONE) {
                throw new IllegalStateException("Training has " + end + ": "
                        + run.existingDirectory().manifest().failure());
            }
            return TrainedRun.read(new Path(output, id).toString(), hadoop);
        } finally {
            if (!kept) {
                files.delete(output, true);
            }
        }
    }

    private static Optional<String> text(Params estimator, String param) {
        return estimator.isSet(estimator.getParam(param))
                ? Optional.of(
                        String.valueOf(estimator.get(estimator.getParam(param)).get()))
                : Optional.empty();
    }

    private static Column quoted(String name) {
        return col("`" + name.replace("`", "``") + "`");
    }
}
