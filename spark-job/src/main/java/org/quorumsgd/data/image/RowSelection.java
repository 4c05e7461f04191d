package org.quorumsgd.data.image;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataFingerprint;

/** Some rows of another source, counted anew from 0. */
record RowSelection(ImageSource base, int[] selected) implements ImageSource {
    RowSelection {
        RowOrder.check(selected, base.size());
        selected = selected.clone();
    }

    @Override
    public ImageShape shape() {
        return base.shape();
    }

    @Override
    public PixelType pixelType() {
        return base.pixelType();
    }

    @Override
    public int classes() {
        return base.classes();
    }

    @Override
    public Classes labels() {
        return base.labels();
    }

    @Override
    public Optional<String> path(int row) {
        return base.path(selected[row]);
    }

    @Override
    public int size() {
        return selected.length;
    }

    @Override
    public List<DataFile> files() {
        return base.files();
    }

    @Override
    public List<DataFingerprint> fingerprints() {
        return base.fingerprints();
    }

    @Override
    public SortedLabels sortedLabels() {
        return new SortedLabels(base.sortedLabels().firstRows().stream()
                .map(first -> Arrays.stream(selected).filter(row -> row < first).count())
                .toList());
    }

    @Override
    public ImageSamples samples(int[] rows) {
        return base.samples(ofBase(rows));
    }

    @Override
    public void verify() {
        base.verify();
    }

    private int[] ofBase(int[] rows) {
        RowOrder.check(rows, selected.length);
        return Arrays.stream(rows).map(row -> selected[row]).toArray();
    }

    @Override
    public void read(int[] rows, RowConsumer consumer) {
        base.read(ofBase(rows), new RowConsumer() {
            private int next;

            @Override
            public void bytes(int row, int label, byte[] pixels) {
                consumer.bytes(rows[next++], label, pixels);
            }

            @Override
            public void floats(int row, int label, float[] pixels) {
                consumer.floats(rows[next++], label, pixels);
            }
        });
    }
}
