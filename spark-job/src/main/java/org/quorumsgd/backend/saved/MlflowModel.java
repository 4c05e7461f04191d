package org.quorumsgd.backend.saved;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorumsgd.backend.onnx.OnnxModel;
import org.quorumsgd.backend.onnx.OnnxServing;
import org.quorumsgd.backend.onnx.ServingSchema;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.predict.Members;

/**
 * The files that make a run's directory an MLflow model.
 *
 * <p>A table's model brings a loader of its own, {@code quorum_serving.py}. MLflow's loader for ONNX passes the columns of a DataFrame on
 * as they are, so it fails on dates, arrays and integers with gaps, and it turns a missing string into the category "None".
 */
public final class MlflowModel {
    private static final String MLMODEL = "MLmodel";
    private static final String LOADER = "quorum_serving.py";

    /** Python imports a module once, so MLflow loads a copy whose name has a version. Every change of the loader needs the next one, in {@code usable.py} too. */
    private static final String VERSIONED_LOADER = "quorum_serving_5";

    /** The copy of {@code usable.py}, which checks an ONNX model before its loader opens it. It has a version for the same reason. */
    private static final String CHECK = "quorum_usable_1";

    private static final String PYTHON = "3.12";

    private static final String TEMPLATE = """
            flavors:
            %s  python_function:
                code: .
                data: %s
                env:
                  conda: conda.yaml
                  virtualenv: python_env.yaml
                loader_module: %s
                python_version: '%s'
            signature:
              inputs: %s
              outputs: %s
            """;

    /** A column of a signature. */
    public record Field(String name, String type, boolean required) implements java.io.Serializable {}

    private MlflowModel() {}

    /** @param shape that of one image */
    static Map<String, ModelWriter> ofImages(List<Integer> shape, int classes) {
        Map<String, ModelWriter> files = environment(PYTHON, List.of("numpy", "onnx", "onnxruntime"));
        files.put(CHECK + ".py", module("usable.py"));
        files.put(
                MLMODEL,
                text(describe(
                        "model.onnx",
                        CHECK,
                        PYTHON,
                        tensor(OnnxModel.INPUT, shape),
                        tensor(OnnxModel.OUTPUT, List.of(classes)))));
        return files;
    }

    private static ModelWriter module(String name) {
        return (out, parameters, statistics) -> {
            try (InputStream in = MlflowModel.class.getResourceAsStream("/quorumsgd/" + name)) {
                Objects.requireNonNull(in, name).transferTo(out);
            }
        };
    }

    private static List<?> tensor(String name, List<Integer> shape) {
        Map<String, Object> tensor = new TreeMap<>(Map.of("name", name, "type", "tensor"));
        List<Integer> all = Stream.concat(Stream.of(-1), shape.stream()).toList();
        tensor.put("tensor-spec", new TreeMap<>(Map.of("dtype", "float32", "shape", all)));
        return List.of(tensor);
    }

    /** Returns the description and the environment of a PyTorch model, whose loader is {@code quorum_torch_serving.py}. */
    public static Map<String, ModelWriter> ofPython(
            String python, List<String> requirements, List<Field> inputs, List<Field> outputs) {
        Map<String, ModelWriter> files = environment(python, requirements);

        files.put(MLMODEL, text(describe("python.json", "quorum_torch_serving", python, inputs, outputs)));
        return files;
    }

    /** Returns the three files in which MLflow's tools look for a model's requirements. */
    private static Map<String, ModelWriter> environment(String python, List<String> requirements) {
        List<String> all =
                Stream.concat(Stream.of("mlflow>=2.19"), requirements.stream()).toList();
        Map<String, ModelWriter> files = new LinkedHashMap<>();
        files.put("requirements.txt", text(String.join("\n", all) + "\n"));
        files.put("python_env.yaml", text("""
                python: '%s'
                build_dependencies:
                  - pip
                dependencies:
                  - -r requirements.txt
                """.formatted(python)));
        files.put("conda.yaml", text("""
                name: quorum-model
                channels:
                  - conda-forge
                dependencies:
                  - python=%s
                  - pip
                  - pip:
                      - %s
                """.formatted(python, String.join("\n      - ", all))));
        return files;
    }

    private static String describe(String data, String loader, String python, List<?> inputs, List<?> outputs) {
        String onnx = data.endsWith(".onnx") ? "  onnx:\n    data: " + data + "\n" : "";
        return TEMPLATE.formatted(onnx, data, loader, python, quoted(inputs), quoted(outputs));
    }

    /** Returns what writes each file, by the file's name. {@code MLmodel} comes last, because it names the others. */
    static Map<String, ModelWriter> ofTable(
            Architecture architecture, NetworkLoss loss, Preprocessing preprocessing, TableReading reading) {
        Map<String, ModelWriter> files = new LinkedHashMap<>();
        files.put(
                "serving.onnx",
                (out, parameters, statistics) -> OnnxServing.write(
                        out,
                        Members.of(architecture, parameters, statistics),
                        new ServingSchema(preprocessing, reading),
                        loss));
        ModelWriter loader = module(LOADER);
        files.put(CHECK + ".py", module("usable.py"));
        files.put(LOADER, loader);
        files.put(VERSIONED_LOADER + ".py", loader);
        files.putAll(environment(PYTHON, List.of("numpy", "onnxruntime", "pandas>=2")));
        files.put(
                MLMODEL,
                (out, parameters, statistics) -> write(out, describe(new ServingSchema(preprocessing, reading))));
        return files;
    }

    /**
     * The signature requires every column by its name and leaves the types to the loader. MLflow would refuse ordinary DataFrames
     * otherwise: pandas stores integers with gaps, and strings that are all missing, as floats. A field may come in its struct or as a column.
     */
    private static String describe(ServingSchema schema) {
        List<Field> inputs = schema.preprocessing().columns().stream()
                .flatMap(column -> Stream.concat(Stream.of(column.name()), schema.struct(column).stream())
                        .map(name ->
                                new Field(name, "any", schema.struct(column).isEmpty())))
                .distinct()
                .toList();
        String type = switch (schema.predictionType()) {
            case INT64 -> "long";
            case BOOL -> "boolean";
            case STRING -> "string";
            case FLOAT, DOUBLE -> "double";
        };
        List<Field> outputs = new ArrayList<>();
        schema.predictions().forEach(name -> outputs.add(new Field(name, type, true)));
        for (int index = 0; index < schema.preprocessing().classes().size(); index++) {
            outputs.add(new Field(schema.probability(index), "float", true));
        }
        return describe("serving.onnx", CHECK, PYTHON, inputs, outputs);
    }

    /** Returns JSON as a string of YAML. It is ASCII, because MLflow reads the file in the encoding of its locale. */
    private static String quoted(List<?> fields) {
        String json;
        try {
            json = JsonMapper.builder()
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .build()
                    .writeValueAsString(fields);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
        return "'" + json.replace("'", "''").replace("\u007f", "\\u007f") + "'";
    }

    private static ModelWriter text(String text) {
        return (out, parameters, statistics) -> write(out, text);
    }

    private static void write(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
