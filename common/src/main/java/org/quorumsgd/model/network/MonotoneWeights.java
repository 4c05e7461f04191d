package org.quorumsgd.model.network;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.ShiftedNumber;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * The signs of weights that make a network of the table preset monotone (after Runje and Shankaranarayana 2023).
 *
 * <p>Each hidden unit has a direction: it rises with the prediction, falls, or is free. A weight between two directed values has the product of their
 * directions as its sign. A free unit takes nothing from directed values, and may feed any unit. A falling ReLU with a negative weight is concave, so
 * the network is not limited to convex functions. Training moves unconstrained parameters, of which such a weight is the signed magnitude; any mean of
 * parameters is therefore monotone too.
 *
 * @param places the constrained parameters of one network
 * @param signs theirs: 1, -1, or 0 for a weight that is always 0
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares constraints
public record MonotoneWeights(int dimension, int[] places, int[] signs) implements Serializable {
    /** Rejects constraints on predictions that have no order, or only one that the frequencies of two classes would decide. */
    public static void check(Preprocessing preprocessing, Configuration configuration) {
        List<String> classes = preprocessing.classes();
        if (constrains(preprocessing)
                && classes.size() == 2
                && Classification.conventional(classes).isEmpty()
                && configuration.value(Keys.DATA_POSITIVE_CLASS).isEmpty()) {
            throw InvalidInputException.of(
                    "Invalid " + Keys.DATA_POSITIVE_CLASS.name() + ": none (expected " + String.join(" or ", classes)
                            + ", whose probability " + Keys.DATA_MONOTONE_CONSTRAINTS.name() + " refers to)");
        }
        if (constrains(preprocessing) && preprocessing.task().directions().length == 0) {
            throw InvalidInputException.of("Invalid number of classes in " + preprocessing.label() + ": "
                    + preprocessing.classes().size() + " (expected 2 with " + Keys.DATA_MONOTONE_CONSTRAINTS.name()
                    + ")");
        }
    }

    private static boolean constrains(Preprocessing preprocessing) {
        return IntStream.range(0, preprocessing.allColumns().size()).anyMatch(i -> direction(preprocessing, i) != 0);
    }

    /** Returns the constraints, if a column has one. */
    public static Optional<MonotoneWeights> of(Architecture architecture, Preprocessing preprocessing) {
        if (!constrains(preprocessing)) {
            return Optional.empty();
        }
        int[] outputs = preprocessing.task().directions();
        List<Layer> chain = architecture.layers().stream()
                .filter(layer -> layer.name().matches("fc\\d+"))
                .toList();
        SortedMap<Integer, Integer> signs = new TreeMap<>();
        int[] from = ofFeatures(preprocessing, true);
        gates(
                architecture.layers().get(0),
                from,
                IntStream.range(0, from.length).toArray(),
                signs);
        for (int i = 0; i < chain.size(); i++) {
            Layer layer = chain.get(i);
            int[] to = i == chain.size() - 1
                    ? outputs
                    : IntStream.range(0, layer.size())
                            .map(MonotoneWeights::ofUnit)
                            .toArray();
            weights(layer, from, 1, to, from.length, signs);
            for (Layer lookups : i == 0 ? architecture.layers() : List.<Layer>of()) {
                if (lookups.inputs().contains(Preprocessing.LOOKUPS)) {
                    int[] bins = ofFeatures(preprocessing, false);
                    gates(lookups, bins, ((Op.GatedEmbedding) lookups.op()).groupOfIndex(), signs);
                    weights(lookups, bins, to.length, to, 1, signs);
                }
            }
            from = to;
        }
        return Optional.of(new MonotoneWeights(
                architecture.parameterCount(),
                signs.keySet().stream().mapToInt(Integer::intValue).toArray(),
                signs.values().stream().mapToInt(Integer::intValue).toArray()));
    }

    /** A quarter of the units rise, a quarter fall, and half are free. */
    private static int ofUnit(int unit) {
        return unit % 4 == 0 ? 1 : unit % 4 == 1 ? -1 : 0;
    }

    private static int direction(Preprocessing preprocessing, int column) {
        int derived = column - preprocessing.columns().size();
        return derived >= 0 && preprocessing.derived().get(derived) instanceof ShiftedNumber number
                ? number.direction()
                : 0;
    }

    /** Returns the direction of each dense feature, or of each lookup. The indicator of a missing value is free. */
    private static int[] ofFeatures(Preprocessing preprocessing, boolean dense) {
        IntStream.Builder directions = IntStream.builder();
        List<Column> columns = preprocessing.allColumns();
        for (int i = 0; i < columns.size(); i++) {
            Transform transform = columns.get(i).transform();
            int direction = direction(preprocessing, i);
            for (int j = 0, count = dense ? transform.denseFeatures() : transform.lookups(); j < count; j++) {
                directions.add(
                        direction != 0
                                        && (dense
                                                || j
                                                        < ((Transform.Bins) transform)
                                                                .binned()
                                                                .get(0)
                                                                .bins())
                                ? direction
                                : 0);
            }
        }
        return directions.build().toArray();
    }

    private static void gates(Layer layer, int[] directions, int[] gates, Map<Integer, Integer> signs) {
        IntStream.range(0, directions.length)
                .filter(j -> directions[j] != 0)
                .forEach(j -> signs.put(layer.parameter("gate").offset() + gates[j], 1));
    }

    private static void weights(
            Layer layer, int[] from, int fromStride, int[] to, int toStride, Map<Integer, Integer> signs) {
        int first = layer.parameter("weight").offset();
        for (int i = 0; i < from.length; i++) {
            for (int j = 0; from[i] != 0 && j < to.length; j++) {
                signs.put(first + i * fromStride + j * toStride, from[i] * to[j]);
            }
        }
    }

    /** Returns the weights that the parameters of a network or an ensemble stand for. Applying it twice changes nothing. */
    public Vector weights(Vector parameters) {
        float[] weights = parameters.hostValues().clone();
        for (int first = 0; first < weights.length; first += dimension) {
            for (int i = 0; i < places.length; i++) {
                weights[first + places[i]] = signs[i] * Math.abs(weights[first + places[i]]);
            }
        }
        return HeapVector.owning(weights);
    }

    /** Turns the gradient of the weights into that of the parameters, in place. */
    public void chain(float[] parameters, float[] gradient) {
        for (int i = 0; i < places.length; i++) {
            gradient[places[i]] *= signs[i] * Math.copySign(1f, parameters[places[i]]);
        }
    }
}
