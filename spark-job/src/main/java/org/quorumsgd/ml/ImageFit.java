package org.quorumsgd.ml;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.ml.PredictorParams;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.score.ImageColumn;
import org.quorumsgd.score.Names;

/**
 * The fit of a classifier to a column of images. The rows are written as Parquet, which training reads as it reads any images, with the
 * settings that {@code init} would choose.
 *
 * @param image the name of the column of images
 */
record ImageFit(FitColumns columns, String image) {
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
        return image.map(name -> new ImageFit(columns, name));
    }

    /** Writes the rows into a directory that the executors see, and returns the settings that name them. */
    List<Setting> write(Dataset<Row> rows, String directory) {
        TaskErrors.unwrapped(() -> {
            ordered(labelled(rows)).write().parquet(directory);
            return directory;
        });
        return List.of(
                Setting.of(Keys.DATA_FORMAT, DataFormat.PARQUET),
                Setting.of(Keys.DATA_PATH, Optional.of(directory)),
                Setting.of(Keys.DATA_IMAGE_COLUMN, image),
                Setting.of(Keys.DATA_LABEL_COLUMN, columns.label()));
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
}
