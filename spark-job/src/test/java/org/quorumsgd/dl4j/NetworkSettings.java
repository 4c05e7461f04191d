package org.quorumsgd.dl4j;

import java.util.List;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/** The settings that all presets have. */
public record NetworkSettings(ImageShape input, NetworkLoss loss, double dropout, double l2) {
    public NetworkSettings(ImageShape input, int classes, double dropout, double l2) {
        this(input, new CrossEntropy(classes), dropout, l2);
    }

    List<Input> inputs() {
        return List.of(input.input());
    }

    int outputs() {
        return loss.outputs();
    }
}
