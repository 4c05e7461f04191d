package org.quorumsgd.features;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.quorumsgd.config.TrainingLoss;

/**
 * How the rows of a table become a network's inputs, and how its output becomes a label. It is fitted on the training rows alone and saved
 * with the run. {@link FeatureWriter} runs it in the JVM.
 *
 * @param loss the value of {@code model.loss}
 * @param label the name of the label column
 * @param classes the label's values in the order of the network's outputs; none for regression
 * @param targetMean for regression, the network learns (label - mean) / deviation
 * @param targetDeviation for a count, its mean, so that a network begins near it
 */
public record Preprocessing(
        TrainingLoss loss,
        String label,
        List<String> classes,
        float targetMean,
        float targetDeviation,
        List<Column> columns)
        implements Serializable {

    /** The name of its file in a run's directory. */
    public static final String FILE = "preparation.json";

    /** The name of the sparse input that holds the bins and the categories of all columns. */
    public static final String LOOKUPS = "lookups";

    public Preprocessing {
        classes = List.copyOf(classes);
        columns = List.copyOf(columns);
    }

    /** Returns the name of the input that the column of this index has to itself, if it has one. */
    public static String ownInput(int column) {
        return "column_" + column;
    }

    /** Returns the network's inputs: the dense one, then the shared sparse one if any column uses it, then those of single columns. */
    public List<Input> inputs() {
        List<Input> inputs = new ArrayList<>();
        // Without any number, one feature that is always 0 keeps the dense input from being empty.
        inputs.add(new Input.Floats(Input.DENSE, List.of(Math.max(1, sum(Transform::denseFeatures)))));
        if (sum(Transform::lookups) > 0) {
            List<Integer> groups = columns.stream()
                    .flatMap(column -> column.transform().lookupGroups().stream())
                    .toList();
            inputs.add(new Input.Sparse(LOOKUPS, sum(Transform::lookups), groups));
        }
        for (int i = 0; i < columns.size(); i++) {
            columns.get(i).transform().ownInput(ownInput(i)).ifPresent(inputs::add);
        }
        return inputs;
    }

    /** Returns the number of features in all inputs together. */
    public int features() {
        return inputs().stream().mapToInt(Input::size).sum();
    }

    private int sum(ToIntFunction<Transform> count) {
        return columns.stream().map(Column::transform).mapToInt(count).sum();
    }

    /** Returns the length of a record's first part, which is the whole record unless {@link #hasEntries}. */
    public int numbers() {
        return columns.stream().mapToInt(Column::numbers).sum();
    }

    /** Returns whether records have a second part, whose length varies. */
    public boolean hasEntries() {
        return columns.stream().anyMatch(column -> column.kind().hasEntries());
    }

    /** Works out the layout of records; keep it for many rows. */
    public RecordLayout layout() {
        return new RecordLayout(columns);
    }

    /** Returns what the network should give for a label, which is a number or the index of a class. */
    public float target(float label) {
        return (label - targetMean) / targetDeviation;
    }

    /** Returns whether a network for the other preprocessing gives the same kind of output: logits, a number, or the logarithm of a count. */
    public boolean sharesTargetUnitWith(Preprocessing other) {
        return loss.isOfClasses() == other.loss.isOfClasses()
                && (loss == TrainingLoss.POISSON) == (other.loss == TrainingLoss.POISSON);
    }

    /** Returns the label that a regression network's output stands for. */
    public double prediction(float output) {
        return targetMean + targetDeviation * (loss == TrainingLoss.POISSON ? StrictMath.exp(output) : (double) output);
    }

    public String toJson() {
        return PreprocessingJson.write(this);
    }

    /**
     * Reads any version of the file.
     *
     * @param source where the text comes from, for messages
     * @throws org.quorumsgd.config.InvalidInputException if it is not what a run writes
     */
    public static Preprocessing fromJson(String json, String source) {
        return PreprocessingJson.read(json, source);
    }
}
