package org.quorumsgd.backend.saved;

import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.onnx.OnnxModel;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureJson;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.predict.Members;
import org.quorumsgd.predict.StateDict;
import org.quorumsgd.run.ModelCard;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.vector.Vector;

/** The files that a run writes of its model: the family's own, safetensors and ONNX of a described network, and {@code model.json}. */
public final class ModelFiles {
    /** An ONNX file, or a file that is of no use without one. */
    private record OnnxFile(ModelWriter writer) implements ModelWriter {
        @Override
        public void write(OutputStream out, Vector parameters, Vector statistics) throws IOException {
            writer.write(out, parameters, statistics);
        }

        @Override
        public Optional<String> obstacle(long values) {
            return OnnxModel.obstacle(values);
        }
    }

    private ModelFiles() {}

    /**
     * Returns what writes each file, by the file's name. The card comes last, so a directory with a card has the whole model.
     *
     * @param dense the network's dense input
     * @param classes the names of the outputs; none if the model predicts a number
     * @param reading how the table was read; null for images
     */
    public static Map<String, ModelWriter> of(
            Configuration configuration,
            PlannedModel model,
            Input.Floats dense,
            ModelInput input,
            NetworkLoss loss,
            List<String> classes,
            @Nullable TableReading reading) {
        Map<String, ModelWriter> files = new LinkedHashMap<>();
        model.file().ifPresent(file -> files.put(file.name(), file.writer()));
        String file = model.file().map(PlannedModel.OwnFile::name).orElse(RunDirectory.STATE_DICT);
        Architecture architecture = model.description().orElse(null);
        if (architecture != null) {
            Map<String, String> metadata = metadata(configuration, card(file, dense, input, classes));
            files.put(
                    RunDirectory.STATE_DICT,
                    (out, parameters, statistics) ->
                            StateDict.write(out, Members.of(architecture, parameters, statistics), metadata));
            files.put(
                    "model.onnx",
                    new OnnxFile((out, parameters, statistics) ->
                            OnnxModel.write(out, Members.of(architecture, parameters, statistics), input, loss)));
            Map<String, ModelWriter> mlflow = input instanceof ModelInput.Columns columns && reading != null
                    ? MlflowModel.ofTable(architecture, loss, columns.preparation(), reading)
                    : MlflowModel.ofImages(dense.shape(), classes.size());
            mlflow.forEach((name, writer) -> files.put(name, new OnnxFile(writer)));
        }
        String family = ModelFamily.of(configuration).name();
        int dimension = model.network().dimension();
        files.put(
                ModelCard.NAME,
                (out, parameters, statistics) -> out.write(card(file, dense, input, classes)
                        .describing(
                                family,
                                parameters.length() / dimension,
                                architecture == null ? null : ArchitectureJson.write(architecture))
                        .toJson()));
        return files;
    }

    private static ModelCard card(String file, Input.Floats dense, ModelInput input, List<String> classes) {
        return input instanceof ModelInput.Pixels pixels
                ? ModelCard.ofImages(
                        file,
                        dense.shape(),
                        pixels.normalisation().means(),
                        pixels.normalisation().standardDeviations(),
                        classes)
                : ModelCard.ofTable(file, dense.size(), classes);
    }

    /** Returns what a reader of the safetensors file alone needs to know. */
    private static Map<String, String> metadata(Configuration configuration, ModelCard card) {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("format", "pt");
        metadata.put("preset", configuration.value(Keys.MODEL_PRESET).label());
        metadata.put("input", card.input().toString());
        if (!card.mean().isEmpty()) {
            metadata.put("mean", card.mean().toString());
            metadata.put("standard_deviation", card.standardDeviation().toString());
        }
        return metadata;
    }
}
