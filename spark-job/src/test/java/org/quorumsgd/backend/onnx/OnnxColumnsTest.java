package org.quorumsgd.backend.onnx;

import static org.assertj.core.api.Assertions.assertThat;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import java.nio.FloatBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.rng.UniformRandomProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.saved.OnnxRuntime;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Column.Kind;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureBuilder;
import org.quorumsgd.model.network.Initializer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.ParameterSpec;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.predict.Members;
import org.quorumsgd.random.RandomStreams;

/** ONNX Runtime and the JVM make the same features of random records with gaps, infinities, unseen categories and empty texts. */
@Tag("slow")
final class OnnxColumnsTest {
    private static final int ROWS = 3000;
    private static final int DIMENSION = 9;
    private static final float[] ODD = {Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY, 1e30f, -1e30f, -0f
    };

    private final UniformRandomProvider random = RandomStreams.ofKey(40);

    private Column column(String name) {
        return switch (name) {
            case "scaled" ->
                column(name, Kind.NUMBERS, 3, new Transform.Standardize(new float[] {1, -2, 0}, new float[] {2, 0.5f, 0
                }));
            case "one-hot" -> column(name, Kind.CATEGORY, 1, new Transform.OneHot(4));
            case "binned" ->
                column(
                        name,
                        Kind.NUMBERS,
                        4,
                        new Transform.Bins(List.of(
                                new BinnedNumber(
                                        0,
                                        CalendarPart.NONE,
                                        1,
                                        2,
                                        new float[] {-3, -1, 0.5f, 2, 4},
                                        2,
                                        new float[] {0, 3},
                                        true),
                                new BinnedNumber(2, CalendarPart.NONE, 0, 1, new float[0], 0, new float[0], false),
                                new BinnedNumber(
                                        3,
                                        CalendarPart.NONE,
                                        -4,
                                        1e-3f,
                                        new float[] {-4, 0, 1},
                                        0,
                                        new float[0],
                                        false))));
            case "date" ->
                column(
                        name,
                        Kind.DATE,
                        1,
                        new Transform.Bins(Stream.of(CalendarPart.values())
                                .map(part -> new BinnedNumber(
                                        0, part, 5, 30, new float[] {0, 4, 12, 31}, 1, new float[] {1, 2, 29}, true))
                                .toList()));
            case "constant" -> column(name, Kind.NUMBER, 1, new Transform.Bins(List.of()));
            case "pooled" -> column(name, Kind.CATEGORY, 1, new Transform.Lookup(4, true, false, false));
            case "gaps" -> column(name, Kind.CATEGORY, 1, new Transform.Lookup(4, false, true, false));
            case "embedded" -> column(name, Kind.CATEGORY, 1, new Transform.Lookup(4, true, true, true));
            default -> column(name, Kind.TEXT, 0, new Transform.Entries(DIMENSION, 0.5f));
        };
    }

    private static Column column(String name, Kind kind, int numbers, Transform transform) {
        List<String> categories = kind == Kind.CATEGORY ? List.of("a", "b", "c", "d") : List.of();
        return new Column(name, kind, numbers, categories, 0, new float[0], new float[0], transform);
    }

    private float value(Kind kind) {
        if (kind == Kind.CATEGORY) {
            return random.nextInt(6) == 0 ? Float.NaN : random.nextInt(-1, 4);
        } else if (random.nextInt(8) == 0) {
            return ODD[random.nextInt(ODD.length)];
        }
        float range = kind == Kind.DATE ? (random.nextBoolean() ? 5e4f : 4e6f) : 5;
        float value = random.nextFloat(-range, range);
        return random.nextBoolean() ? Math.round(value) : value;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pooled text binned scaled constant embedded date one-hot gaps words",
                "scaled one-hot",
                "binned",
                "pooled",
                "constant embedded",
                "text",
                "empty",
                "date empty"
            })
    void bothInterpretersMakeTheSameFeatures(String columns) throws OrtException {
        Preprocessing table = new Preprocessing(
                TrainingLoss.SQUARED,
                Regression.of(new Squared(), List.of(new Label("y", 0, 1))),
                Stream.of(columns.split(" ")).map(this::column).toList());
        List<float[]> records = new ArrayList<>();
        FloatBuffer numbers = FloatBuffer.allocate(ROWS * table.numbers());
        for (int row = 0; row < ROWS; row++) {
            table.columns()
                    .forEach(column ->
                            IntStream.range(0, column.numbers()).forEach(j -> numbers.put(value(column.kind()))));
            records.add(Arrays.copyOfRange(numbers.array(), row * table.numbers(), (row + 1) * table.numbers()));
        }
        Map<String, OnnxTensor> feeds = new HashMap<>();
        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        if (table.numbers() > 0) {
            feeds.put(
                    OnnxModel.INPUT,
                    OnnxTensor.createTensor(environment, numbers.flip(), new long[] {ROWS, table.numbers()}));
        }
        for (Column column : table.columns()) {
            if (column.kind().hasEntries()) {
                appendEntries(column.name(), column.name().equals("empty") ? 0 : 4, records, feeds);
            }
        }

        float[][] actual;
        try (OrtSession session = environment.createSession(identity(table));
                OrtSession.Result result = session.run(feeds)) {
            actual = (float[][]) result.get(0).getValue();
        } finally {
            feeds.values().forEach(OnnxTensor::close);
        }

        InputBatch batch = new ModelInput.Columns(table).batch(records).inputs();
        for (int row = 0; row < ROWS; row++) {
            float[] expected = features(table, batch, row);
            for (int j = 0; j < expected.length; j++) {
                if (!(Math.abs(actual[row][j] - expected[j]) <= 2e-6 * Math.max(1, Math.abs(expected[j])))) {
                    assertThat(actual[row][j])
                            .as("feature %d of %s", j, Arrays.toString(records.get(row)))
                            .isEqualTo(expected[j]);
                }
            }
        }
    }

    private void appendEntries(String column, int most, List<float[]> records, Map<String, OnnxTensor> feeds)
            throws OrtException {
        long[] indices = new long[ROWS * most];
        float[] values = new float[ROWS * most];
        for (int row = 0; row < ROWS; row++) {
            int entries = random.nextInt(most + 1);
            float[] before = records.get(row);
            FloatBuffer record = FloatBuffer.allocate(before.length + 1 + 2 * entries)
                    .put(before)
                    .put(entries);
            for (int j = row * most; j < row * most + entries; j++) {
                indices[j] = random.nextInt(DIMENSION);
                values[j] = random.nextFloat(-3, 3);
                record.put((float) indices[j]).put(values[j]);
            }
            records.set(row, record.array());
        }
        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        long[] shape = {ROWS, most};
        feeds.put(column + ".indices", OnnxTensor.createTensor(environment, LongBuffer.wrap(indices), shape));
        feeds.put(column + ".values", OnnxTensor.createTensor(environment, FloatBuffer.wrap(values), shape));
    }

    /** Exports a network whose embeddings are identity matrices, so its output is all the features, input after input. */
    private static byte[] identity(Preprocessing table) {
        ArchitectureBuilder net = Architecture.builder(table.inputs());
        net.add(
                "features",
                new Op.Concat(),
                table.inputs().stream()
                        .map(input -> input instanceof Input.Floats
                                ? input.name()
                                : net.add(new Op.Embedding(input.size(), Initializer.ZERO), input.name()))
                        .toList());
        Architecture network = net.build();
        float[] parameters = new float[network.parameterCount()];
        for (ParameterSpec spec : network.parameters()) {
            int size = spec.shape().get(0);
            IntStream.range(0, size).forEach(j -> parameters[spec.offset() + j * size + j] = 1);
        }
        OnnxGraph graph = new OnnxGraph();
        OnnxOps.add(graph, OnnxColumns.features(graph, table), new Members(network, 1, parameters, new float[0]), 0);
        return OnnxRuntime.bytes(graph, table.features());
    }

    private static float[] features(Preprocessing table, InputBatch batch, int row) {
        float[] features = new float[table.features()];
        int first = 0;
        for (Input input : table.inputs()) {
            if (input instanceof Input.Floats) {
                System.arraycopy(batch.dense(), row * input.size(), features, first, input.size());
            } else {
                SparseRows rows = batch.sparse(input.name()).unchained();
                for (int j = rows.begin(row); j < rows.begin(row + 1); j++) {
                    features[first + rows.indices()[j]] += rows.values()[j];
                }
            }
            first += input.size();
        }
        return features;
    }
}
