package org.quorumsgd.model.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.math3.stat.descriptive.DescriptiveStatistics;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.Model;
import org.quorumsgd.model.features.Input;

final class DescriptionTest {
    private static final List<Input> INPUTS = List.of(
            new Input.Floats("input", List.of(3, 9, 8)),
            new Input.Indices("city", 1000),
            new Input.Sparse("words", 50));

    private static Architecture network() {
        ArchitectureBuilder b = Architecture.builder(INPUTS);
        String x = b.add(new Op.Conv2d(4, 3, 2, 1, Initializer.he(27)), "input");
        x = b.add(Op.Activation.SILU, b.add(new Op.BatchNorm(), x));
        String pooled = b.flatten(b.add(new Op.MaxPool(2, 2, 0), x));
        String city = b.add(new Op.Embedding(16, Initializer.normal(0.5)), "city");
        String words = b.add(new Op.Embedding(16, Initializer.uniform(0.25)), "words");
        x = b.add(new Op.Concat(), b.add(new Op.Add(), pooled, city, words), b.add(new Op.GlobalAveragePool(), x));
        b.add(new Op.Linear(2, Initializer.xavier(20, 2), Initializer.ZERO), b.dropout(0.1, x));
        return b.build();
    }

    @Test
    void shapesOffsetsAndCountsFollowFromTheNodes() {
        Architecture network = network();
        assertThat(network.layers().get(0).shape()).containsExactly(4, 5, 4);
        assertThat(network.parameters().stream().map(spec -> spec.name() + spec.shape() + spec.offset()))
                .containsExactly(
                        "conv1.bias[4]0",
                        "conv1.weight[4, 3, 3, 3]4",
                        "bn1.weight[4]112",
                        "bn1.bias[4]116",
                        "bn1.running_mean[4]0",
                        "bn1.running_var[4]4",
                        "embedding1.weight[1000, 16]120",
                        "embedding2.weight[50, 16]16120",
                        "fc1.weight[2, 20]16920",
                        "fc1.bias[2]16960");
        assertThat(network.parameterCount()).isEqualTo(16962);
        assertThat(network.statisticCount()).isEqualTo(8);
        assertThat(network.outputs()).isEqualTo(2);
        assertThat(network.size().multiplyAdds()).isEqualTo(80 * 27 + 16 + 16 + 40);
        assertThat(network.size().columns()).isEqualTo(20 * 27);
    }

    @Test
    void theResidualPresetHasAsManyStagesAsTheImagesAllow() {
        Map<Integer, List<Integer>> lastMaps = Map.of(
                2,
                List.of(32, 2, 2),
                8,
                List.of(64, 4, 4),
                28,
                List.of(128, 3, 3),
                32,
                List.of(128, 4, 4),
                64,
                List.of(256, 4, 4),
                224,
                List.of(256, 7, 7));
        lastMaps.forEach((side, expected) -> {
            List<Layer> layers = Presets.resnet(
                            List.of(new Input.Floats(Input.DENSE, List.of(3, side, side))), 32, 0, 10)
                    .layers();
            Layer sum = layers.get(layers.size() - 3);
            assertThat(sum.op()).isInstanceOf(Op.Add.class);
            assertThat(sum.shape()).as("side %d", side).isEqualTo(expected);
        });
    }

    @Test
    void initialValuesHaveTheirDistributionAndDependOnTheKeyAlone() {
        Model model = network().initialModel(7);
        float[] values = model.parameters().hostValues();
        DescriptiveStatistics normal = statistics(values, 120, 16120);
        assertThat(normal.getMean()).isCloseTo(0, within(0.02));
        assertThat(normal.getStandardDeviation()).isCloseTo(0.5, within(0.01));
        assertThat(normal.getKurtosis()).isCloseTo(0, within(0.15));
        DescriptiveStatistics uniform = statistics(values, 16120, 16920);
        assertThat(uniform.getMin()).isBetween(-0.25, -0.24);
        assertThat(uniform.getMax()).isBetween(0.24, 0.25);
        assertThat(model.statistics().hostValues()).containsExactly(0, 0, 0, 0, 1, 1, 1, 1);
        assertThat(network().initialModel(7).parameters().hostValues()).isEqualTo(values);
        assertThat(network().initialModel(8).parameters().hostValues()).isNotEqualTo(values);
    }

    private static DescriptiveStatistics statistics(float[] values, int from, int to) {
        return new DescriptiveStatistics(
                IntStream.range(from, to).mapToDouble(j -> values[j]).toArray());
    }

    @Test
    void gatesStartAsTheIdentityAndAreNotDecayed() {
        assertThat(gated().initialModel(1).parameters().hostValues())
                .hasSize(100 + 2 + 2)
                .endsWith(0.25f, 0.25f, 0.125f, 0.125f);
        assertThat(gated().blocks().stream().map(block -> block.name() + " " + block.kind()))
                .containsExactly("gated_embedding1.weight WEIGHT", "gated_embedding1.gate OTHER", "gate1.gate OTHER");
        assertThatThrownBy(() -> Architecture.builder(INPUTS)
                        .add(new Op.GatedEmbedding(2, List.of(20, 20), 4, Initializer.ONE), "words"))
                .hasMessage(
                        "Invalid layer gated_embedding1: groups [20, 20] (expected positive sizes that add up to 50)");
    }

    private static Architecture gated() {
        ArchitectureBuilder b = Architecture.builder(INPUTS);
        b.add(new Op.Gate(8), b.add(new Op.GatedEmbedding(2, List.of(20, 30), 4, Initializer.ONE), "words"));
        return b.build();
    }

    @Test
    void everyOperationComesBackFromJson() throws IOException {
        assertThat(read(ArchitectureJson.write(gated()).toString())).isEqualTo(gated());
        assertThat(Stream.concat(network().nodes().stream(), gated().nodes().stream())
                        .<Class<?>>map(node -> node.op().getClass()))
                .contains(Op.class.getPermittedSubclasses());
        String json = ArchitectureJson.write(network()).toString();
        assertThat(json)
                .contains("{\"name\":\"max_pool1\",\"inputs\":[\"activation1\"],"
                        + "\"op\":{\"type\":\"max_pool\",\"kernel\":2,\"stride\":2,\"padding\":0}}");
        assertThat(read(json)).isEqualTo(network());
        assertThatThrownBy(() -> read(json.replace("\"conv2d\"", "\"conv3d\"")))
                .hasMessageStartingWith("Invalid architecture in model.json: the type \"conv3d\" (expected one of ");
        assertThatThrownBy(() -> read(json.replace("\"kernel\":2,", ""))).hasMessageContaining("kernel");
    }

    private static Architecture read(String json) throws IOException {
        return ArchitectureJson.read("model.json", new ObjectMapper().readTree(json));
    }

    @Test
    void layersThatDoNotFitAreRejectedByName() {
        Op linear = new Op.Linear(2, Initializer.ZERO, Initializer.ZERO);
        assertThatThrownBy(() -> Architecture.builder(INPUTS).add(linear, "input"))
                .hasMessage("Invalid layer fc1: [[3, 9, 8]] (expected a vector)");
        assertThatThrownBy(() -> Architecture.builder(INPUTS).add(linear, "city"))
                .hasMessageContaining("embedding");
        assertThatThrownBy(() -> Architecture.builder(INPUTS).add(linear, "later"))
                .hasMessageContaining("earlier layer");
        assertThatThrownBy(() -> Architecture.builder(INPUTS).add(new Op.MaxPool(9, 2, 0), "input"))
                .hasMessage("Invalid layer max_pool1: an output of [3, 1, 0] (expected positive extents)");
        ArchitectureBuilder large = Architecture.builder(INPUTS);
        large.add(new Op.Embedding(3_000_000, Initializer.ZERO), "city");
        assertThatThrownBy(large::build)
                .hasMessage("Invalid network: 3000000000 parameters (expected at most 2147483639)");
    }
}
