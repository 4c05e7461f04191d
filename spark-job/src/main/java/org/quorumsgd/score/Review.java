package org.quorumsgd.score;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** The last step between computing rows and publishing them. */
public interface Review {
    /** Accepts all rows and has no report. */
    Review NONE = new Review() {
        @Override
        public boolean canReject() {
            return false;
        }

        @Override
        public Optional<String> approve() {
            return Optional.empty();
        }
    };

    /** The report's place in a directory of rows. Readers of tables skip it, and so does the pattern {@code *.json}. */
    String REPORT = "_quorum/report.json";

    /** Whether {@link #approve} can throw. A connector that publishes as it writes then has to wait until all rows are computed. */
    boolean canReject();

    /**
     * Returns the report to store with the rows, all of which have been computed.
     *
     * @throws org.quorumsgd.config.InvalidInputException if the rows must not be published
     */
    Optional<String> approve() throws IOException;

    /** Approves the rows in a staged directory and stores the report with them. */
    default void approveIn(FileSystem files, Path staged) throws IOException {
        Optional<String> report = approve();
        if (report.isPresent()) {
            try (OutputStream out = files.create(new Path(staged, REPORT), true)) {
                out.write(report.get().getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
