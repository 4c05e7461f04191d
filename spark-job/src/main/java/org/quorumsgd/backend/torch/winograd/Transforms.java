package org.quorumsgd.backend.torch.winograd;

import static org.bytedeco.pytorch.global.torch.kron;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch.ScalarType;

/**
 * The matrices of {@link MinimalFilter} in two dimensions, for a group of images. They take up to 11 MB and never change, so a process
 * keeps one set for each tiling, which all layers and agents share.
 *
 * @param fromWeights G w G' as a matrix, [n x n, k x k]
 * @param fromInputs B' x B for each tile x; {@code toInputs} is its transpose
 * @param toOutputs A' m A for each transformed tile m; {@code fromOutputs} is its transpose
 */
record Transforms(
        int imagesPerGroup,
        Tensor fromWeights,
        PixelMap fromInputs,
        PixelMap toInputs,
        PixelMap fromOutputs,
        PixelMap toOutputs) {
    /** Smaller groups spend their time in calls to libtorch, and larger ones leave the processor's cache. */
    static final int TILES_PER_GROUP = 256;

    private record Key(Tiling tiling, ScalarType type) {}

    private static final Map<Key, Transforms> SHARED = new ConcurrentHashMap<>();

    static Transforms of(Tiling tiling, ScalarType type) {
        return SHARED.computeIfAbsent(new Key(tiling, type.intern()), key -> compute(tiling, type));
    }

    private static Transforms compute(Tiling tiling, ScalarType type) {
        int images = TILES_PER_GROUP / tiling.count();
        PixelMap.Matrix inputs = tiling.ofInputs();
        PixelMap.Matrix outputs = tiling.ofOutputs();
        double[] weights = Arrays.stream(tiling.filter().ofWeights())
                .flatMapToDouble(Arrays::stream)
                .toArray();
        try (PointerScope passing = new PointerScope()) {
            Tensor g = Tensor.create(weights).view(-1, tiling.kernel());
            return new Transforms(
                    images,
                    kron(g, g).to(type).retainReference(),
                    new PixelMap(inputs, images, type),
                    new PixelMap(inputs.transposed(), images, type),
                    new PixelMap(outputs, images, type),
                    new PixelMap(outputs.transposed(), images, type));
        }
    }
}
