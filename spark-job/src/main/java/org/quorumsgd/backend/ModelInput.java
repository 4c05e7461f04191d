package org.quorumsgd.backend;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.FeatureWriter;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.learning.ExampleBatch;

/** How the numbers of a row become what a network takes. */
public sealed interface ModelInput extends Serializable {
    /** Numbers in a row. */
    int numbers();

    /** Turns rows into a batch without targets. The rows of a table are its records. */
    ExampleBatch batch(List<float[]> rows);

    /** Returns the offset that the outputs for a batch leave out, if there is one. */
    default Optional<ExactOffset> exactOffset() {
        return Optional.empty();
    }

    /** Pixels of images. */
    record Pixels(Normalisation normalisation, int numbers) implements ModelInput {
        @Override
        public ExampleBatch batch(List<float[]> rows) {
            float[] pixels = new float[rows.size() * numbers];
            for (int b = 0; b < rows.size(); b++) {
                normalisation.apply(rows.get(b), pixels, b * numbers);
            }
            return new ExampleBatch(pixels, new float[rows.size()]);
        }
    }

    /** Columns of a table, one after another. */
    record Columns(Preprocessing preparation) implements ModelInput {

        @Override
        public int numbers() {
            return preparation.recordNumbers();
        }

        @Override
        public Optional<ExactOffset> exactOffset() {
            return ExactOffset.of(preparation);
        }

        @Override
        public ExampleBatch batch(List<float[]> rows) {
            InputBatch batch = InputBatch.empty(preparation.inputs(), rows.size());
            RecordLayout layout = preparation.layout();
            FeatureWriter writer = layout.writer(batch);
            rows.forEach(row -> writer.write(row, 0));
            float[] offsets = new float[layout.hasOffset() && exactOffset().isEmpty() ? rows.size() : 0];
            for (int b = 0; b < offsets.length; b++) {
                offsets[b] = layout.offset(rows.get(b), 0);
            }
            return new ExampleBatch(batch, new float[rows.size()], new float[0], offsets, new float[0], rows.size());
        }
    }
}
