package org.quorumsgd.backend.saved;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.cpu.JavaBackend;
import org.quorumsgd.backend.torch.TorchBackend;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.dl4j.Dl4jNetwork;
import org.quorumsgd.dl4j.NetworkChoice;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.DescribedNetwork;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.learning.NetworkBackend;
import org.quorumsgd.model.learning.PortedNetwork;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureJson;
import org.quorumsgd.model.network.NetworkSize;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.predict.StateDict;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.ModelCard;

/**
 * Networks that {@link Presets} describes. They are loaded from their description in {@code model.json} and their values in safetensors.
 *
 * <p>The presets mlp, lenet and boffi-cnn also exist in Deeplearning4j, which is their default backend. With any backend it draws their
 * initial parameters and names their arrays, and they are loaded from {@code model.zip}.
 */
final class PresetFamily implements ModelFamily {
    private static final Set<ModelPreset> IN_DEEPLEARNING4J =
            EnumSet.of(ModelPreset.MLP, ModelPreset.LENET, ModelPreset.BOFFI_CNN);

    @Override
    public String name() {
        return "preset";
    }

    @Override
    public void requireBackend(Configuration configuration) {
        if (!configuration.computesInJava()) {
            NativeBackends.require(configuration);
        }
    }

    /** Returns the backend that computes descriptions. Deeplearning4j is none, because it computes only its own translations. */
    private static Optional<NetworkBackend> backend(Configuration configuration) {
        if (configuration.computesInJava()) {
            return Optional.of(JavaBackend.of(configuration));
        }
        return configuration.value(Keys.MODEL_BACKEND) == Backend.TORCH
                ? Optional.of(TorchBackend.of(configuration))
                : Optional.empty();
    }

    @Override
    public PlannedModel plan(
            Configuration configuration,
            List<Input> inputs,
            NetworkLoss loss,
            org.apache.hadoop.conf.Configuration hadoop) {
        Architecture architecture = Presets.of(configuration, inputs, loss.outputs());
        if (!IN_DEEPLEARNING4J.contains(configuration.value(Keys.MODEL_PRESET))) {
            return described(configuration, architecture);
        }
        String json = NetworkChoice.json(architecture, loss, configuration.value(Keys.MODEL_L2));
        Dl4jNetwork translation =
                Dl4jNetwork.of(configuration, architecture.parameterCount(), json, Input.dense(inputs));
        Network network = ported(configuration, translation, architecture);
        backend(configuration).ifPresent(NetworkBackend::enable);
        return new Planned(network, architecture, translation::writeModel);
    }

    /** Plans a network that is only a description. */
    static PlannedModel described(Configuration configuration, Architecture architecture) {
        Network network = network(configuration, architecture);
        network.enable();
        return new Planned(network, architecture, null);
    }

    @Override
    public Loaded load(SavedRun run, NetworkLoss loss) throws IOException {
        Configuration configuration = run.configuration();
        ModelCard card = run.card();
        Architecture architecture = description(run, loss).orElseThrow();
        if (card.file().equals(Dl4jFamily.FILE)) {
            Loaded saved = new Dl4jFamily().load(run, loss);
            return new Loaded(ported(configuration, saved.network(), architecture), saved.model());
        }
        try (InputStream in = run.directory().open(card.file())) {
            Model model = StateDict.read(run.path(card.file()), in, architecture, card.memberWeights())
                    .model();
            return new Loaded(network(configuration, architecture), model);
        }
    }

    /** Version 1 of the card has no description, but the run's configuration gives the same one. */
    @Override
    public Optional<Architecture> description(SavedRun run, NetworkLoss loss) {
        JsonNode json = run.card().architecture();
        Architecture architecture = json == null
                ? Presets.of(run.configuration(), run.inputs(), loss.outputs())
                : ArchitectureJson.read(run.path(ModelCard.NAME), json);
        if (architecture.outputs() != loss.outputs() || !architecture.inputs().equals(run.inputs())) {
            throw InvalidInputException.of("Invalid architecture in " + run.path(ModelCard.NAME) + ": "
                    + architecture.inputs() + " to " + architecture.outputs() + " outputs (expected " + run.inputs()
                    + " to " + loss.outputs() + ", as the run's preprocessing and classes have it)");
        }
        return Optional.of(architecture);
    }

    private static Network ported(Configuration configuration, Network translation, Architecture architecture) {
        return backend(configuration)
                .<Network>map(backend -> new PortedNetwork(translation, architecture, backend))
                .orElse(translation);
    }

    private static Network network(Configuration configuration, Architecture architecture) {
        NetworkBackend backend = backend(configuration)
                .orElseThrow(() -> InvalidInputException.of("Invalid " + Keys.MODEL_BACKEND.name() + ": "
                        + Backend.DL4J.label() + " (expected another backend for the preset "
                        + configuration.value(Keys.MODEL_PRESET).label() + ")"));
        return new DescribedNetwork(
                architecture,
                backend,
                new RandomStreams(configuration.value(Keys.SEED)),
                configuration.value(Keys.START));
    }

    /** @param zip writes Deeplearning4j's translation, if there is one */
    private record Planned(
            Network network,
            Architecture architecture,
            @Nullable ModelWriter zip) implements PlannedModel {
        @Override
        public Optional<Architecture> description() {
            return Optional.of(architecture);
        }

        @Override
        public double bytes(int trainingBatch, int evaluationBatch) {
            NetworkSize size = architecture.size();
            return size.trainingBytes(trainingBatch) + size.evaluationBytes(evaluationBatch);
        }

        @Override
        public double multiplyAdds() {
            return architecture.size().multiplyAdds();
        }

        @Override
        public Optional<OwnFile> file() {
            return Optional.ofNullable(zip).map(writer -> new OwnFile(Dl4jFamily.FILE, writer));
        }
    }
}
