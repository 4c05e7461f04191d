package org.quorumsgd.score;

import java.io.IOException;
import java.util.Optional;

/**
 * Reviews scored rows by their data report.
 *
 * @param maxUnseen the largest share of unseen categories that a column may have; empty for any
 * @param file where the report is written too, also if the rows are rejected
 */
public record ScoreReview(ScoredTable scored, Optional<Double> maxUnseen, Optional<ReportFile> file) implements Review {
    /** A report that cannot be written stops the rows too, so that a failed command has never added any. */
    @Override
    public boolean canReject() {
        return maxUnseen.isPresent() || file.isPresent();
    }

    @Override
    public Optional<String> approve() throws IOException {
        DataReport report = scored.report();
        String json = report.toJson();
        if (file.isPresent()) {
            file.get().write(json);
        }
        maxUnseen.ifPresent(report::requireUnseenAtMost);
        return Optional.of(json);
    }
}
