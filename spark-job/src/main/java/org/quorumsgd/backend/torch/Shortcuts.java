package org.quorumsgd.backend.torch;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;

/** Ways to compute the layers of a network with less memory traffic. They change no bit of its outputs or gradients. */
final class Shortcuts {
    private Shortcuts() {}

    /** Swaps each ReLU with a max pooling that is its only use. The two commute, and the ReLU then has a quarter of the values. */
    static List<Layer> poolingFirst(List<Layer> given) {
        List<Layer> layers = new ArrayList<>(given);
        for (int i = 0; i + 1 < layers.size(); i++) {
            Layer relu = layers.get(i);
            Layer pool = layers.get(i + 1);
            if (relu.op().equals(Op.Activation.RELU)
                    && pool.op() instanceof Op.MaxPool
                    && feedsOnlyTheNext(layers, i)) {
                layers.set(
                        i,
                        new Layer(relu.name(), pool.op(), relu.inputs(), relu.inputShapes(), pool.shape(), List.of()));
                layers.set(
                        i + 1,
                        new Layer(
                                pool.name(), relu.op(), pool.inputs(), List.of(pool.shape()), pool.shape(), List.of()));
            }
        }
        return layers;
    }

    /** Returns the names of the ReLUs that may overwrite their input, because no other layer and no gradient needs it. */
    static Set<String> inPlace(List<Layer> layers) {
        Set<String> names = new HashSet<>();
        for (int i = 0; i + 1 < layers.size(); i++) {
            Op op = layers.get(i).op();
            boolean isSpare = op instanceof Op.Conv2d || op instanceof Op.BatchNorm || op instanceof Op.MaxPool;
            if (isSpare && layers.get(i + 1).op().equals(Op.Activation.RELU) && feedsOnlyTheNext(layers, i)) {
                names.add(layers.get(i + 1).name());
            }
        }
        return names;
    }

    private static boolean feedsOnlyTheNext(List<Layer> layers, int index) {
        String name = layers.get(index).name();
        return layers.stream()
                .filter(layer -> layer.inputs().contains(name))
                .toList()
                .equals(List.of(layers.get(index + 1)));
    }
}
