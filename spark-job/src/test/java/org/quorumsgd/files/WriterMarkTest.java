package org.quorumsgd.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.RoundsTable;

/** Of two attempts at one run, only the later one writes. */
final class WriterMarkTest {
    @TempDir
    private Path directory;

    private RunDirectory attempt(long number) throws IOException {
        RunDirectory run = RunDirectory.locate(new Configuration(), directory.toString(), "run");
        run.writeOnlyWith(WriterMark.claim(run, "application", number, false, System::nanoTime));
        return run;
    }

    private static void assertSuperseded(ThrowingCallable write) {
        assertThatThrownBy(write).isInstanceOf(WriterMark.SupersededException.class);
    }

    @Test
    void anOlderAttemptWritesAndDeletesNothing() throws IOException {
        RunDirectory older = attempt(9);
        GrowingTable table = new GrowingTable(older, RoundsTable.SCHEMA, List.of());
        older.write("file", out -> out.write('o'));

        RunDirectory newer = attempt(10);
        newer.write("file", out -> out.write('n'));
        assertSuperseded(() -> older.write("file", out -> out.write('o')));
        assertSuperseded(() -> table.append(List.of()));
        assertSuperseded(() -> older.checkpoints("", 1).begin(1));
        assertSuperseded(older::clearCheckpoints);
        assertSuperseded(() -> attempt(9));
        assertThat(directory.resolve("run/file")).hasContent("n");

        WriterMark.revoke(RunDirectory.locate(new Configuration(), directory.toString(), "run"));
        assertSuperseded(() -> newer.write("file", out -> out.write('x')));
    }
}
