package org.quorumsgd.model;

import java.io.Serializable;
import org.quorumsgd.data.TablePreparation;
import org.quorumsgd.data.image.Normalisation;

/** How the numbers of a row become what a network takes, and its output what is predicted. */
public sealed interface ModelInput extends Serializable {
    /** Numbers in a row. */
    int numbers();

    /** Numbers that the network takes for it. */
    int features();

    /** Writes the features of one row into target from offset on. */
    void copy(float[] row, float[] target, int offset);

    /** What the first output of a network for numbers says. */
    double prediction(float output);

    /** What a network for numbers should give where the label is known. */
    float target(float label);

    /** Pixels of images. */
    record Pixels(Normalisation normalisation, int numbers) implements ModelInput {
        @Override
        public int features() {
            return numbers;
        }

        @Override
        public void copy(float[] row, float[] target, int offset) {
            normalisation.apply(row, target, offset);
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
    record Columns(TablePreparation preparation) implements ModelInput {
        private static final String POISSON = "poisson";

        @Override
        public int numbers() {
            return preparation.numbers();
        }

        @Override
        public int features() {
            return preparation.features();
        }

        @Override
        public void copy(float[] row, float[] target, int offset) {
            preparation.copyFeatures(row, 0, target, offset);
        }

        @Override
        public double prediction(float output) {
            double number = preparation.loss().equals(POISSON) ? Math.exp(output) : output;
            return preparation.targetMean() + preparation.targetDeviation() * number;
        }

        @Override
        public float target(float label) {
            return (label - preparation.targetMean()) / preparation.targetDeviation();
        }
    }
}
