package org.quorumsgd.model;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.features.FeatureWriter;
import org.quorumsgd.features.InputBatch;
import org.quorumsgd.features.Preprocessing;

/** How the numbers of a row become what a network takes, and its output what is predicted. */
public sealed interface ModelInput extends Serializable {
    /** Numbers in a row. */
    int numbers();

    /** Turns rows into the inputs of the network. The rows of a table are its records. */
    InputBatch batch(List<float[]> rows);

    /** What the first output of a network for numbers says. */
    double prediction(float output);

    /** What a network for numbers should give where the label is known. */
    float target(float label);

    /** Pixels of images. */
    record Pixels(Normalisation normalisation, int numbers) implements ModelInput {
        @Override
        public InputBatch batch(List<float[]> rows) {
            float[] pixels = new float[rows.size() * numbers];
            for (int b = 0; b < rows.size(); b++) {
                normalisation.apply(rows.get(b), pixels, b * numbers);
            }
            return new InputBatch(pixels, Map.of());
        }

        @Override
        public double prediction(float output) {
            return output;
        }

        @Override
        public float target(float label) {
            return label;
        }
    }

    /** Columns of a table, one after another. */
    record Columns(Preprocessing preparation) implements ModelInput {

        @Override
        public int numbers() {
            return preparation.numbers();
        }

        @Override
        public InputBatch batch(List<float[]> rows) {
            InputBatch batch = InputBatch.empty(preparation.inputs(), rows.size());
            FeatureWriter writer = preparation.layout().writer(batch);
            rows.forEach(row -> writer.write(row, 0));
            return batch;
        }

        @Override
        public double prediction(float output) {
            return preparation.prediction(output);
        }

        @Override
        public float target(float label) {
            return preparation.target(label);
        }
    }
}
