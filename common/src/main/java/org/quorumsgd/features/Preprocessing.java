package org.quorumsgd.features;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.task.Label;
import org.quorumsgd.task.Task;

/**
 * How the rows of a table become a network's inputs, and how its output becomes a label. It is fitted on the training rows alone and saved
 * with the run. {@link FeatureWriter} runs it in the JVM.
 *
 * @param loss the value of {@code model.loss}
 * @param task what is predicted
 */
public record Preprocessing(TrainingLoss loss, Task task, List<Column> columns) implements Serializable {

    /** The name of its file in a run's directory. */
    public static final String FILE = "preparation.json";

    /** The name of the sparse input that holds the bins and the categories of all columns. */
    public static final String LOOKUPS = "lookups";

    public Preprocessing {

        columns = List.copyOf(columns);
    }

    /** Returns the name of the first label column. */
    public String label() {
        return task.labels().get(0).name();
    }

    /** Returns the names of the label columns. */
    public List<String> labelNames() {
        return task.labels().stream().map(Label::name).toList();
    }

    /** Returns the label's values in the order of the network's outputs, or none for regression. */
    public List<String> classes() {
        return task.classes();
    }

    public Preprocessing with(Task other) {
        return new Preprocessing(loss, other, columns);
    }

    public Preprocessing with(List<Column> others) {
        return new Preprocessing(loss, task, others);
    }

    /** Returns the transform of the offset or exposure column, if there is one. */
    public Optional<Transform.Offset> offset() {
        return !columns.isEmpty() && columns.get(columns.size() - 1).transform() instanceof Transform.Offset offset
                ? Optional.of(offset)
                : Optional.empty();
    }

    /** Returns the same with another transform of the offset, if there is one. */
    public Preprocessing withOffset(Transform.Offset other) {
        return with(columns.stream()
                .map(column -> column.transform() instanceof Transform.Offset ? column.with(other) : column)
                .toList());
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
