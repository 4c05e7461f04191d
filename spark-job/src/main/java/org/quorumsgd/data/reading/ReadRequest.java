package org.quorumsgd.data.reading;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.data.text.ReaderOptions;

/**
 * Which files to read, and what is known about them beforehand.
 *
 * @param trained how the training table was read, if these files are new data for a model
 * @param basic whether {@code data.detection} is {@code basic}
 * @param quirks those of the model that these rows are for
 * @param isScored whether a model with a recorded reading will predict these rows
 * @param followsTraining whether the options may be meant for other files, on which a model was trained
 */
record ReadRequest(
        SparkSession session,
        String path,
        ReaderOptions options,
        Optional<TableReading> trained,
        boolean basic,
        Set<Quirk> quirks,
        boolean isScored,
        boolean followsTraining) {
    /** Whether the files have a header, if the user or the training data say so. */
    Optional<Boolean> header() {
        return options.flag("header")
                .or(() -> trained.filter(reading -> !reading.header()).map(reading -> false));
    }

    /** The names of the columns that the model was trained with, in lower case. */
    Set<String> knownNames() {
        return trained.stream()
                .flatMap(reading -> reading.columns().stream())
                .map(column -> column.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }
}
