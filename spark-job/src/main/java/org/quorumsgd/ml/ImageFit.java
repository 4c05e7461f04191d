package org.quorumsgd.ml;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.ml.PredictorParams;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.EstimatorKeys;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.init.ImageRecipe;
import org.quorumsgd.preflight.Processor;
import org.quorumsgd.reading.TaskErrors;
import org.quorumsgd.score.ImageColumn;
import org.quorumsgd.score.Names;

/**
 * The fit of a classifier to a column of images. The rows are written as Parquet, which training reads as it reads any images, with the
 * settings that {@code init} would choose.
 *
 * @param image the name of the column of images
 */
record ImageFit(PredictorParams estimator, FitColumns columns, String image) {
    /** For the beginning of a line of the chosen settings, the parameters that it may not go with. If one of them is set, the line is left out. */
    private static final Map<String, List<Key<?>>> YIELDS_TO = Map.of(
            "optimiser", List.of(Keys.OPTIMISER_NAME, Keys.ALGORITHM, Keys.CLOCK),
            "learning-rate.initial", List.of(Keys.OPTIMISER_NAME),
            "learning-rate {", List.of(Keys.LEARNING_RATE_SCHEDULE, Keys.ROUNDS),
            "coupling", List.of(Keys.ALGORITHM, Keys.CLOCK, Keys.OPTIMISER_NAME, Keys.LEARNING_RATE_INITIAL),
            "selection", List.of(Keys.DATA_VALIDATION_FRACTION));

    /**
     * Returns the fit if the only feature is a column of image files or structs, or of pixels whose height is given.
     *
     * @throws InvalidInputException if the estimator asks for what images do not support
     */
    static Optional<ImageFit> of(PredictorParams estimator, FitColumns columns, StructType schema, boolean classes) {
        boolean hasHeight = KeyParams.text(estimator, Keys.DATA_HEIGHT.name()).isPresent();
        Optional<String> image = Optional.of(columns.features())
                .filter(features -> features.size() == 1)
                .map(features -> features.get(0))
                .filter(name -> Schemas.find(schema, name)
                        .map(StructField::dataType)
                        .filter(type -> ImageColumn.isEncoded(type) || (hasHeight && ImageColumn.accepts(type)))
                        .isPresent());
        if (image.isPresent()) {
            Problems problems = new Problems();
            if (!classes) {
                problems.invalid("feature column", image.get(), "no images; only QuorumClassifier takes them");
            }
            columns.weight().ifPresent(name -> problems.invalid(KeyParams.WEIGHT_COL, name, "none with images"));
            columns.validation()
                    .ifPresent(name -> problems.invalid(KeyParams.VALIDATION_INDICATOR_COL, name, "none with images"));
            problems.throwIfAny();
        }
        return image.map(name -> new ImageFit(estimator, columns, name));
    }

    /**
     * Writes the rows into a directory that the executors see, and returns the configuration that trains on them.
     *
     * @param more assignments of further keys
     */
    Configuration write(
            Dataset<Row> rows,
            String directory,
            org.apache.hadoop.conf.Configuration hadoop,
            List<String> more,
            Processor processor) {
        SparkSession session = rows.sparkSession();
        TaskErrors.unwrapped(() -> {
            ordered(labelled(rows)).write().parquet(directory);
            return directory;
        });
        List<String> data = new ArrayList<>(List.of(
                Keys.DATA_FORMAT.name() + "=" + DataFormat.PARQUET.label(),
                Keys.DATA_PATH.name() + "=" + KeyParams.quoted(directory),
                Keys.DATA_IMAGE_COLUMN.name() + "=" + KeyParams.quoted(image),
                Keys.DATA_LABEL_COLUMN.name() + "=" + KeyParams.quoted(columns.label()),
                Keys.DATA_TEST_FRACTION.name() + "=0"));

        List<String> given = KeyParams.assignments(estimator);
        given.stream()
                .filter(key -> key.matches("data\\.(channels|height|width|pixel-order|test-fraction)=.*"))
                .forEach(data::add);
        ImageSurvey survey = ImageSurvey.of(
                DataSettings.of(ConfigurationLoader.fromText("", estimator.uid(), data)), HadoopFiles.of(hadoop));
        given.stream()
                .filter(key -> key.startsWith(Keys.BEHAVIOUR.name() + "="))
                .forEach(data::add);
        Behaviour behaviour =
                ConfigurationLoader.fromText("", estimator.uid(), data).behaviour();
        ImageRecipe recipe = ImageRecipe.of(survey, session.sparkContext().getConf(), behaviour, processor);
        return ConfigurationLoader.fromText(
                training(recipe, behaviour) + "\n" + recipe.data(),
                estimator.uid(),
                Stream.of(data, more, given).flatMap(List::stream).toList());
    }

    /** Splits and minibatches are drawn by position, so the rows get an order that depends on their values alone. */
    private Dataset<Row> ordered(Dataset<Row> rows) {
        Column content = ImageColumn.content(
                Names.column(image),
                Schemas.find(rows.schema(), image).orElseThrow().dataType());
        return rows.orderBy(functions.xxhash64(content), Names.column(columns.label()));
    }

    /** Leaves out the rows without a label, and gives the labels the form in which {@link ClassLabels} expects their names. */
    private Dataset<Row> labelled(Dataset<Row> rows) {
        Column label = Names.column(columns.label());
        Column plain = switch (columns.labelType(rows.schema())) {
            case NUMBER -> functions.nanvl(label.cast("double"), functions.lit(null));
            case DATE -> functions.datediff(label, functions.lit("1970-01-01"));
            case BOOLEAN, TIMESTAMP, TEXT, OTHER -> label;
        };
        return rows.withColumn(columns.label(), plain).where(label.isNotNull());
    }

    /** Returns the columns to write. They include the images' paths if there are any, by which a damaged image is named. */
    Dataset<Row> select(Dataset<?> rows) {
        List<String> names = Stream.of(image, "path")
                .filter(name -> Schemas.find(rows.schema(), name).isPresent())
                .toList();
        return new FitColumns(names, columns.labels(), Optional.empty(), Map.of(), Optional.empty(), columns.roles())
                .select(rows, true);
    }

    /** The chosen settings suit only the residual preset; another network starts from the ordinary defaults. */
    private String training(ImageRecipe recipe, Behaviour behaviour) {

        boolean hasLongRounds = behaviour.isAtLeast(Behaviour.V4)
                && EstimatorKeys.all().stream().filter(LongRounds::yieldsTo).noneMatch(this::isSet);
        return (hasLongRounds ? recipe.training() : recipe.trainingInStep())
                .lines()
                .filter(line -> isResidual())
                .filter(line -> YIELDS_TO.entrySet().stream()
                        .noneMatch(rule -> line.startsWith(rule.getKey())
                                && rule.getValue().stream().anyMatch(this::isSet)))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the settings that are known before the images are read, which include the model and its backend. */
    Configuration model() {
        List<String> keys = new ArrayList<>(KeyParams.assignments(estimator));
        if (isResidual()) {
            keys.add(Keys.MODEL_PRESET.name() + "=" + ModelPreset.RESNET.label());
        }
        return ConfigurationLoader.fromOverrides(keys);
    }

    private boolean isResidual() {
        return KeyParams.text(estimator, Keys.MODEL_PRESET.name())
                .map(ModelPreset.RESNET.label()::equals)
                .orElse(!isSet(Keys.MODEL_FILE) && !isSet(Keys.MODEL_HIDDEN));
    }

    private boolean isSet(Key<?> key) {
        return KeyParams.text(estimator, key.name()).isPresent();
    }
}
