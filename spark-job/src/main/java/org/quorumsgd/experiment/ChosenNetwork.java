package org.quorumsgd.experiment;

import java.io.IOException;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.dl4j.Dl4jAcceleration;
import org.quorumsgd.dl4j.Dl4jNetwork;
import org.quorumsgd.dl4j.NativeReport;
import org.quorumsgd.dl4j.NetworkChoice;
import org.quorumsgd.dl4j.NetworkMemory;
import org.quorumsgd.dl4j.StateDict;
import org.quorumsgd.files.RunDirectory;
import org.quorumsgd.learning.Network;
import org.quorumsgd.learning.NetworkLoss;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.model.WarmStart;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.torch.ScriptFile;
import org.quorumsgd.torch.ScriptNetwork;
import org.quorumsgd.torch.TorchLibrary;
import org.quorumsgd.torch.TorchPreset;

/**
 * The network that a configuration names, for examples of one shape.
 *
 * @param json its configuration as Deeplearning4j has it; none of a script
 * @param script the network, where it is a TorchScript
 * @param parameters n
 * @param start of the agents, where they go on from a finished run
 */
public record ChosenNetwork(
        Configuration configuration,
        ImageShape input,
        NetworkLoss loss,
        String json,
        @Nullable ScriptNetwork script,
        int parameters,
        @Nullable WarmStart start)
        implements Serializable {
    private static final String ONNX = "model.onnx";

    /** What MLflow's loaders and servers look for in a directory. */
    private static final String MLFLOW = """
            flavors:
              onnx:
                data: model.onnx
              python_function:
                data: model.onnx
                loader_module: mlflow.onnx
            """;

    /** @throws InvalidInputException with every problem of the model */
    static ChosenNetwork of(
            Configuration configuration,
            ImageShape input,
            NetworkLoss loss,
            org.apache.hadoop.conf.Configuration hadoop) {
        Problems problems = new Problems();
        String json = "";
        ScriptNetwork script = null;
        List<Integer> batchSizes = AgentImages.batchSizes(configuration);
        boolean torch = configuration.value(Keys.MODEL_BACKEND) == Backend.TORCH;
        boolean isScript = torch && configuration.value(Keys.MODEL_PRESET) == ModelPreset.FILE;
        try {
            if (isScript) {
                script = ScriptFile.read(
                        configuration.value(Keys.MODEL_FILE).orElseThrow(),
                        hadoop,
                        input,
                        loss.outputs(),
                        Collections.min(batchSizes),
                        configuration.value(Keys.MODEL_L2));
            } else {
                json = NetworkChoice.json(configuration, input, loss, hadoop);
            }
        } catch (InvalidInputException e) {
            problems.addAll(e);
        }
        if (torch && !isScript) {
            problems.attempt(TorchLibrary::enable);
        }
        int batchSize = Collections.max(batchSizes);
        if ((long) batchSize * input.pixels() > Integer.MAX_VALUE) {
            String examples = configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE
                    ? "rows of " + input.pixels() + " features"
                    : "images of " + input.pixels() + " pixels";
            problems.invalid(
                    Keys.BATCH_SIZE.name(),
                    batchSize,
                    "at most " + Integer.MAX_VALUE / input.pixels() + " for " + examples);
        }
        problems.throwIfAny();
        int parameters = script == null ? NetworkChoice.parameters(json) : script.dimension();
        return new ChosenNetwork(configuration, input, loss, json, script, parameters, null);
    }

    /**
     * The same, with agents that start where {@code start.from} says, if it does.
     *
     * @param classes names of the outputs; none where they are numbers
     * @throws InvalidInputException where that is no finished run
     */
    ChosenNetwork started(List<String> classes, org.apache.hadoop.conf.Configuration hadoop) {
        Optional<String> run = configuration.value(Keys.START_FROM);
        if (run.isEmpty()) {
            return this;
        }
        try {
            WarmStart from =
                    WarmStart.of(SavedRun.open(run.get(), hadoop, List.of()).model(), network(), classes);
            return new ChosenNetwork(configuration, input, loss, json, script, parameters, from);
        } catch (IOException e) {
            throw InvalidInputException.of("Invalid " + Keys.START_FROM.name() + ": " + run.get()
                    + " (expected the directory of a finished run: " + e.getMessage() + ")");
        }
    }

    /** Whether its layers are known by name, and not those of a user's file. */
    private boolean isPreset() {
        return configuration.value(Keys.MODEL_PRESET) != ModelPreset.FILE;
    }

    private Backend backend() {
        return configuration.value(Keys.MODEL_BACKEND);
    }

    Network network() {
        Network network = withoutStart();
        return start == null ? network : start.of(network);
    }

    private Network withoutStart() {
        if (script != null) {
            return script;
        }
        return switch (backend()) {
            case DL4J -> dl4j();
            case TORCH -> TorchPreset.of(configuration, dl4j(), input, loss.outputs());
        };
    }

    /** A network of Deeplearning4j, which draws where agents start and writes models for either backend. */
    private Dl4jNetwork dl4j() {
        return new Dl4jNetwork(
                parameters,
                json,
                input,
                new RandomStreams(configuration.value(Keys.SEED)),
                configuration.value(Keys.START),
                configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION));
    }

    /** Bytes that an agent's network and its largest batches take beside the heap. */
    double nativeBytes() {
        int batch = Collections.max(AgentImages.batchSizes(configuration));
        int evaluationBatch = configuration.value(Keys.EVALUATION_BATCH_SIZE);
        if (script != null) {
            return script.nativeBytes(Math.max(batch, evaluationBatch));
        }
        NetworkMemory memory = NetworkMemory.of(json, input);
        return memory.trainingBytes(batch) + memory.evaluationBytes(evaluationBatch);
    }

    /** Of one example's way through the network; NaN of a script, whose layers nobody knows. */
    double multiplyAdds() {
        return script == null ? NetworkMemory.of(json, input).multiplyAdds() : Double.NaN;
    }

    String device() {
        return switch (backend()) {
            case DL4J -> Dl4jAcceleration.enable().device();
            case TORCH -> script == null ? TorchLibrary.enable().device() : script.device();
        };
    }

    /** Makes ready what computes the gradients in this JVM and tells in lines what that is. */
    List<String> enable() {
        NativeReport report = Dl4jAcceleration.enable();
        List<String> lines = new ArrayList<>();
        switch (backend()) {
            case DL4J -> {
                lines.add(report.line());
                report.warning().ifPresent(text -> lines.add("Warning: " + text));
            }
            case TORCH -> lines.add(TorchLibrary.enable().line());
        }
        if (start != null) {
            lines.add(
                    "Agents start from " + configuration.value(Keys.START_FROM).orElseThrow()
                            + (start.notes().isEmpty() ? "" : "; not taken over: " + String.join("; ", start.notes())));
        }
        return lines;
    }

    /** SHA-256 of the file that the network is in, where that is a script, and of the parameters of the run that agents start from. */
    Map<String, String> sha256() {
        Map<String, String> sha256 = new LinkedHashMap<>();
        if (script != null) {
            sha256.put(configuration.value(Keys.MODEL_FILE).orElseThrow(), QuorumHash.sha256(script.bytes()));
        }
        if (start != null) {
            sha256.put(
                    configuration.value(Keys.START_FROM).orElseThrow(),
                    QuorumHash.sha256(start.model().parameters().hostValues()));
        }
        return sha256;
    }

    /** The file that other programs open the reported model from. */
    String modelFile() {
        return script != null ? "model.pt" : "model.zip";
    }

    /**
     * A preset's model for any ONNX runtime and for MLflow; nothing of another network.
     *
     * @param onnx writes the graph
     */
    Map<String, LoadedWorkload.ModelWriter> onnxFiles(LoadedWorkload.ModelWriter onnx) {
        byte[] mlflow = MLFLOW.getBytes(StandardCharsets.UTF_8);
        return isPreset()
                ? Map.of(ONNX, onnx, "MLmodel", (out, parameters, statistics) -> out.write(mlflow))
                : Map.of();
    }

    /**
     * What writes the reported model in formats of other programs. PyTorch's names are those of the layers that presets have; a file's
     * network may have others.
     *
     * @param metadata what it takes to use the network elsewhere
     */
    Map<String, LoadedWorkload.ModelWriter> modelFiles(Map<String, String> metadata) {
        if (script != null) {
            return Map.of(modelFile(), script::writeModel);
        }
        Map<String, LoadedWorkload.ModelWriter> files = new LinkedHashMap<>();
        files.put(modelFile(), dl4j()::writeModel);
        if (isPreset()) {
            Map<String, String> all = new LinkedHashMap<>();
            all.put("format", "pt");
            all.put("preset", configuration.value(Keys.MODEL_PRESET).label());
            all.put("input", input.extents().toString());
            all.putAll(metadata);
            String layers = json;
            files.put(
                    RunDirectory.STATE_DICT,
                    (out, parameters, statistics) -> StateDict.write(out, layers, all, parameters, statistics));
        }
        return files;
    }
}
