package org.quorumsgd.backend.cpu;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.SparseGradient;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

final class SparseGradientTest {
    @Test
    void aStepWritesOnlyTheRowsThatItUses() {
        List<Input> inputs = List.of(new Input.Floats(Input.DENSE, List.of(13)), new Input.Indices("id", 40_000));
        Architecture network = Presets.of(
                ConfigurationLoader.fromText("model.preset = table, data.table = rows", "", List.of()), inputs, 1);
        InputBatch rows = InputBatch.empty(inputs, 4);
        for (int id : new int[] {39_999, 7, 0, 7}) {
            rows.sparse("id").add(id, 1);
            rows.sparse("id").endRow();
        }
        ExampleBatch batch = new ExampleBatch(rows, new float[] {1, 2, 3, 4});
        Model model = network.initialModel(1);
        NetworkComputation computation = new JavaBackend(0).open(network, new Squared());
        Vector dense = model.parameters().copy();
        Vector sparse = dense.zeros();

        double loss = computation.gradient(batch, 5, model.parameters(), model.statistics(), dense);
        SparseGradient found = computation.sparseGradient(batch, 5, model.parameters(), model.statistics(), sparse);

        Ranges written = found.written();
        assertThat(found.loss()).isEqualTo(loss);
        assertThat(sparse.hostValues()).isEqualTo(dense.hostValues());
        assertThat(IntStream.range(0, written.count())
                        .map(range -> written.end(range) - written.begin(range))
                        .sum())
                .isEqualTo(dense.length() - 16 * (40_000 - 3));
        IntStream.range(0, written.count()).forEach(range -> sparse.scale(0, written.begin(range), written.end(range)));
        assertThat(sparse.norm()).isZero();
    }
}
