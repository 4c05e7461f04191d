package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerApplicationStart;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command on a table starts one Spark context, and leaves no trace of it if the input is wrong. */
final class OneContextTest {
    private static final String LISTENERS = "spark.extraListeners";
    private static final AtomicInteger STARTED = new AtomicInteger();

    @TempDir
    private Path directory;

    /** Counts Spark applications. */
    public static final class Starts extends SparkListener {
        @Override
        public void onApplicationStart(SparkListenerApplicationStart start) {
            STARTED.incrementAndGet();
        }
    }

    @BeforeEach
    void count() {
        STARTED.set(0);
        System.setProperty(LISTENERS, Starts.class.getName());
    }

    @AfterEach
    void stopCounting() {
        System.clearProperty(LISTENERS);
    }

    private String configuration(String more) throws IOException {
        return Files.writeString(directory.resolve("table.conf"), """
                name = table, agents = 2, batch-size = 8, rounds = 2, model.hidden = [4], theory.lanczos-steps = 0
                data { format = table, label-column = y, table = "SELECT double(id) x, id % 2 y FROM range(60)" }
                """ + more).toString();
    }

    private InProcess run(String command, String more, Path out) throws IOException {
        return InProcess.run(command, configuration(more), "--out", out.toString(), "--run-id", "one");
    }

    @Test
    void trainKeepsTheLogOfItsOneContextAndWrongInputAddsNone() throws IOException {
        Path out = directory.resolve("runs");
        assertThat(run("train", "", out).exitCode()).isZero();
        assertThat(STARTED).hasValue(1);
        String[] logs = out.resolve(".events").toFile().list();
        assertThat(logs).filteredOn(name -> name.startsWith("one_")).hasSize(1);

        assertThat(run("train", "data.label-column = missing", out).exitCode()).isEqualTo(2);
        assertThat(STARTED).hasValue(2);
        assertThat(out.resolve(".events").toFile().list()).containsExactlyInAnyOrder(logs);
    }

    @Test
    void wrongInputLeavesNoDirectory() throws IOException {
        assertThat(run(
                                "train",
                                "data.table = \"SELECT double(id) x, 0 y FROM range(60)\"",
                                directory.resolve("new/runs"))
                        .exitCode())
                .isEqualTo(2);
        assertThat(directory.resolve("new")).doesNotExist();

        InProcess nowhere = InProcess.run("train", configuration(""), "--out", "nosuch://host/runs");
        assertThat(nowhere.exitCode()).isEqualTo(2);
        assertThat(nowhere.err()).singleElement().asString().startsWith("Invalid output directory");
    }

    @Test
    void aBatchThatReadsTheTableInTwoWaysAndItsCheckStartOneContextEach() throws IOException {
        String grid = "batch.grid { data.test-fraction = [0.1, 0.2] }";
        InProcess batch = run("batch", grid, directory.resolve("runs"));
        assertThat(batch.exitCode()).as("%s", batch.err()).isZero();
        assertThat(STARTED).hasValue(1);

        assertThat(InProcess.run("check", configuration(grid)).exitCode()).isZero();
        assertThat(STARTED).hasValue(2);
    }
}
