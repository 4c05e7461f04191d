package org.quorumsgd.predict;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;

/**
 * One member of a table model with its weights laid out for single rows. Its first layer is a sum over the inputs, and fully connected layers with
 * ReLU follow. It is immutable.
 */
final class FrozenNetwork {
    private final List<BiFunction<InputBatch, Room, float[]>> terms = new ArrayList<>();
    private final List<Dense> layers = new ArrayList<>();
    private final Members members;
    private final int member;
    private final float[] gates;
    private final Dense ofDense;
    private final int widest;

    /** The arrays that a computation works in. They belong to one thread, and suit all members of a model. */
    static final class Room {
        private final int[] indices;
        private final float[] factors;
        private final float[][] outputs;

        Room(FrozenNetwork network) {
            indices = new int[network.widest];
            factors = new float[network.widest];
            outputs = new float[network.layers.size()][];
            Arrays.setAll(outputs, i -> new float[network.layers.get(i).bias.length]);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // no one compares layers
    private record Dense(WeightRows weights, float[] bias) {
        /** Skips the inputs that are 0, as most are after a ReLU. Their places are unpredictable, so arithmetic stands in for a branch. */
        float[] apply(float[] x, boolean rectifies, Room room, float[] y) {
            int mask = rectifies ? -1 : Integer.MAX_VALUE;
            int count = 0;
            int[] indices = room.indices;
            float[] factors = room.factors;
            for (int k = 0; k < x.length; k++) {
                indices[count] = k;
                factors[count] = x[k];
                int bits = Float.floatToRawIntBits(x[k]) & mask;
                count += (-bits & ~bits) >>> 31;
            }
            Arrays.fill(y, 0);
            weights.addTo(y, room.indices, room.factors, count);
            WeightRows.add(y, 1, bias);
            return y;
        }
    }

    /** Returns whether a network is one of the table preset, which alone begins with gates. */
    static boolean suits(Architecture architecture) {
        return architecture.nodes().get(0).op() instanceof Op.Gate;
    }

    /** @param links those of {@link Preprocessing#LOOKUPS} */
    FrozenNetwork(Members members, int member, byte[] links) {
        this.members = members;
        this.member = member;
        List<Layer> all = members.architecture().layers();
        widest = all.stream().mapToInt(Layer::size).max().orElseThrow();
        gates = gates(all.get(0), ((Op.Gate) all.get(0).op()).gain());
        ofDense = dense(all.get(1));
        for (int i = 2; i < all.size(); i++) {
            Layer layer = all.get(i);
            if (layer.op() instanceof Op.GatedEmbedding op) {
                terms.add(lookups(
                        layer,
                        op,
                        layer.inputs().contains(Preprocessing.LOOKUPS) ? links : new byte[op.groupOfIndex().length]));
            } else if (layer.op() instanceof Op.Embedding
                    && i + 1 < all.size()
                    && all.get(i + 1).op() instanceof Op.Linear) {
                terms.add(embedding(layer, dense(all.get(++i))));
            } else if (layer.op() instanceof Op.Linear) {
                layers.add(dense(layer));
            } else if (!(layer.op() instanceof Op.Add
                    || layer.op() instanceof Op.Dropout
                    || layer.op().equals(Op.Activation.RELU))) {
                throw InvalidInputException.of("Invalid layer " + layer.name() + ": " + layer.op()
                        + " (expected a layer of the table preset)");
            }
        }
    }

    private float[] values(Layer layer, String array) {
        return members.values(member, layer.parameter(array));
    }

    private Dense dense(Layer layer) {
        return new Dense(WeightRows.transposed(values(layer, "weight"), layer.size()), values(layer, "bias"));
    }

    private float[] gates(Layer layer, double gain) {
        float[] factors = values(layer, "gate");
        for (int j = 0; j < factors.length; j++) {
            factors[j] *= (float) gain;
        }
        return factors;
    }

    /** Each row becomes the sum of the gated weights from the end of its {@link SparseRows#chain chain} up to itself. */
    private BiFunction<InputBatch, Room, float[]> lookups(Layer layer, Op.GatedEmbedding op, byte[] links) {
        float[] weights = values(layer, "weight");
        float[] factors = gates(layer, op.gain());
        int[] groups = op.groupOfIndex();
        int width = op.width();
        float[][] rows = new float[groups.length][];
        IntStream.concat(
                        IntStream.range(0, rows.length).filter(i -> links[i] <= 0),
                        IntStream.iterate(rows.length - 1, i -> i >= 0, i -> i - 1)
                                .filter(i -> links[i] > 0))
                .forEachOrdered(i -> {
                    rows[i] = links[i] == 0 ? new float[width] : rows[i + links[i]].clone();
                    WeightRows.add(
                            rows[i], factors[groups[i]], Arrays.copyOfRange(weights, i * width, (i + 1) * width));
                });
        WeightRows table = new WeightRows(rows);
        return (row, room) -> {
            SparseRows entries = row.sparse(layer.inputs().get(0));
            float[] sums = new float[width];
            table.addTo(sums, entries.indices(), entries.values(), entries.begin(1));
            return sums;
        };
    }

    /** An embedding may have millions of rows, which are not copied. */
    private BiFunction<InputBatch, Room, float[]> embedding(Layer layer, Dense widening) {
        int first = members.begin(member, layer.parameter("weight"));
        int width = layer.size();
        return (row, room) -> {
            SparseRows entries = row.sparse(layer.inputs().get(0));
            float[] sums = new float[width];
            for (int entry = 0; entry < entries.begin(1); entry++) {
                for (int j = 0, at = first + entries.indices()[entry] * width; j < width; j++) {
                    sums[j] = Math.fma(entries.values()[entry], members.parameters()[at + j], sums[j]);
                }
            }
            return widening.apply(sums, false, room, new float[widening.bias.length]);
        };
    }

    /** Returns the first layer's sums for the inputs of one row. They are an affine function of the inputs. */
    float[] firstLayer(InputBatch row, Room room) {
        float[] gated = new float[gates.length];
        for (int j = 0; j < gated.length; j++) {
            gated[j] = row.dense()[j] * gates[j];
        }
        float[] sums = ofDense.apply(gated, false, room, new float[ofDense.bias.length]);
        for (BiFunction<InputBatch, Room, float[]> term : terms) {
            WeightRows.add(sums, 1, term.apply(row, room));
        }
        return sums;
    }

    /** Changes the first layer's sums as some dense features change by these amounts. */
    void change(float[] sums, int[] features, float[] amounts, Room room) {
        for (int i = 0; i < features.length; i++) {
            room.factors[i] = amounts[i] * gates[features[i]];
        }
        ofDense.weights.addTo(sums, features, room.factors, features.length);
    }

    /** Returns the logits or numbers that follow from the first layer's sums. The caller may change them until it uses the room again. */
    float[] rest(float[] sums, Room room) {
        float[] x = layers.isEmpty() ? sums.clone() : sums;
        for (int i = 0; i < layers.size(); i++) {
            x = layers.get(i).apply(x, true, room, room.outputs[i]);
        }
        return x;
    }
}
