package org.quorumsgd.ui;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.event.RunEnded;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.NightlyFiles;

/**
 * Finds the runs of a night that were withdrawn after its event log had ended. It looks only beside a local log directory {@code .events}, where
 * the runs are, because a log must not choose what the server reads.
 *
 * @param output the directory of the nights, if the server knows it
 */
record Withdrawals(Optional<Path> output) {
    static final String STATUS = "withdrawn";
    static final Withdrawals UNKNOWN = new Withdrawals(Optional.empty());

    private static final String NAME = "\\w[\\w.=,-]*";

    static Withdrawals of(SparkConf server) {
        URI logs = new org.apache.hadoop.fs.Path(server.get("spark.history.fs.logDirectory", "/")).toUri();
        if (logs.getScheme() != null && !logs.getScheme().equals("file")) {
            return UNKNOWN;
        }
        Path directory = Path.of(logs.getPath());
        return new Withdrawals(
                Optional.ofNullable(directory.getParent()).filter(parent -> directory.endsWith(".events")));
    }

    /** Returns the run as it stands now. */
    RunRow appliedTo(RunRow run, String night) {
        if (output.isEmpty()
                || !run.status().equals("done")
                || !night.matches(NAME)
                || !run.runId().matches(NAME)) {
            return run;
        }
        // A night that is trained again sets its withdrawn run aside.
        return Stream.of(run.runId(), "." + run.runId() + ".refused")
                .flatMap(name -> reason(output.get().resolve(night).resolve(name), run).stream())
                .findFirst()
                .map(reason -> run.ended(new RunEnded(run.runId(), STATUS, reason, run.endMillis())))
                .orElse(run);
    }

    private static Optional<String> reason(Path directory, RunRow run) {
        try {
            Path refused = directory.resolve(NightlyFiles.REFUSED);
            Path manifest = directory.resolve("manifest.json");
            return Files.isRegularFile(refused)
                            && Manifest.fromJson(manifest.toString(), Files.readAllBytes(manifest))
                                            .start()
                                            .toEpochMilli()
                                    == run.startMillis()
                    ? Optional.of(Files.readString(refused).strip()).filter(NightlyFiles::isWithdrawal)
                    : Optional.empty();
        } catch (IOException | InvalidInputException e) { // the page shows what the log says
            return Optional.empty();
        }
    }
}
