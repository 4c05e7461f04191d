package org.quorumsgd.backend.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.backend.torch.TorchBackend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.learning.DescribedNetwork;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureBuilder;
import org.quorumsgd.model.network.Initializer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;

/** A warm start of a network with embeddings, whose columns and categories have moved. */
final class FeatureWeightsTest {
    private static final Configuration TORCH = ConfigurationLoader.fromText("model.backend = torch", "test", List.of());
    private static final NetworkLoss LOSS = new Squared();

    private static final Preprocessing EARLIER = table(
            category("tier", false, "t"),
            number("age"),
            category("city", true, "Graz", "Oslo", "Riga"),
            category("plan", false, "a", "b"),
            category("shop", true, "x", "y"),
            number("height"));
    private static final Preprocessing LATER = table(
            category("new", true, "n"),
            number("height"),
            category("shop", true, "x", "y"),
            category("plan", false, "b", "c", "a"),
            number("weight"),
            category("fresh", false, "f"),
            category("tier", false, "t"),
            category("city", true, "Oslo", "Bern", "Graz", "Lund"),
            number("age"));

    private static Column number(String name) {
        return new Column(
                name,
                Column.Kind.NUMBER,
                1,
                List.of(),
                0,
                new float[0],
                new float[0],
                new Transform.Standardize(new float[] {1}, new float[] {2}));
    }

    private static Column category(String name, boolean embedded, String... values) {
        return new Column(
                name,
                Column.Kind.CATEGORY,
                1,
                List.of(values),
                0,
                new float[0],
                new float[0],
                new Transform.Lookup(values.length, true, true, embedded));
    }

    private static Preprocessing table(Column... columns) {
        return new Preprocessing(
                TrainingLoss.SQUARED, Regression.of(new Squared(), List.of(new Label("y", 0, 1))), List.of(columns));
    }

    /** An embedding is as wide as its column has indices, so it grows with new categories. */
    private static Architecture network(Preprocessing table) {
        ArchitectureBuilder net = Architecture.builder(table.inputs());
        List<String> parts = new ArrayList<>(List.of(net.add(new Op.Gate(3), Input.DENSE)));
        for (Input input : table.inputs()) {
            if (input instanceof Input.Indices indices) {
                parts.add(net.add(new Op.Embedding(indices.cardinality(), Initializer.normal(1)), input.name()));
            }
        }
        String x = net.add(
                new Op.Linear(8, Initializer.normal(1), Initializer.normal(1)), net.add("all", new Op.Concat(), parts));
        List<Integer> groups = ((Input.Sparse) table.inputs().get(1)).groups();
        x = net.add(
                new Op.Add(),
                x,
                net.add(new Op.GatedEmbedding(8, groups, 2, Initializer.normal(1)), Preprocessing.LOOKUPS));
        net.add(new Op.Linear(1, Initializer.normal(1), Initializer.normal(1)), net.add(Op.Activation.SILU, x));
        return net.build();
    }

    /** Returns an earlier model in which all parameters differ, including the gates. */
    private static Model trained(long key) {
        float[] values = new float[network(EARLIER).parameterCount()];
        UniformRandomProvider random = RandomStreams.ofKey(key);
        IntStream.range(0, values.length).forEach(j -> values[j] = random.nextFloat(-1, 1));
        return new Model(HeapVector.owning(values), HeapVector.zeros(0));
    }

    private static TrainedModel model(Preprocessing table, Model values) {
        Network network =
                new DescribedNetwork(network(table), TorchBackend.of(TORCH), new RandomStreams(9), StartPoint.COMMON);
        return new TrainedModel(network, values, new ModelInput.Columns(table), LOSS, List.of(), 1, null);
    }

    private static float predict(Preprocessing table, Model values, Map<String, Object> row) {
        float[] record = new float[table.columns().size()];
        for (int i = 0; i < record.length; i++) {
            Column column = table.columns().get(i);
            Object value = row.get(column.name());
            record[i] = value == null
                    ? Float.NaN
                    : value instanceof Number number
                            ? number.floatValue()
                            : column.categories().indexOf(value);
        }
        return model(table, values).outputs(record)[0];
    }

    private static WarmStart start(Model earlier, int groups) {
        Network later = model(LATER, earlier).network();
        return WarmStart.of(
                model(EARLIER, earlier),
                later,
                later.blocks(),
                List.of(),
                groups,
                new FeatureWeights(network(EARLIER), EARLIER, network(LATER), LATER));
    }

    @Test
    void eachGroupPredictsWhatItsMemberPredicted() {
        List<Model> members = List.of(trained(1), trained(2));
        WarmStart start = start(Model.ensembleOf(members), 3);
        assertThat(start.notes()).isEmpty();
        Network started = start.of(model(LATER, members.get(0)).network());
        List<Map<String, Object>> rows = List.of(
                Map.of("age", 3, "height", -2, "weight", 7, "city", "Graz", "plan", "a", "shop", "y", "new", "n"),
                Map.of("age", 0, "weight", -4, "city", "Bern", "plan", "c", "shop", "x"),
                Map.of("height", 5, "city", "Oslo", "plan", "b", "shop", "unseen"));
        int[] memberOfAgent = {0, 1, 0, 0, 1};
        for (int agent = 0; agent < memberOfAgent.length; agent++) {
            AgentState state = started.start(agent);
            for (Map<String, Object> row : rows) {
                assertThat(predict(LATER, new Model(state.position(), state.statistics()), row))
                        .isCloseTo(predict(EARLIER, members.get(memberOfAgent[agent]), row), within(1e-4f));
            }
        }
        assertThat(start(Model.ensembleOf(members), 1).notes())
                .containsExactly("1 of the ensemble's 2 members, because groups = 1");
    }

    @Test
    void aNewColumnsEmbeddingCanLearn() {
        Model start = start(network(EARLIER).initialModel(1), 1).members().get(0);
        InputBatch row = new ModelInput.Columns(LATER)
                .batch(List.of(new float[LATER.numbers()]))
                .inputs();
        org.quorumsgd.vector.Vector gradient = start.parameters().zeros();
        try (NetworkComputation torch = TorchBackend.of(TORCH).open(network(LATER), LOSS)) {
            torch.gradient(new ExampleBatch(row, new float[1]), 0, start.parameters(), start.statistics(), gradient);
        }
        int first = network(LATER).layers().get(1).parameter("weight").offset();
        assertThat(gradient.hostValues()[first + Transform.Lookup.FIRST * 3]).isNotZero();
    }
}
