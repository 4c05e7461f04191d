package org.quorumsgd.score;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.score.ScoreDestination.Existing;

/**
 * Reviews scored rows by their data report.
 *
 * @param maxUnseen the largest share of unseen categories that a column may have; empty for any
 * @param acceptsBrokenData whether existing rows are changed even if the new ones have {@linkplain DataReport#requireFitFor defects}
 * @param file where the report is written too, also if the rows are rejected
 */
public record ScoreReview(
        ScoredTable scored,
        TrainingValues training,
        Optional<Double> maxUnseen,
        boolean failsOnWarnings,
        boolean acceptsBrokenData,
        Optional<ReportFile> file)
        implements Review {
    @Override
    public String approve() throws IOException {
        DataReport report = scored.report(training);
        String json = report.toJson();
        if (file.isPresent()) {
            file.get().write(json);
        }
        maxUnseen.ifPresent(report::requireUnseenAtMost);
        if (failsOnWarnings) {
            report.requireNoWarnings();
        }
        return json;
    }

    @Override
    public void approveChange(Existing change) {
        if (!acceptsBrokenData) {
            scored.report(training).requireFitFor(change);
        }
    }

    @Override
    public List<String> predicted() {
        return scored.predicted();
    }
}
