package org.quorumsgd.score;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.score.ScoreDestination.Existing;

/** The last step between computing rows and publishing them. */
public interface Review {
    /** Accepts all rows, with an empty report. */
    Review NONE = () -> "{}";

    /** The report's place in a directory of rows, which it marks as scores. Readers of tables skip it, and so does the pattern {@code *.json}. */
    String REPORT = "_quorum/report.json";

    /**
     * Returns the report to store with the rows, all of which have been computed.
     *
     * @throws org.quorumsgd.config.InvalidInputException if the rows must not be published
     */
    String approve() throws IOException;

    /** Follows {@link #approve} if the destination has rows already, and throws in the same way. */
    default void approveChange(Existing change) {}

    /** The columns by which a table of this model's scores is recognised; none if any table may be replaced. */
    default List<String> predicted() {
        return List.of();
    }

    /** Approves the rows in a staged directory and stores the report with them. */
    default void approveIn(FileSystem files, Path staged) throws IOException {
        String report = approve();
        try (OutputStream out = files.create(new Path(staged, REPORT), true)) {
            out.write(report.getBytes(StandardCharsets.UTF_8));
        }
    }
}
