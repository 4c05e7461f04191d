package org.quorumsgd.score;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.spark.sql.RuntimeConfig;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.data.reading.NewRows;
import org.quorumsgd.data.reading.OpenedTable;
import org.quorumsgd.data.reading.TableFormats;
import org.quorumsgd.data.reading.TableReading;

/**
 * Rows by a name, as people give it: {@code scores.parquet}, {@code ./scores}, {@code s3a://bucket/scores}, or {@code sales.scores}, a
 * table of Spark's catalog.
 */
public record Table(String name) {
    private static final Pattern CATALOG = Pattern.compile("[A-Za-z_]\\w*(\\.[A-Za-z_]\\w*){0,2}");

    /** Whether the name says by itself that it is a path of a file system. */
    public boolean isPath() {
        return !CATALOG.matcher(name).matches() || TableFormats.byName(name).isPresent();
    }

    /** Whether it is a path here: a single word is one too where the catalog forgets its tables with the application. */
    public boolean isPath(SparkSession session) {
        return isPath()
                || (!name.contains(".")
                        && !remembersTables(session.conf())
                        && !session.catalog().tableExists(name));
    }

    private static boolean remembersTables(RuntimeConfig conf) {
        return conf.get("spark.sql.catalogImplementation", "in-memory").equals("hive")
                || conf.contains("spark.sql.defaultCatalog")
                || conf.contains("spark.sql.catalog.spark_catalog");
    }

    /** The format that its name tells; Parquet where it tells none. */
    public String format() {
        return TableFormats.byName(name).orElse(TableFormats.DEFAULT);
    }

    /**
     * Opens it as new data for a model.
     *
     * @param options the options of {@code spark.read} for its files
     * @param trained how the model's training table was read, if the run has recorded that
     * @throws InvalidInputException if there is no such table, or it cannot be read
     */
    public OpenedTable read(
            SparkSession session,
            String format,
            Map<String, String> options,
            Optional<TableReading> trained,
            Set<Quirk> quirks) {
        return new NewRows("--data", name, isPath(session) ? Optional.of(format) : Optional.empty(), options)
                .open(session, trained, quirks);
    }

    /** Whether its database is there; a path needs none. */
    boolean hasPlace(SparkSession session) {
        int dot = name.lastIndexOf('.');
        return isPath(session) || dot < 0 || session.catalog().databaseExists(name.substring(0, dot));
    }
}
