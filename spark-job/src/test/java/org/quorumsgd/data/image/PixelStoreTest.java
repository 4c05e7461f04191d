package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PixelStoreTest {
    @ParameterizedTest
    @EnumSource(PixelType.class)
    void theDiskHoldsWhatTheHeapHolds(PixelType type) {
        ImageSource source =
                new HeldImages(new ImageShape(1, 1, 3), type, 30, row -> ExampleFiles.pixels(row, 3), row ->
                        new float[] {row, -0.5f, 1e9f});
        int[] rows = {2, 19, 28};
        int[] labels = new int[3];
        PixelStore disk = PixelStore.OnDisk.read(source, rows, labels);
        PixelStore heap = PixelStore.OnHeap.read(source, rows, new int[3]);
        assertThat(labels).containsExactly(2, 9, 8);
        for (int image = 0; image < rows.length; image++) {
            if (type == PixelType.FLOAT) {
                assertThat(disk.floats(image)).isEqualTo(heap.floats(image));
            } else {
                assertThat(disk.bytes(image)).isEqualTo(heap.bytes(image));
            }
        }
    }
}
