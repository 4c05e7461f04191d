package org.quorumsgd.model.features;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.Task;

/**
 * How the rows of a table become a network's inputs, and how its output becomes a label. It is fitted on the training rows alone and saved
 * with the run. {@link FeatureWriter} runs it in the JVM.
 *
 * @param loss the value of {@code model.loss}
 * @param task what is predicted
 * @param columns those of the table
 */
public record Preprocessing(TrainingLoss loss, Task task, List<Column> columns, List<Derived> derived)
        implements Serializable {

    /** The name of its file in a run's directory. */
    public static final String FILE = "preparation.json";

    /** The name of the sparse input that holds the bins and the categories of all columns. */
    public static final String LOOKUPS = "lookups";

    public Preprocessing {

        columns = List.copyOf(columns);
        derived = List.copyOf(derived);
    }

    public Preprocessing(TrainingLoss loss, Task task, List<Column> columns) {
        this(loss, task, columns, List.of());
    }

    /** Returns the columns of the table, followed by the derived ones. */
    public List<Column> allColumns() {
        return derived.isEmpty()
                ? columns
                : Stream.concat(columns.stream(), derived.stream().map(Derived::column))
                        .toList();
    }

    public Preprocessing withDerived(List<Derived> others) {
        return new Preprocessing(loss, task, columns, others);
    }

    /** Returns what is needed once rows are records: no vocabularies, and only the statistics of pairs, for {@link RecordLayout#mixed}. */
    public Preprocessing withoutVocabularies() {
        return with(columns.stream().map(Column::withoutCategories).toList())
                .withDerived(
                        derived.stream().map(Preprocessing::withoutVocabulary).toList());
    }

    private static Derived withoutVocabulary(Derived column) {
        if (column instanceof Code code) {
            return Code.of(code.column().withoutCategories(), code.source(), code.element());
        }
        return column instanceof LabelStatistics statistics
                        && statistics.sources().size() == 1
                ? statistics.with(new long[0], new float[0])
                : column;
    }

    /** Returns whether a column has codes that must not pass through a double. */
    public boolean hasLongCodes(String name) {
        return derived.stream()
                .anyMatch(each -> each instanceof Code code
                        && columns.get(code.source()).name().equals(name)
                        && columns.get(code.source()).kind() == Column.Kind.NUMBER
                        && code.exceedsDoubles());
    }

    /** Returns the cells that a column is derived from, if any. */
    public List<Cell> cellsOf(Derived statistics) {
        return statistics.sources().stream()
                .filter(source -> source >= columns.size())
                .map(source -> derived.get(source - columns.size()))
                .filter(Cell.class::isInstance)
                .map(Cell.class::cast)
                .toList();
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
        return new Preprocessing(loss, other, columns, derived);
    }

    public Preprocessing with(List<Column> others) {
        return new Preprocessing(loss, task, others, derived);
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
        List<Column> all = allColumns();
        List<Input> inputs = new ArrayList<>();
        // Without any number, one feature that is always 0 keeps the dense input from being empty.
        inputs.add(new Input.Floats(Input.DENSE, List.of(Math.max(1, sum(Transform::denseFeatures)))));
        if (sum(Transform::lookups) > 0) {
            List<Integer> groups = all.stream()
                    .flatMap(column -> column.transform().lookupGroups().stream())
                    .toList();
            inputs.add(new Input.Sparse(LOOKUPS, sum(Transform::lookups), groups));
        }
        for (int i = 0; i < all.size(); i++) {
            all.get(i).transform().ownInput(ownInput(i)).ifPresent(inputs::add);
        }
        return inputs;
    }

    /** Returns the number of features in all inputs together. */
    public int features() {
        return inputs().stream().mapToInt(Input::size).sum();
    }

    private int sum(ToIntFunction<Transform> count) {
        return allColumns().stream().map(Column::transform).mapToInt(count).sum();
    }

    /** Returns the length of a record's first part, which is the whole record unless {@link #hasEntries}. */
    public int recordNumbers() {
        return allColumns().stream().mapToInt(Column::numbers).sum();
    }

    /** Returns how many of those numbers come from the table's own columns. */
    public int numbers() {
        return columns.stream().mapToInt(Column::numbers).sum();
    }

    /** Returns whether records have a second part, whose length varies. */
    public boolean hasEntries() {
        return columns.stream().anyMatch(column -> column.kind().hasEntries());
    }

    public boolean hasKeys() {
        return columns.stream().anyMatch(column -> column.kind().hasKeys());
    }

    /** Works out the layout of records; keep it for many rows. */
    public RecordLayout layout() {
        return new RecordLayout(this);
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
