package org.quorumsgd.predict;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.commons.rng.sampling.PermutationSampler;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.random.RandomStreams;

/**
 * Estimates interventional Shapley values by antithetic permutations (Mitchell, Cooper, Frank and Holmes 2022). A <em>walk</em> turns a background
 * row into the explained row one column at a time, and then back in the same order. Each column is credited with the changes that it causes, which
 * is exact for interactions of two columns. A step only updates the sums of the first layer.
 */
final class Explainer {
    /** With up to so many columns, each background row gets several walks through the whole ensemble. With more it gets one, through as few members as give each a turn. */
    private static final int FEW_COLUMNS = 10;

    private static final int WALKS_WITH_FEW_COLUMNS = 6;

    private final RowModel model;
    private final SourceColumns sources;
    private final List<FrozenNetwork> networks;
    private final List<Row> background;
    private final List<String> outputs;
    private final int membersOfAWalk;
    private final Background.Centre centre;

    /** The order of the sources in each walk. Walk w starts from the background row w modulo their number. */
    private final int[][] orders;

    /**
     * @param sums the first layer's, by member
     * @param parts the same if only one source had features, by source and member
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares rows
    private record Row(float[] record, float[][] sums, float[][][] parts) {}

    /**
     * @param features the dense features of pairs that change, by {@code amounts}
     * @param offset the row whose offset holds after the step
     * @param sums of the members' predictions after the step
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares steps
    private record Step(int source, Row from, Row to, int[] features, float[] amounts, Row offset, double[] sums) {}

    Explainer(RowModel model, Background rows) {
        this.model = model;
        sources = new SourceColumns(model.preprocessing(), rows.elementNames());
        networks = model.frozen().networks();
        outputs = model.preprocessing().task().explainedNames();
        background = rows.records().stream()
                .map(record -> row(record, member -> true))
                .toList();
        int count = sources.names().size();
        orders = new int[background.size() * (count <= FEW_COLUMNS ? WALKS_WITH_FEW_COLUMNS : 1)][];
        membersOfAWalk = count <= FEW_COLUMNS ? networks.size() : (networks.size() + orders.length - 1) / orders.length;
        UniformRandomProvider random = RandomStreams.ofKey(0);
        Arrays.setAll(orders, walk -> new PermutationSampler(random, count, count).sample());
        centre = rows.centre() != null ? rows.centre() : ownCentre(rows.records());
    }

    private Background.Centre ownCentre(List<float[]> records) {
        List<double[]> values = records.stream().map(model::explained).toList();
        double[] bases = new double[outputs.size()];
        Arrays.setAll(
                bases,
                output -> values.stream()
                        .mapToDouble(row -> row[output])
                        .average()
                        .orElseThrow());
        return new Background.Centre(bases, noCredits());
    }

    private double[][] noCredits() {
        return new double[outputs.size()][sources.names().size()];
    }

    int walks() {
        return orders.length;
    }

    /** Leaves out the members that are not needed. */
    private Row row(float[] record, IntPredicate needed) {
        FrozenNetwork.Room room = new FrozenNetwork.Room(networks.get(0));
        Function<InputBatch, float[][]> first = inputs -> IntStream.range(0, networks.size())
                .mapToObj(member -> needed.test(member) ? networks.get(member).firstLayer(inputs, room) : new float[0])
                .toArray(float[][]::new);
        InputBatch inputs = model.inputs(record);
        float[][][] parts = new float[sources.names().size()][][];
        Arrays.setAll(
                parts,
                source ->
                        first.apply(sources.only(source, inputs, model.frozen().inputs())));
        return new Row(record, first.apply(inputs), parts);
    }

    private double[] explained(float[] ofModel, float[] withOffset) {
        return model.preprocessing().task().explained(ofModel, model.base(withOffset));
    }

    List<Contributions> explain(float[] record) {
        Row own = row(record, member -> true);
        double[][] credits = noCredits();
        for (int walk = 0; walk < orders.length; walk++) {
            credit(walk(walk, own), orders.length, credits);
        }
        double[] values = model.explained(record);
        return IntStream.range(0, credits.length)
                .mapToObj(output -> completed(output, credits[output], values[output]))
                .toList();
    }

    /** Estimates the mean credits of some rows from one walk for each. Their number must be a multiple of the {@link #walks}. */
    double[][] meanCredits(List<float[]> records) {
        double[][] credits = noCredits();
        // The walks of one turn run side by side, and are summed in their order.
        for (int first = 0; first < records.size(); first += orders.length) {
            IntStream.range(first, Math.min(records.size(), first + orders.length))
                    .parallel()
                    .mapToObj(i -> {
                        int walk = i % orders.length;
                        return walk(
                                walk,
                                row(
                                        records.get(i),
                                        member -> Math.floorMod(member - walk * membersOfAWalk, networks.size())
                                                < membersOfAWalk));
                    })
                    .toList()
                    .forEach(steps -> credit(steps, records.size(), credits));
        }
        return credits;
    }

    private List<Step> walk(int walk, Row own) {
        float[] record = own.record;
        List<Step> steps = new ArrayList<>();
        Row other = background.get(walk % background.size());
        BitSet differing = sources.differing(record, other.record);
        if (model.base(record) != model.base(other.record)) {
            differing.set(sources.last());
        }
        int[] order = IntStream.of(orders[walk]).filter(differing::get).toArray();
        plan(other, own, order, steps);
        plan(own, other, order, steps);
        for (int i = 0; i < membersOfAWalk; i++) {
            predict((walk * membersOfAWalk + i) % networks.size(), other, steps);
        }
        return steps;
    }

    /** Walks through a part of the ensemble miss its prediction a little. The columns share that difference by the size of their credits. */
    private Contributions completed(int output, double[] credits, double value) {
        double base = centre.baseValues()[output];
        Arrays.setAll(credits, column -> credits[column] - centre.means()[output][column]);
        double missing = value - base - DoubleStream.of(credits).sum();
        double size = DoubleStream.of(credits).map(Math::abs).sum();
        double[] values = DoubleStream.of(credits)
                .map(credit -> credit + missing * (size > 0 ? Math.abs(credit) / size : 1.0 / credits.length))
                .toArray();
        return new Contributions(outputs.get(output), sources.names(), values, base);
    }

    private void plan(Row from, Row to, int[] order, List<Step> steps) {
        RecordLayout layout = model.frozen().layout();
        float[] mixed = from.record.clone();
        Row offset = from;
        for (int source : order) {
            sources.copy(source, to.record, mixed);
            int[] features = {};
            float[] amounts = {};
            for (SourceColumns.Pair pair : sources.pairs()) {
                if (pair.sources().contains(source)) {
                    List<BinnedNumber> numbers =
                            ((Transform.Bins) pair.statistics().column().transform()).binned();
                    int at = layout.begin(pair.column(), mixed, 0);
                    float[] before = Arrays.copyOfRange(mixed, at, at + numbers.size());
                    pair.statistics().write(pair.statistics().key(layout, mixed, 0), mixed, at);
                    int known = features.length;
                    features = Arrays.copyOf(features, known + before.length);
                    amounts = Arrays.copyOf(amounts, features.length);
                    for (int j = 0; j < before.length; j++) {
                        features[known + j] = pair.firstFeature() + j;
                        amounts[known + j] = numbers.get(j).dense(mixed[at + j])
                                - numbers.get(j).dense(before[j]);
                    }
                }
            }
            offset = source == sources.last() ? to : offset;
            steps.add(new Step(source, from, to, features, amounts, offset, model.emptySums()));
        }
    }

    private void predict(int member, Row start, List<Step> steps) {
        FrozenNetwork network = networks.get(member);
        FrozenNetwork.Room room = new FrozenNetwork.Room(network);
        float[] sums = start.sums[member].clone();
        for (Step step : steps) {
            float[] gained = step.to.parts[step.source][member];
            float[] lost = step.from.parts[step.source][member];
            for (int j = 0; j < sums.length; j++) {
                sums[j] += gained[j] - lost[j];
            }
            network.change(sums, step.features, step.amounts, room);
            model.add(step.sums, member, network.rest(sums, room), model.offset(step.offset.record));
        }
    }

    /** A walk ends where it has begun, and its second half takes the explained row's values away. */
    private void credit(List<Step> steps, int walks, double[][] credits) {
        double[][] values = steps.stream()
                .map(step -> explained(model.mean(step.sums), step.offset.record))
                .toArray(double[][]::new);
        for (int i = 0; i < values.length; i++) {
            double[] before = values[Math.floorMod(i - 1, values.length)];
            double share = (2 * i < values.length ? 0.5 : -0.5) / walks;
            for (int j = 0; j < credits.length; j++) {
                credits[j][steps.get(i).source] += share * (values[i][j] - before[j]);
            }
        }
    }
}
