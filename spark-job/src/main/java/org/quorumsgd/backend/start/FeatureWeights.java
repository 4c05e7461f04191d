package org.quorumsgd.backend.start;

import static org.quorumsgd.model.features.FeatureSources.NONE;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.FeatureSources;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.ParameterSpec;

/**
 * Moves the weights of a table's features to the places that the features have in a later network. These are gates, the rows of embeddings, and
 * the columns of the fully connected layers that take the dense input or an embedding. A new feature gets weights of 0, so it changes no
 * prediction until it is trained. All other arrays keep their names.
 */
final class FeatureWeights implements WarmStart.Source {
    /** Marks a column that keeps its initial value, because it takes a new part of an embedding, which is 0. */
    private static final int FRESH = -2;

    private final Graph earlier;
    private final Graph later;

    /** A network with its preprocessing. */
    private record Graph(Architecture architecture, Preprocessing preprocessing, Map<String, Layer> layers) {
        static Graph of(Architecture architecture, Preprocessing preprocessing) {
            Map<String, Layer> layers = new LinkedHashMap<>();
            architecture.layers().forEach(layer -> layers.put(layer.name(), layer));
            return new Graph(architecture, preprocessing, layers);
        }

        /** Returns the tensors whose values a layer takes side by side, looking through concatenation, dropout and gates, with their widths. */
        Map<String, Integer> parts(Layer layer) {
            Map<String, Integer> parts = new LinkedHashMap<>();
            for (int i = 0; i < layer.inputs().size(); i++) {
                Layer from = layers.get(layer.inputs().get(i));
                if (from != null
                        && (from.op() instanceof Op.Concat
                                || from.op() instanceof Op.Dropout
                                || from.op() instanceof Op.Gate)) {
                    parts.putAll(parts(from));
                } else {
                    parts.put(layer.inputs().get(i), layer.inputShapes().get(i).get(0));
                }
            }
            return parts;
        }

        /** Returns the layers of one kind that take a tensor. */
        List<Layer> taking(String tensor, Class<? extends Op> kind) {
            return layers.values().stream()
                    .filter(layer -> kind.isInstance(layer.op()) && parts(layer).containsKey(tensor))
                    .toList();
        }
    }

    FeatureWeights(Architecture from, Preprocessing earlier, Architecture to, Preprocessing later) {
        this.earlier = Graph.of(from, earlier);
        this.later = Graph.of(to, later);
    }

    /** Returns whether each dense feature has the place and the meaning that it had. */
    static boolean keepsPlaces(Preprocessing earlier, Preprocessing later) {
        return Arrays.equals(
                FeatureSources.of(later, Input.DENSE, earlier),
                IntStream.range(0, Input.dense(earlier.inputs()).size()).toArray());
    }

    @Override
    public Map<String, float[]> arrays(float[] member, float[] fresh) {
        Map<String, float[]> saved = WarmStart.arrays(earlier.architecture().blocks(), member);
        Map<String, float[]> arrays = new HashMap<>(saved);
        for (Layer layer : later.layers().values()) {
            if (layer.op().takesEntries()) {
                arrays.put(layer.parameter("weight").name(), rows(layer, member));
                if (layer.op() instanceof Op.GatedEmbedding) {
                    arrays.put(layer.parameter("gate").name(), gates(layer, member, fresh));
                }
            } else if (layer.op() instanceof Op.Gate) {
                arrays.put(layer.parameter("gate").name(), gates(layer, member, fresh));
            } else if (layer.op() instanceof Op.Linear
                    && later.parts(layer).keySet().stream().anyMatch(this::holdsFeatures)) {
                Optional<Layer> before = counterpart(layer);
                layer.parameters().forEach(spec -> arrays.remove(spec.name()));
                if (before.isPresent()) {
                    arrays.put(layer.parameter("weight").name(), columns(layer, before.get(), member, fresh));
                    arrays.put(
                            layer.parameter("bias").name(),
                            Objects.requireNonNull(
                                    saved.get(before.get().parameter("bias").name())));
                }
            }
        }
        return arrays;
    }

    private boolean holdsFeatures(String tensor) {
        Layer layer = later.layers().get(tensor);
        return layer == null || layer.op().takesEntries();
    }

    /** Returns the earlier name of a later input or node. */
    private Optional<String> source(String tensor) {
        Layer layer = later.layers().get(tensor);
        if (layer == null) {
            return FeatureSources.input(later.preprocessing(), tensor, earlier.preprocessing());
        }
        return layer.op().takesEntries() ? counterpart(layer).map(Layer::name) : Optional.of(tensor);
    }

    /** Returns the earlier layer of the same kind that takes one of the same tensors. If there are several, they match in their order. */
    private Optional<Layer> counterpart(Layer layer) {
        Class<? extends Op> kind = layer.op().getClass();
        return later.parts(layer).keySet().stream()
                .flatMap(part -> source(part).stream()
                        .flatMap(name -> earlier.taking(name, kind).stream()
                                .skip(later.taking(part, kind).indexOf(layer))))
                .findFirst();
    }

    private float[] rows(Layer embedding, float[] member) {
        float[] rows = new float[embedding.parameter("weight").length()];
        counterpart(embedding).ifPresent(before -> {
            int[] sources =
                    FeatureSources.of(later.preprocessing(), embedding.inputs().get(0), earlier.preprocessing());
            int first = before.parameter("weight").offset();
            int width = embedding.size();
            int earlierWidth = before.size();
            for (int row = 0; row < sources.length; row++) {
                if (sources[row] != NONE) {
                    System.arraycopy(
                            member,
                            first + sources[row] * earlierWidth,
                            rows,
                            row * width,
                            Math.min(width, earlierWidth));
                }
            }
        });
        return rows;
    }

    /** Returns weights with the earlier layer's rows and the later layer's columns. */
    private float[] columns(Layer linear, Layer before, float[] member, float[] fresh) {
        int[] sources = sources(linear, before);
        int earlierInputs = before.inputShapes().get(0).get(0);
        float[] weights = new float[before.size() * sources.length];
        for (int row = 0; row < before.size(); row++) {
            int saved = before.parameter("weight").offset() + row * earlierInputs;
            int initial = linear.parameter("weight").offset() + row % linear.size() * sources.length;
            for (int j = 0; j < sources.length; j++) {
                if (sources[j] != NONE) {
                    weights[row * sources.length + j] =
                            sources[j] == FRESH ? fresh[initial + j] : member[saved + sources[j]];
                }
            }
        }
        return weights;
    }

    /** Returns the gates of a layer. A feature or group that has no source keeps its initial gate. */
    private float[] gates(Layer layer, float[] member, float[] fresh) {
        ParameterSpec spec = layer.parameter("gate");
        float[] gates = Arrays.copyOfRange(fresh, spec.offset(), spec.offset() + spec.length());
        counterpart(layer).ifPresent(before -> {
            ParameterSpec saved = before.parameter("gate");
            // A gate starts at 1 / gain, so this factor keeps gain x gate if the gain has changed.
            double factor = spec.initializer().scale() / saved.initializer().scale();
            int[] sources = layer.op().takesEntries() ? groupSources(layer, before) : sources(layer, before);
            for (int j = 0; j < gates.length; j++) {
                if (sources[j] >= 0) {
                    gates[j] = (float) (factor * member[saved.offset() + sources[j]]);
                }
            }
        });
        return gates;
    }

    /** Returns for each group of a gated embedding the earlier group that its rows come from. */
    private int[] groupSources(Layer embedding, Layer before) {
        int[] rows = FeatureSources.of(later.preprocessing(), embedding.inputs().get(0), earlier.preprocessing());
        int[] groups = ((Op.GatedEmbedding) embedding.op()).groupOfIndex();
        int[] earlierGroups = ((Op.GatedEmbedding) before.op()).groupOfIndex();
        int[] sources = new int[embedding.parameter("gate").length()];
        Arrays.fill(sources, NONE);
        for (int row = 0; row < rows.length; row++) {
            if (rows[row] != NONE) {
                sources[groups[row]] = earlierGroups[rows[row]];
            }
        }
        return sources;
    }

    /** Returns for each value that a layer takes its position in what the earlier layer took. */
    private int[] sources(Layer layer, Layer before) {
        return later.parts(layer).entrySet().stream()
                .flatMapToInt(part -> sources(part.getKey(), part.getValue(), before))
                .toArray();
    }

    /** Returns the column of the earlier layer for each value of one part of the later layer's input. */
    private IntStream sources(String part, int width, Layer before) {
        boolean dense = part.equals(Input.DENSE);
        int unknown = !dense && holdsFeatures(part) ? FRESH : NONE;
        String name = source(part).orElse("");
        int offset = 0;
        for (Map.Entry<String, Integer> earlierPart : earlier.parts(before).entrySet()) {
            if (earlierPart.getKey().equals(name)) {
                int first = offset;
                return (dense ? denseSources() : IntStream.range(0, width))
                        .map(j -> j == NONE || j >= earlierPart.getValue() ? unknown : first + j);
            }
            offset += earlierPart.getValue();
        }
        return IntStream.range(0, width).map(j -> unknown);
    }

    /** A number that had no value in the earlier training rows was always 0, so its weights were never trained. */
    private IntStream denseSources() {
        BitSet untrained = new BitSet();
        int first = 0;
        for (Column column : earlier.preprocessing().columns()) {
            if (column.transform() instanceof Transform.Standardize scaling) {
                for (int j = 0; j < scaling.deviation().length; j++) {
                    untrained.set(first + j, scaling.deviation()[j] == 0);
                }
            }
            first += column.transform().denseFeatures();
        }
        return IntStream.of(FeatureSources.of(later.preprocessing(), Input.DENSE, earlier.preprocessing()))
                .map(j -> j != NONE && untrained.get(j) ? NONE : j);
    }
}
