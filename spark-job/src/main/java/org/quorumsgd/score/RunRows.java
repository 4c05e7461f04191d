package org.quorumsgd.score;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.not;
import static org.apache.spark.sql.functions.when;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.backend.python.TrainedModule;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.arrow.ArrowTable;
import org.quorumsgd.data.image.FoundImages;
import org.quorumsgd.data.reading.OpenedTable;
import org.quorumsgd.data.reading.StructFields;
import org.quorumsgd.data.reading.TableOpener;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.data.table.TableData;
import org.quorumsgd.data.table.partition.TablePartitioner;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.io.HadoopFiles;

/** Finds the rows that a finished run's model is applied to. */
public record RunRows(SavedRun run) {
    private static final String COPY = "_quorum_kept_";
    private static final String UNREADABLE = "_quorum_unreadable_";

    /**
     * The run's own test data, as its agents hold them, so that judging the model gives the run's own test error: number, label and pixels
     * of images, or label and numbers of rows.
     */
    public Rows testRows(SparkSession session) {
        Configuration configuration = run.configuration();
        if (run.preparation() != null) {
            Task task = run.preparation().task();
            Dataset<Row> rows = TableData.open(
                            session, configuration, run.table().own(), Optional.of(run.preparation()))
                    .test(session);
            List<String> names = TablePartitioner.testLabels(task);
            Label label = new Label(
                    String.join(", ", names),
                    names.stream()
                            .flatMap(name -> Labels.columns(rows.schema().apply(name), lit(null)).stream())
                            .toList(),
                    task.weightColumn().isEmpty()
                            ? Optional.empty()
                            : Optional.of(Names.column(TablePartitioner.WEIGHT)));
            return new Rows(
                    rows,
                    Optional.of(ModelColumns.ofRecords(rows.schema(), TablePartitioner.NUMBERS)),
                    Optional.of(label),
                    Rows.byName(rows.drop(TablePartitioner.WEIGHT)),
                    names);
        }
        if (hasImages()) {
            return new ImageRows(run, session).test();
        }
        Dataset<Row> rows = new ArrowTable(session, configuration, run.table().own()).test();
        return Rows.of(rows, Optional.empty(), binary(rows), label(rows, TrainedModule.labelOf(run)));
    }

    private boolean hasImages() {
        return run.preparation() == null && !TrainedModule.isIn(run);
    }

    private static Set<String> binary(Dataset<Row> rows) {
        return Stream.of(rows.schema().fields())
                .filter(field -> field.dataType() instanceof BinaryType)
                .map(StructField::name)
                .collect(Collectors.toSet());
    }

    /** Returns the data that a user names. For a model of images, cat.png is a file if it exists, and not the table png of a database. */
    public Table located(String data) {
        Table table = new Table(data);
        HadoopFiles files = HadoopFiles.of(run.hadoop());
        boolean isFile = run.preparation() == null
                && !table.isPath()
                && FoundImages.isFileName(data)
                && files.isFile(new Path(data));
        return isFile ? new Table("./" + data) : table;
    }

    /** Returns what the rows are read from, without reading them: the given table, or else the run's own data. */
    public Footprint footprint(SparkSession session, Optional<Table> data) {
        Configuration configuration = run.configuration();
        boolean inCatalog = data.map(table -> !table.isPath(session))
                .orElse(configuration.value(Keys.DATA_TABLE).isPresent());
        List<String> sources = data.map(table -> List.of(table.name()))
                .orElseGet(() -> Stream.of(Keys.DATA_TABLE, Keys.DATA_PATH, Keys.DATA_TEST_PATH)
                        .flatMap(key -> configuration.value(key).stream())
                        .toList());
        Footprint footprint = new Footprint(session.sparkContext().hadoopConfiguration());
        for (String source : sources) {
            try {
                if (inCatalog) {
                    footprint.addInput(source.strip().contains(" ") ? session.sql(source) : session.table(source));
                } else {
                    footprint.addInput(source);
                }
            } catch (Exception e) { // Spark throws checked exceptions that it does not declare
                throw TaskErrors.unreadable(
                        data.isPresent() ? "--data" : "data of the run",
                        source,
                        inCatalog ? "a table of Spark's catalog" : "a path that can be listed",
                        e);
            }
        }
        return footprint;
    }

    /**
     * Reads new rows as training read its own; they need not have the label.
     *
     * @param format the format of the table if it is a path
     * @param asText whether kept columns will be written as text
     * @param notes receives what the user should know about the reading
     */
    public Rows read(SparkSession session, Table table, String format, boolean asText, Consumer<String> notes)
            throws IOException {
        Optional<Rows> images = hasImages() ? new ImageRows(run, session).at(table, format, notes) : Optional.empty();
        if (images.isPresent()) {
            return images.get();
        }
        OpenedTable opened = table.read(
                session, format, TableOpener.options(run.configuration(), format), run.reading(), run.quirks());
        OpenedTable complete = run.preparation() == null ? opened : opened.withOmitted(features(opened));
        complete.notes().forEach(notes);
        return rows(
                complete,
                Stream.of(opened.raw().schema().fields())
                        .filter(field -> !StructFields.wasAppended(field))
                        .map(StructField::name)
                        .toList(),
                !asText && format.equals(Formats.CSV) && table.isPath(session));
    }

    /**
     * Kept columns stay as they came.
     *
     * @param given the columns that the source has
     * @param typesKept whether those that training read as numbers, booleans or dates are converted to these types all the same
     */
    private Rows rows(OpenedTable opened, List<String> given, boolean typesKept) {
        Preprocessing preprocessing = run.preparation();
        Dataset<Row> raw = opened.raw();
        if (hasImages()) {
            return new ImageRows(run, raw.sparkSession()).of(raw);
        }
        // The labels and the weight as training named them, by their names in these rows.
        List<String> labels = preprocessing == null ? List.of(TrainedModule.labelOf(run)) : preprocessing.labelNames();
        String weight = preprocessing == null ? "" : preprocessing.task().weightColumn();
        List<String> features = features(opened);
        Map<String, String> roles = new LinkedHashMap<>();
        if (!weight.isEmpty() && !features.contains(weight)) {
            label(raw, weight).ifPresent(name -> roles.put(name, weight));
        }
        labels.forEach(trained -> label(raw, trained).ifPresent(name -> roles.put(name, trained)));
        List<Column> columns = new ArrayList<>();
        Map<String, Column> asWritten = new LinkedHashMap<>();
        for (String name : raw.columns()) {
            Column column = Names.column(name);
            String copy = COPY + asWritten.size();
            asWritten.put(name, Names.column(copy));
            columns.add(column.as(copy));
            String trained = roles.get(name);
            if (trained != null) { // a value that cannot be read is reported and stops nothing
                Column unreadable = opened.isUnreadable(trained);
                columns.add(when(unreadable, column.cast("string")).as(UNREADABLE + trained));
                columns.add(when(not(unreadable), column).as(trained));
            } else {
                columns.add(column);
            }
        }
        asWritten
                .keySet()
                .removeIf(name -> !given.contains(name)
                        && !StructFields.wasAppended(raw.schema().apply(name)));
        OpenedTable copied = new OpenedTable(raw.select(columns.toArray(Column[]::new)), opened.reading(), List.of());
        Dataset<Row> typed = preprocessing == null ? copied.typed() : withCategories(copied, preprocessing);
        Set<String> used = new HashSet<>(labels);
        used.addAll(features);
        for (StructField field : typed.schema().fields()) {
            if (typesKept && used.contains(field.name()) && !(field.dataType() instanceof StringType)) {
                asWritten.replace(field.name(), Names.column(field.name()));
            }
        }
        Optional<Label> read = !roles.values().containsAll(labels)
                ? Optional.empty()
                : Optional.of(new Label(
                        labels.stream()
                                .flatMap(name -> label(raw, name).stream())
                                .collect(Collectors.joining(", ")),
                        labels.stream()
                                .flatMap(name ->
                                        Labels.columns(typed.schema().apply(name), Names.column(UNREADABLE + name))
                                                .stream())
                                .toList(),
                        label(typed, weight).filter(name -> !weight.isEmpty()).map(Names::column)));
        if (preprocessing == null) {
            List<String> kept = new ArrayList<>(asWritten.keySet());
            kept.removeAll(binary(raw));
            return new Rows(typed, Optional.empty(), read, asWritten, kept);
        }
        return new Rows(
                typed, Optional.of(ModelColumns.ofTable(typed.schema(), preprocessing)), read, asWritten, given);
    }

    /** A PyTorch model gets all columns that training has read. */
    private List<String> features(OpenedTable opened) {
        Preprocessing preprocessing = run.preparation();
        return preprocessing == null
                ? opened.reading().columns().stream()
                        .map(column -> column.name())
                        .toList()
                : preprocessing.columns().stream()
                        .map(column -> column.name())
                        .distinct()
                        .toList();
    }

    private static Dataset<Row> withCategories(OpenedTable table, Preprocessing preprocessing) {
        Map<String, Column> restored = new HashMap<>();
        for (StructField field : table.raw().schema().fields()) {
            Column values = Names.column(field.name());
            Column spelt = NumericCategories.restored(values, field.dataType(), preprocessing, field.name());
            if (!spelt.equals(values)) {
                restored.put(field.name(), spelt);
            }
        }
        return restored.isEmpty() ? table.typed() : table.typed().withColumns(restored);
    }

    /** Finds the label column, whatever the case of its letters. */
    static Optional<String> label(Dataset<Row> table, String trained) {
        return Stream.of(table.columns())
                .filter(name -> ComposedText.of(name).equalsIgnoreCase(ComposedText.of(trained)))
                .max(Comparator.comparing(trained::equals));
    }

    /** The label columns, the expressions by which {@link Labels} reads each of them, and the weight of the rows if they have one. */
    public record Label(String name, List<Column> columns, Optional<Column> weight) {
        List<Column> withWeight() {
            return Stream.concat(columns.stream(), weight.map(column -> column.cast("double")).stream())
                    .toList();
        }
    }

    /**
     * Rows that a model can be applied to.
     *
     * @param features empty for a PyTorch model, which selects its columns itself
     * @param asWritten the columns that can be written beside the predictions, by their names
     * @param keptByDefault the names of those that are written unless the user chooses
     */
    public record Rows(
            Dataset<Row> table,
            Optional<ModelColumns> features,
            Optional<Label> label,
            Map<String, Column> asWritten,
            List<String> keptByDefault) {
        /** Rows that have the model's whole input, such as an image, in one column. */
        static Rows ofRecords(Dataset<Row> table, String features, Optional<String> label) {
            return of(table, ModelColumns.ofRecords(table.schema(), features), Set.of(features), label);
        }

        /** @param input the columns that hold the model's input, which are not written by default */
        static Rows of(Dataset<Row> table, ModelColumns features, Set<String> input, Optional<String> label) {
            return of(table, Optional.of(features), input, label);
        }

        private static Rows of(
                Dataset<Row> table, Optional<ModelColumns> features, Set<String> input, Optional<String> label) {
            List<String> others = Stream.of(table.columns())
                    .filter(name -> !input.contains(name))
                    .toList();
            Optional<Label> read = label.map(
                    name -> new Label(name, Labels.columns(table.schema().apply(name), lit(null)), Optional.empty()));
            return new Rows(table, features, read, byName(table), others);
        }

        private static Map<String, Column> byName(Dataset<Row> table) {
            Map<String, Column> columns = new LinkedHashMap<>();
            Stream.of(table.columns()).forEach(name -> columns.put(name, Names.column(name)));
            return columns;
        }
    }
}
