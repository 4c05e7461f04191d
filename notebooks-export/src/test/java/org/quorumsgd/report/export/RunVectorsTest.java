package org.quorumsgd.report.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.report.LocalDirectory;
import org.quorumsgd.report.RunFiles;
import org.quorumsgd.run.Npy;
import org.quorumsgd.run.TableSchema;

class RunVectorsTest {
    private static final int N = ExampleRun.PARAMETERS;
    private static final int HEADER_BYTES = 128;

    @TempDir
    private Path temporary;

    private Path run;

    @BeforeEach
    void writeRun() throws IOException {
        run = ExampleRun.write(temporary.resolve("run"));
    }

    @Test
    void theMembersOfAnEnsembleAreCopiedAsTheRunHasThem() throws IOException {
        write("quorum.npy", 3 * N, 1);

        assertThat(export().resolve("quorum.npy")).hasSameBinaryContentAs(run.resolve("quorum.npy"));
    }

    @Test
    void aVectorWithPartOfAMemberIsRejected() throws IOException {
        Path file = write("quorum.npy", N + 1, 1);

        assertThatThrownBy(this::export)
                .hasMessage("Invalid " + file
                        + ": shape (51,) (expected (50,), as the manifest says, or a multiple of it for an ensemble)");
    }

    @Test
    void aTruncatedVectorIsRejected() throws IOException {
        Path file = write("quorum.npy", 2 * N, 1);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), HEADER_BYTES + 4 * N));

        assertThatThrownBy(this::export)
                .hasMessage("Invalid " + file + ": 200 bytes of data (expected 400 for shape (100,))");
    }

    @Test
    void theModelOfAFinalTrainingIsExportedOnceItIsDelivered() throws IOException {
        write("quorum.npy", N, 1);
        Path last = write("final/quorum.npy", N + 7, 2);
        assertThat(export().resolve("final.npy")).doesNotExist();

        Files.createFile(run.resolve("final/delivered"));
        Path exported = export();

        assertThat(exported.resolve("final.npy")).hasSameBinaryContentAs(last);
        assertThat(exported.resolve("quorum.npy")).hasSameBinaryContentAs(run.resolve("quorum.npy"));
    }

    @Test
    void asynchronousAgentsAreThoseOfTheirLastCommit() throws IOException {
        for (int agent = 0; agent < ExampleRun.AGENTS; agent++) {
            write("checkpoints/round-000000005/agent-0000" + agent + "-position.npy", N, -1);
            write("checkpoints/round-000000005/agent-0000" + agent + "-committed.npy", N, agent);
        }

        ByteBuffer agents = ByteBuffer.wrap(Files.readAllBytes(export().resolve("agents.npy")))
                .order(ByteOrder.LITTLE_ENDIAN);

        assertThat(agents.capacity()).isEqualTo(HEADER_BYTES + 4 * N * ExampleRun.AGENTS);
        for (int agent = 0; agent < ExampleRun.AGENTS; agent++) {
            assertThat(agents.getFloat(HEADER_BYTES + 4 * N * agent)).isEqualTo(agent);
        }
    }

    @Test
    void aLargeAgentIsNotLoadedIntoTheHeap() throws IOException {
        int length = 16 << 20;
        Path file = write("checkpoints/round-000000005/agent-00000-position.npy", 0, 0);
        try (OutputStream out = Files.newOutputStream(file)) {
            Npy.beginVector(out, length);
        }
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(HEADER_BYTES + 4L * length);
        }
        var thread = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();

        assertThat(new RunVectors(new LocalDirectory(run), 1, length).writeAgents(new Discarded(), "run"))
                .hasValue(5);

        assertThat(thread.getCurrentThreadAllocatedBytes() - before)
                .as("bytes allocated, against a quarter of the vector's")
                .isLessThan(length);
    }

    private static final class Discarded implements Destination {
        @Override
        public void write(String file, Content content) throws IOException {
            content.writeTo(OutputStream.nullOutputStream());
        }

        @Override
        public void writeParquet(String file, TableSchema schema, Rows rows) {}
    }

    private Path export() throws IOException {
        RunVectors vectors = RunFiles.readAll(List.of(new LocalDirectory(run)), RunVectors::read)
                .get(0);
        LocalDestination to = new LocalDestination(temporary.resolve("export"));
        vectors.writeQuorum(to, "run");
        vectors.writeAgents(to, "run");
        return to.directory().resolve("run");
    }

    private Path write(String name, int length, float value) throws IOException {
        Path file = run.resolve(name);
        Files.createDirectories(file.getParent());
        float[] vector = new float[length];
        Arrays.fill(vector, value);
        try (OutputStream out = Files.newOutputStream(file)) {
            Npy.write(out, vector);
        }
        return file;
    }
}
