package org.quorumsgd.dl4j;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.WholeFile;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.platform.io.ModelFile;

/** The network that a configuration names. */
public final class NetworkChoice {
    private static final Remembered<List<Object>, String> NETWORKS = new Remembered<>();
    private static final Remembered<String, Integer> PARAMETERS = new Remembered<>();

    private NetworkChoice() {}

    /**
     * The network's configuration as Deeplearning4j's JSON.
     *
     * @throws InvalidInputException when the network does not fit the data or its file cannot be used
     */
    public static String json(
            Configuration configuration,
            Input.Floats input,
            NetworkLoss loss,
            org.apache.hadoop.conf.Configuration hadoop) {
        Dl4jAcceleration.enable();
        if (configuration.value(Keys.MODEL_PRESET) == ModelPreset.FILE) {
            String file = configuration.value(Keys.MODEL_FILE).orElseThrow();
            String text = read(file, hadoop);
            return json(
                    List.of(text, input, loss.outputs()), () -> NetworkJson.read(text, file, input, loss.outputs()));
        }
        return json(
                Presets.of(configuration, List.of(input), loss.outputs()), loss, configuration.value(Keys.MODEL_L2));
    }

    /** Returns {@link Dl4jLayers#of} as JSON. */
    public static String json(Architecture preset, NetworkLoss loss, double l2) {
        Dl4jAcceleration.enable();
        return json(List.of(preset, loss, l2), () -> Dl4jLayers.of(preset, loss, l2));
    }

    /** @param arguments that make the network what it is */
    private static String json(List<Object> arguments, Supplier<MultiLayerConfiguration> made) {
        return NETWORKS.of(arguments, () -> {
            MultiLayerConfiguration network = made.get();
            ParameterLayout.problem(network).ifPresent(problem -> {
                throw InvalidInputException.of("Invalid network: " + problem);
            });
            return network.toJson();
        });
    }

    /** n, the number of trained parameters of a network given as JSON; running statistics are not counted. */
    public static int parameters(String json) {
        return PARAMETERS.of(
                json,
                () -> ParameterLayout.of(MultiLayerConfiguration.fromJson(json)).count(ParameterLayout.Kind.PARAMETER));
    }

    private static String read(String file, org.apache.hadoop.conf.Configuration hadoop) {
        byte[] bytes = ModelFile.read(file, hadoop);
        if (ModelFile.isZip(bytes)) {
            throw InvalidInputException.of("Invalid network " + file + ": a zip archive (expected a Deeplearning4j"
                    + " MultiLayerConfiguration as JSON; TorchScript needs model.backend = torch)");
        }
        WholeFile.check(bytes.length, "network", file);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
