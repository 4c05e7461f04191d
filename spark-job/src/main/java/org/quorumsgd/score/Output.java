package org.quorumsgd.score;

import java.io.IOException;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/** One kind of destination: a directory, a table of files in the session catalog, or a table that a connector writes. */
interface Output {
    /** What the destination occupies. */
    Footprint footprint() throws IOException;

    /** The directories that executors write into, as far as they are known. */
    default List<Path> directories() throws IOException {
        return footprint().roots();
    }

    /**
     * Recovers from a {@code score} that was killed, and checks that rows can be written without harm.
     *
     * @throws org.quorumsgd.config.InvalidInputException if they cannot
     */
    void prepare() throws IOException;

    /** Whether the table, or the requested partition of it, exists. */
    boolean exists() throws IOException;

    /** Computes the rows and publishes them. A failure leaves the old rows. */
    void write(Dataset<Row> rows, Review review) throws IOException;
}
