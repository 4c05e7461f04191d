package org.quorumsgd.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorumsgd.store.WatchedStore.EVENTS;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.data.reading.Sources;
import org.quorumsgd.platform.disk.LocalDirectories;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/** A long vector in an object store. */
final class VectorFileTest {
    private static final int LENGTH = 3 * Slices.LENGTH + 7;

    private final Vector vector = ramp();

    @TempDir
    private File directory;

    @SuppressWarnings("NullAway.Init") // openStore
    private Path file;

    @SuppressWarnings("NullAway.Init") // openStore
    private FileSystem store;

    @BeforeEach
    void openStore() throws IOException {
        file = new Path("gs://" + directory + "/v.npy");
        store = file.getFileSystem(WatchedStore.installed());
    }

    @Test
    void itWaitsForItsUploadInSparksLocalDirectory() throws IOException {
        List<File> waiting = new ArrayList<>();

        try (SparkSession running = Sources.session()) {
            VectorFile.write(store, file, Fence.NONE, vector, () -> waiting.addAll(staged()));
        }

        assertThat(waiting).isNotEmpty();
        assertThat(staged()).isEmpty();
    }

    @Test
    void withoutSparkAnUploadNeedsNoneOfItsDirectories() throws IOException {
        List<File> waiting = new ArrayList<>();

        VectorFile.write(store, file, Fence.NONE, vector, () -> waiting.addAll(staged()));

        assertThat(waiting).isEmpty();
        assertThat(VectorFile.open(store, file).copy().sameBits(vector)).isTrue();
    }

    @Test
    void itsUploadReportsProgress() throws IOException {
        VectorFile.write(store, file, Fence.NONE, vector, () -> EVENTS.add("progress"));

        assertThat(EVENTS.subList(EVENTS.indexOf("create v.npy"), EVENTS.indexOf("close v.npy")))
                .filteredOn("progress"::equals)
                .hasSizeGreaterThanOrEqualTo(Slices.count(LENGTH));
    }

    @Test
    void anUploadThatIsGivenUpPublishesNoPart() throws IOException {
        Runnable givenUp = () -> {
            if (EVENTS.contains("create v.npy")) {
                throw new IllegalStateException("given up");
            }
        };

        try (SparkSession running = Sources.session()) {
            assertThatThrownBy(() -> VectorFile.write(store, file, Fence.NONE, vector, givenUp))
                    .hasMessage("given up");
        }

        assertThat(EVENTS).doesNotContain("close v.npy");
        assertThat(staged()).isEmpty();
    }

    @Test
    void aCopyOpensItOnce() throws IOException {
        VectorFile.write(store, file, Fence.NONE, vector, () -> {});
        VectorFile stored = VectorFile.open(store, file);
        EVENTS.clear();

        assertThat(stored.copy().sameBits(vector)).isTrue();

        assertThat(EVENTS).containsExactly("open v.npy");
    }

    private static List<File> staged() {
        return LocalDirectories.all().stream()
                .map(local -> FileUtils.listFiles(local.toFile(), null, true))
                .flatMap(Collection::stream)
                .filter(each -> each.getName().equals("content"))
                .toList();
    }

    private static Vector ramp() {
        float[] values = new float[LENGTH];
        IntStream.range(0, LENGTH).forEach(i -> values[i] = i);
        return HeapVector.owning(values);
    }
}
