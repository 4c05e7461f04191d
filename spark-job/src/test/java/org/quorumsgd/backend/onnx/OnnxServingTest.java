package org.quorumsgd.backend.onnx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureBuilder;
import org.quorumsgd.model.network.Initializer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.predict.Members;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/** The served graph in ONNX Runtime, without the Python loader. The Python tests compare it with {@code score} and {@code transform}. */
final class OnnxServingTest {
    /** The network's two logits are x and, for the category "None", 5. The names of the columns are those of other tensors. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        TEXT      | 01    | yes   | 01                   | yes                  | String
        NUMBER    | -1    | 1     | -1                   | 1                    | Long
        NUMBER    | 0.5   | 2     | 0.5                  | 2.0                  | Double
        BOOLEAN   | 0     | 1     | false                | true                 | Boolean
        DATE      | -1    | 31    | 1969-12-31           | 1970-02-01           | String
        TIMESTAMP | 0.25  | 1     | 1970-01-01T06:00:00Z | 1970-01-02T00:00:00Z | String
        """)
    void namedColumnsGiveTheLabelsOwnValues(
            ColumnType type, String first, String second, String shownFirst, String shownSecond, String javaType)
            throws IOException, OrtException {
        Preprocessing table = new Preprocessing(
                TrainingLoss.CROSS_ENTROPY,
                Classification.of("y", List.of(first, second)),
                List.of(
                        column("prediction", List.of(), new Transform.Standardize(new float[] {1}, new float[] {2})),
                        column("/fc.weight", List.of("None"), new Transform.OneHot(1))));
        ColumnReading label =
                new ColumnReading("y", type, WrittenForm.NONE, "", "", List.of(), List.of(), 0, List.of(), false);
        ArchitectureBuilder net = Architecture.builder(table.inputs());
        net.add("fc", new Op.Linear(2, Initializer.ZERO, Initializer.ZERO), List.of(Input.DENSE));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        OnnxServing.write(
                out,
                new Members(net.build(), 1, new float[] {1, 0, 0, 5, 0, 0}, new float[0]),
                new ServingSchema(table, new TableReading(1, "", true, false, "UTC", List.of(label))),
                new CrossEntropy(2));

        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        try (OrtSession session = environment.createSession(out.toByteArray());
                OnnxTensor numbers = OnnxTensor.createTensor(environment, new double[] {5, 5, Double.NaN});
                OnnxTensor texts = OnnxTensor.createTensor(environment, new String[] {"", "None", "new"});
                OrtSession.Result result = session.run(Map.of("prediction_", numbers, "/fc.weight", texts))) {
            Object predictions = result.get("prediction").orElseThrow().getValue();
            assertThat(List.of(Array.get(predictions, 0), Array.get(predictions, 1)))
                    .allMatch(value -> value.getClass().getSimpleName().equals(javaType))
                    .map(Object::toString)
                    .containsExactly(shownFirst, shownSecond);
            assertThat((float[]) result.get("probability_" + shownFirst)
                            .orElseThrow()
                            .getValue())
                    .containsExactly(new float[] {0.880797f, 0.047426f, 0.5f}, within(1e-6f));
        }
    }

    @Test
    void aMissingCategoryAlwaysHasASpellingOfItsOwn() {
        List<String> categories = List.of("", "None", "nan", "<NA>", "<missing>");
        assertThat(ServingSchema.nulls(column("c", categories, new Transform.OneHot(5))))
                .containsExactly("<missing>_");
    }

    @Test
    void weightsBeyondTheLimitOfTheFormatAreAnObstacle() {
        assertThat(OnnxModel.obstacle(500_000_000)).isEmpty();
        assertThat(OnnxModel.obstacle(600_000_000))
                .contains("the weights take 2.40 GB, and an ONNX file holds at most 2 GB");
    }

    private static Column column(String name, List<String> categories, Transform transform) {
        Column.Kind kind = categories.isEmpty() ? Column.Kind.NUMBER : Column.Kind.CATEGORY;
        return new Column(name, kind, 1, categories, 0, new float[0], new float[0], transform);
    }
}
