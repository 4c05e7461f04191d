package org.quorumsgd.dl4j;

import java.util.List;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Presets;

/** The presets as Deeplearning4j's configurations, for tests. */
public final class Networks {
    private Networks() {}

    public static MultiLayerConfiguration mlp(NetworkSettings settings, List<Integer> hidden) {
        return translated(settings, Presets.mlp(settings.inputs(), hidden, settings.dropout(), settings.outputs()));
    }

    public static MultiLayerConfiguration lenet(NetworkSettings settings) {
        return translated(settings, Presets.lenet(settings.inputs(), settings.dropout(), settings.outputs()));
    }

    public static MultiLayerConfiguration boffiCnn(NetworkSettings settings, BoffiCnn choices) {
        boolean batchNorm = choices.normalization() == BoffiCnn.Normalization.BATCH;
        return translated(
                settings,
                Presets.boffiCnn(
                        settings.inputs(),
                        choices.channels(),
                        batchNorm,
                        choices.fullyConnected(),
                        settings.dropout(),
                        settings.outputs()));
    }

    private static MultiLayerConfiguration translated(NetworkSettings settings, Architecture architecture) {
        return Dl4jLayers.of(architecture, settings.loss(), settings.l2());
    }

    static MultiLayerConfiguration fromJson(String json, String source, ImageShape input, int classes) {
        return NetworkJson.read(json, source, input.input(), classes);
    }

    static long[] inputArrayShape(MultiLayerConfiguration configuration, ImageShape input, int batch) {
        return FirstLayer.inputArrayShape(configuration, input.input(), batch);
    }
}
