package org.quorumsgd.predict;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.Link;

/** Applies a model of the table preset to records. {@code score}, {@code transform} and {@link TableModel} all run it. It is thread-safe. */
public final class RowModel implements Serializable {
    private static final long serialVersionUID = 1L;

    private final Preprocessing preprocessing;
    private final Members members;
    private final @Nullable Background background;
    private final Link link;
    private final int outputs;

    /** These two are made where they are used, because they are larger than the model. */
    private transient volatile @Nullable Frozen frozen;

    private transient volatile @Nullable Explainer explainer;

    record Frozen(
            RecordLayout layout, List<Input> inputs, Optional<ExactOffset> offset, List<FrozenNetwork> networks) {}

    /** @param members of a network that it {@link #suits} */
    public RowModel(Preprocessing preprocessing, Members members, @Nullable Background background) {
        this.preprocessing = preprocessing;
        this.members = members;
        this.background = background;
        this.link = preprocessing.task().loss().link();
        this.outputs = preprocessing.task().loss().outputs();
    }

    public static boolean suits(Architecture architecture) {
        return FrozenNetwork.suits(architecture);
    }

    public Preprocessing preprocessing() {
        return preprocessing;
    }

    RowModel with(List<float[]> records) {
        return new RowModel(
                preprocessing,
                members,
                new Background(records, background == null ? Map.of() : background.elementNames()));
    }

    Frozen frozen() {
        Frozen known = frozen;
        if (known == null) {
            RecordLayout layout = preprocessing.layout();
            known = new Frozen(
                    layout,
                    preprocessing.inputs(),
                    ExactOffset.of(preprocessing),
                    IntStream.range(0, members.count())
                            .mapToObj(member -> new FrozenNetwork(members, member, layout.links()))
                            .toList());
            frozen = known;
        }
        return known;
    }

    /** Returns the {@link org.quorumsgd.model.task.Task outputs} for some records, one after another. */
    public float[] outputs(List<float[]> records) {
        List<FrozenNetwork> networks = frozen().networks();
        FrozenNetwork.Room room = new FrozenNetwork.Room(networks.get(0));
        float[] all = new float[records.size() * outputs];
        for (int row = 0; row < records.size(); row++) {
            InputBatch inputs = inputs(records.get(row));
            float offset = offset(records.get(row));
            double[] sums = emptySums();
            for (int member = 0; member < networks.size(); member++) {
                FrozenNetwork network = networks.get(member);
                add(sums, member, network.rest(network.firstLayer(inputs, room), room), offset);
            }
            System.arraycopy(mean(sums), 0, all, row * outputs, outputs);
        }
        return all;
    }

    /** Returns the values that contributions sum to. */
    double[] explained(float[] record) {
        return preprocessing.task().explained(outputs(List.of(record)), base(record));
    }

    InputBatch inputs(float[] record) {
        InputBatch batch = InputBatch.empty(frozen().inputs(), 1);
        frozen().layout().writer(batch).write(record, 0);
        return batch;
    }

    /** Returns what is added to a network's outputs for a record. */
    float offset(float[] record) {
        return frozen().layout().hasOffset() && frozen().offset().isEmpty()
                ? frozen().layout().offset(record, 0)
                : 0;
    }

    /** Returns the base of a record's {@link ExactOffset}, or 0. */
    double base(float[] record) {
        return frozen().offset().isPresent() ? frozen().offset().get().base(record, 0) : 0;
    }

    /** Returns room for the sum of each output, and for that of the members' weights. */
    double[] emptySums() {
        return new double[outputs + 1];
    }

    /** Adds a member's weighted predictions. A single network's outputs do not pass through the link and back. */
    void add(double[] sums, int member, float[] logits, float offset) {
        sums[outputs] += members.weights().get(member);
        if (link == Link.SOFTMAX) {
            CrossEntropy.softmax(logits, outputs);
        }
        for (int j = 0; j < outputs; j++) {
            float output = logits[j] + offset;
            sums[j] += members.count() == 1 ? output : members.weights().get(member) * (float) link.prediction(output);
        }
    }

    float[] mean(double[] sums) {
        float[] mean = new float[outputs];
        for (int j = 0; j < outputs; j++) {
            mean[j] = members.count() == 1 ? (float) sums[j] : link.output(sums[j] / sums[outputs]);
        }
        return mean;
    }

    /**
     * Returns the names of the columns that get contributions.
     *
     * @throws InvalidInputException if the model has no background
     */
    public List<String> explainedColumns() {
        return new SourceColumns(preprocessing, background().elementNames()).names();
    }

    /** Returns the contributions to each of the task's {@link org.quorumsgd.model.task.Task#explainedNames explained values}. */
    public List<Contributions> explain(float[] record) {
        Explainer known = explainer;
        if (known == null) {
            known = new Explainer(this, background());
            explainer = known;
        }
        return known.explain(record);
    }

    private Background background() {
        if (background == null) {
            throw InvalidInputException.of("Invalid model for contributions: it has no " + Background.FILE
                    + " (expected a new run with data.background-rows above 0)");
        }
        return background;
    }
}
