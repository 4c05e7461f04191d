package org.quorumsgd.data.reading;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.data.text.CsvDialect;
import org.quorumsgd.data.text.ReaderOptions;

/**
 * Rows that a trained model is to be applied to.
 *
 * @param key the option or key that names them, for error messages
 * @param format the format of a path; none for a table of Spark's catalog
 */
public record NewRows(String key, String place, Optional<String> format, Map<String, String> options) {
    /** @param trained how the model's training table was read; none for a run that did not record it, whose types are detected again */
    public OpenedTable open(SparkSession session, Optional<TableReading> trained, Set<Quirk> quirks) {
        Map<String, String> given = new HashMap<>(options);
        if (trained.isEmpty()) {
            given.putIfAbsent("escape", CsvDialect.BACKSLASH); // as the categories of such a run were read
        }
        ReadRequest request = new ReadRequest(
                session,
                place,
                new ReaderOptions(given),
                trained,
                false,
                quirks,
                trained.isPresent(),
                trained.isPresent());
        SurveyedTable table = TableFormats.survey(
                key,
                request,
                format,
                name -> trained.isEmpty(),
                name -> trained.flatMap(reading -> reading.of(name)).isPresent());
        return trained.isPresent() ? table.like(session, trained.get()) : table.detectedBasically(session);
    }
}
