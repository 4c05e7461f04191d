package org.quorumsgd.score;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.store.UnwrittenException;

/**
 * Where scored rows are written. They are computed in a hidden place and published when they are complete.
 *
 * @param table a path of any Hadoop file system, or a table of Spark's catalog
 * @param format one that Spark writes; a table that is there keeps its own
 * @param existing what happens to rows that are there
 * @param partition the part of the table that is written, such as {@code night=2026-12-18}; none writes it whole
 */
public record ScoreDestination(Table table, String format, Existing existing, Optional<Partition> partition) {
    /** What to do where rows are already. */
    public enum Existing {
        REFUSE,
        APPEND,
        OVERWRITE
    }

    /** All rows with one value in one column, which is added to them. */
    public record Partition(String column, String value) {
        /** Reads {@code COLUMN=VALUE}. */
        public static Partition parse(String text) {
            int equals = text.indexOf('=');
            if (equals < 1 || equals == text.length() - 1) {
                throw InvalidInputException.of("Invalid partition: " + text + " (expected COLUMN=VALUE)");
            }
            return new Partition(text.substring(0, equals), text.substring(equals + 1));
        }

        InvalidInputException notAmong(List<String> columns, Table table) {
            return InvalidInputException.of("Invalid partition: " + this + " (expected a partition column of "
                    + table.name()
                    + (columns.isEmpty() ? ", which is not partitioned" : ": " + String.join(", ", columns)) + ")");
        }

        @Override
        public String toString() {
            return column + "=" + value;
        }
    }

    /** Whether rows are written as CSV, which has no types. */
    public boolean isText() {
        return format.equalsIgnoreCase(Formats.CSV);
    }

    /** Checks the destination by itself; see {@link #check(SparkSession, Footprint)}. */
    public void check(SparkSession session) throws IOException {
        check(session, new Footprint(session.sparkContext().hadoopConfiguration()));
    }

    /**
     * Checks before any work that rows may be written, and recovers from an earlier {@code score} that was killed.
     *
     * @throws InvalidInputException if writing would harm the input, a run, a lake table or rows that nobody has given up, or if
     *     the new rows would be lost
     */
    public void check(SparkSession session, Footprint input) throws IOException {
        try {
            requireKept(checked(session, input), session);
        } catch (IOException e) {
            throw invalid("a place that can be written; " + firstLine(e));
        }
    }

    private static String firstLine(IOException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    private Output checked(SparkSession session, Footprint input) throws IOException {
        Output output = new Outputs(this, session).resolve();
        Optional<String> overlap = input.overlap(output.footprint());
        if (overlap.isPresent()) {
            throw invalid("a separate location; it " + overlap.get());
        }
        output.prepare();
        checkVacant(output);
        return output;
    }

    private static void requireKept(Output output, SparkSession session) throws IOException {
        JavaSparkContext context = JavaSparkContext.fromSparkContext(session.sparkContext());
        for (Path directory : output.directories()) {
            OutputPlace place = OutputPlace.of("destination", directory.toString(), context.hadoopConfiguration());
            place.requireUndeleted();
            place.requireShared(context);
        }
    }

    /** Adds what depends on the destination to a review. */
    private record InPlace(Output output, Existing existing, SparkSession session, Review review) implements Review {
        @Override
        public String approve() throws IOException {
            requireKept(output, session); // Executors that have joined since may have written to their own disks.
            String report = review.approve();
            if (existing != Existing.REFUSE && output.exists()) {
                review.approveChange(existing);
            }
            return report;
        }

        @Override
        public List<String> predicted() {
            return review.predicted();
        }
    }

    /** Checks that replacing a directory deletes nothing but scores. */
    void checkReplaceable(Occupants occupants, Path directory) throws IOException {
        if (existing == Existing.OVERWRITE) {
            refuseToDelete(occupants.notScores(directory));
        }
    }

    void refuseToDelete(Optional<Path> foreign) {
        if (foreign.isPresent()) {
            throw invalid("one that holds only earlier scores; --overwrite would delete "
                    + Footprint.shown(foreign.get()) + ", which score has not written");
        }
    }

    void checkVacant(Output output) throws IOException {
        if (existing == Existing.REFUSE && output.exists()) {
            throw invalid("one that does not exist yet; --append adds to it, --overwrite replaces it");
        }
    }

    /** Writes all rows, or leaves the old ones. */
    public void write(Dataset<Row> rows) {
        try {
            write(rows, Review.NONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes all rows if the review approves them, or leaves the old ones. */
    public void write(Dataset<Row> rows, Review review) throws IOException {
        SparkSession session = rows.sparkSession();
        try {
            Output output =
                    checked(session, new Footprint(session.sparkContext().hadoopConfiguration()).addInput(rows));
            output.write(rows, new InPlace(output, existing, session, review));
        } catch (UnwrittenException e) {
            throw e;
        } catch (IOException e) {
            throw new UnwrittenException("Could not write " + this + ": " + firstLine(e));
        }
    }

    /** Returns the writer of a table that does not exist yet, whose partition column is text. */
    DataFrameWriter<Row> writerOfNewTable(Dataset<Row> given, String tableFormat) {
        Dataset<Row> rows = Formats.writable(given, tableFormat, List.of());
        return partition
                .map(part -> Formats.writer(rows.withColumn(part.column(), functions.lit(part.value())), tableFormat)
                        .partitionBy(part.column()))
                .orElseGet(() -> Formats.writer(rows, tableFormat));
    }

    InvalidInputException invalid(String expected) {
        return InvalidInputException.of("Invalid destination: " + this + " (expected " + expected + ")");
    }

    InvalidInputException withoutWriter(String tableFormat) {
        return invalid("a format that this Spark can write; the " + tableFormat.toLowerCase(Locale.ROOT)
                + " connector is missing or not configured");
    }

    @Override
    public String toString() {
        return table.name() + partition.map(part -> ", " + part).orElse("");
    }
}
