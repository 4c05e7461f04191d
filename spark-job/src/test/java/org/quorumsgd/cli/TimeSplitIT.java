package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.SplitRule;

/** A split by time, its loss over time and its final training are the same wherever and however often the run is started. */
@Tag("cluster")
final class TimeSplitIT {
    @TempDir
    private Path directory;

    @Test
    void anInterruptedRunEndsAsAnUndisturbedOne() throws IOException, InterruptedException {
        assertThat(interrupt().exitCode()).isEqualTo(ExitCode.INTERRUPTED.code);
        assertThat(InProcess.run(train("other")).exitCode()).isZero();

        assertTheOtherRunEqualsAnUndisturbedOne();
    }

    @Tag("long")
    @Test
    void aRunResumedOnSeparateExecutorsEndsAsAnUndisturbedOne() throws IOException, InterruptedException {
        assertThat(interrupt().exitCode()).isEqualTo(ExitCode.INTERRUPTED.code);
        List<String> command = JobProcess.submission(directory, "local-cluster[2,1,1024]", JobProcess.localOptions());
        command.addAll(List.of(train("other")));
        try (JobProcess job = JobProcess.start(directory, command.toArray(String[]::new))) {
            job.endsWith(ExitCode.DONE);
        }

        assertTheOtherRunEqualsAnUndisturbedOne();
    }

    private InProcess interrupt() throws IOException, InterruptedException {
        String[] train = train("other");
        return InProcess.interruptedAfter(2, run("other"), () -> InProcess.run(train));
    }

    private void assertTheOtherRunEqualsAnUndisturbedOne() throws IOException {
        assertThat(InProcess.run(train("whole")).exitCode()).isZero();
        assertThat(run("other").manifest().resumptions()).hasSize(1);
        for (String file : List.of(
                SplitRule.FILE, EvaluationReport.FILE, "quorum.npy", "final/quorum.npy", "final/preparation.json")) {
            assertThat(run("other").bytes(file)).as(file).isEqualTo(run("whole").bytes(file));
        }
    }

    private String[] train(String id) throws IOException {
        Stream<String> settings = Stream.of(
                "model.loss=quantile",
                "model.hidden=[8]",
                "epochs=2",
                "batch-size=32",
                "coupling.period=1",
                "selection.refit=true",
                "placement=" + (id.equals("whole") ? "packed" : "spread"));
        return Stream.concat(
                        Stream.of(
                                "train",
                                LossOverTimeTest.drifting(directory).toString(),
                                "--out=" + directory,
                                "--run-id=" + id,
                                "--resume"),
                        settings.map(setting -> "--set=" + setting))
                .toArray(String[]::new);
    }

    private RunFiles run(String id) {
        return new RunFiles(directory.resolve(id));
    }
}
