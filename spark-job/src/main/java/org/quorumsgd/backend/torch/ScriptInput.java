package org.quorumsgd.backend.torch;

import java.util.List;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.Shapes;

/** The tensor in which a TorchScript gets a minibatch of b examples. A module is given the first form that it accepts. */
enum ScriptInput {
    /** Floats of shape [b, channels, height, width]; a table's rows are [b, features, 1, 1]. */
    IMAGES,
    /** Floats of shape [b, features]. */
    ROWS,
    /** 64-bit integers of shape [b, features]. */
    INTEGER_ROWS;

    /** Returns the forms that an input can take, in the order in which they are tried. */
    static List<ScriptInput> of(Input.Floats input) {
        return input.shape().size() == 1 ? List.of(values()) : List.of(IMAGES);
    }

    Tensor tensor(float[] values, int batch, Input.Floats input, DeviceMemory memory) {
        if (this == IMAGES) {
            List<Integer> image = Shapes.asImage(input);
            return memory.upload(values, batch, image.get(0), image.get(1), image.get(2));
        }
        Tensor rows = memory.upload(values, batch, input.size());
        return this == ROWS ? rows : rows.to(ScalarType.Long);
    }

    String text(int batch, Input.Floats input) {
        return switch (this) {
            case IMAGES -> "images [" + batch + ", " + Shapes.text(input).replace(" x ", ", ") + "]";
            case ROWS -> "floats [" + batch + ", " + input.size() + "]";
            case INTEGER_ROWS -> "integers [" + batch + ", " + input.size() + "]";
        };
    }
}
