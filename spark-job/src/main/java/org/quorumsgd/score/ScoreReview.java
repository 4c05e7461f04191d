package org.quorumsgd.score;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reviews scored rows by their data report.
 *
 * @param data asked for once all rows have been computed
 * @param maxUnseen the largest share of unseen categories that a column may have; empty for any
 * @param file where the report is written too, also if the rows are rejected
 */
public record ScoreReview(
        Supplier<DataReport> data, Optional<Double> maxUnseen, boolean failsOnWarnings, Optional<ReportFile> file)
        implements Review {
    /** A report that cannot be written stops the rows too, so that a failed command has never added any. */
    @Override
    public boolean canReject() {
        return maxUnseen.isPresent() || failsOnWarnings || file.isPresent();
    }

    @Override
    public Optional<String> approve() throws IOException {
        DataReport report = data.get();
        String json = report.toJson();
        if (file.isPresent()) {
            file.get().write(json);
        }
        maxUnseen.ifPresent(report::requireUnseenAtMost);
        if (failsOnWarnings) {
            report.requireNoWarnings();
        }
        return Optional.of(json);
    }
}
