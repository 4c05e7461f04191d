package org.quorumsgd.ui;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorumsgd.run.Json;
import org.quorumsgd.run.RoundsTable;

/** What the page of a batch reads: the comparison as the driver has posted it, and how far its running runs are by now. */
final class BatchJson {

    private BatchJson() {}

    /** @param runs all of the application */
    static String of(BatchRow batch, List<RunRow> runs) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("page", Json.PLAIN.readTree(batch.page()));
        json.put("report", batch.report());
        json.put("ended", batch.ended());
        json.put(
                "running",
                ofStatus(runs, RunRow.RUNNING).map(BatchJson::running).toList());
        json.put(
                "withdrawn",
                ofStatus(runs, Withdrawals.STATUS).map(RunRow::runId).toList());
        double done = runs.stream()
                        .filter(run -> run.outerId().equals(run.runId())
                                && !run.origin().kept())
                        .mapToDouble(BatchJson::share)
                        .sum()
                / Math.max(1, batch.toDo());
        json.put("share", Math.min(1, done));
        if (done > 0 && done < 1) {
            json.put("secondsLeft", batch.seconds() * (1 - done) / done);
        }
        return Json.PLAIN.writeValueAsString(json);
    }

    private static Stream<RunRow> ofStatus(List<RunRow> runs, String status) {
        return runs.stream().filter(run -> run.status().equals(status));
    }

    private static Map<String, Object> running(RunRow run) {
        Map<String, Object> json = new LinkedHashMap<>();
        double share = share(run);
        double seconds = run.latest(RoundsTable.WALL_SECONDS);
        json.put("id", run.runId());
        json.put("share", share);
        if (share > 0 && seconds > 0) {
            json.put("secondsLeft", seconds * (1 - share) / share);
        }
        return json;
    }

    /** Returns the share of its rounds that a run has behind it, which is 1 if it has ended in any way. */
    private static double share(RunRow run) {
        if (!run.status().equals(RunRow.RUNNING) && !run.isPaused()) {
            return 1;
        }
        double round = run.latest(RoundsTable.ROUND);
        return round > 0 && run.rounds() > 0 ? Math.min(1, round / run.rounds()) : 0;
    }
}
