package org.quorumsgd.backend.saved;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.model.learning.AveragingComputation;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.predict.RowModel;

/**
 * A model that has been trained, as it travels to where rows are.
 *
 * @param loss by which it was judged
 * @param classes names of its outputs, in their order; none where it gives numbers
 * @param batchSize rows in one batch, as in the run's evaluations
 * @param rows applies a model of the table preset, whichever backend has trained it; null for other models
 */
@DefaultSerializer(JavaSerializer.class) // Kryo by itself cannot make lists that do not change
public record TrainedModel(
        Network network,
        Model model,
        ModelInput input,
        NetworkLoss loss,
        List<String> classes,
        int batchSize,
        @Nullable RowModel rows)
        implements Serializable {
    public TrainedModel {
        classes = List.copyOf(classes);
    }

    /** One that takes pixels. */
    public static TrainedModel ofImages(
            Network network,
            Model model,
            Normalisation normalisation,
            ImageShape shape,
            NetworkLoss loss,
            List<String> classes,
            int batchSize) {
        return new TrainedModel(
                network, model, new ModelInput.Pixels(normalisation, shape.pixels()), loss, classes, batchSize, null);
    }

    /** Made ready here; belongs to one thread. */
    public NetworkComputation open() {
        network.enable();
        NetworkComputation computation = AveragingComputation.of(network.open(loss), network.dimension(), loss);
        computation.load(model);
        return computation;
    }

    /** @throws InvalidInputException if the model cannot give contributions */
    public RowModel explainable() {
        if (rows == null) {
            throw InvalidInputException.of(
                    "Invalid model for contributions: another network (expected model.preset = table)");
        }
        return rows;
    }

    /** Numbers that it takes for a row. */
    public int width() {
        return input.numbers();
    }

    /** Returns what the model predicts. */
    public Task task() {
        return input instanceof ModelInput.Columns table ? table.preparation().task() : Task.of(loss, classes);
    }

    /** What the network gives for one row; for many see {@code RowScoring}. */
    public float[] outputs(float[] row) {
        if (rows != null) {
            return rows.outputs(List.of(row));
        }
        ExampleBatch batch = input.batch(List.of(row));
        try (NetworkComputation computation = open()) {
            return computation.outputs(batch, 0);
        }
    }
}
