package org.quorumsgd.score;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.util.CollectionAccumulator;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.arrow.ArrowTable;
import org.quorumsgd.arrow.ConvertedRows;
import org.quorumsgd.compat.SparkLine;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.python.Layout;
import org.quorumsgd.python.TrainedModule;
import org.quorumsgd.reading.OpenedTable;
import org.quorumsgd.reading.TableOpener;
import org.quorumsgd.values.ColumnType;

/** Applies the model of a run with {@code model.python} to a table, and counts the rows and a classifier's errors. */
public final class PythonScoring {
    private static final String LABEL = "_quorum_label";
    private static final String INPUT = "_quorum_values";

    private final SavedRun run;
    private final TrainedModule trained;
    private final @Nullable String device;

    /**
     * @param overrides the keys that the user has set for scoring, each {@code KEY=VALUE}
     * @throws InvalidInputException if the run's files are damaged
     */
    public PythonScoring(SavedRun run, List<String> overrides) throws IOException {
        this.run = run;
        this.trained = TrainedModule.read(run);
        this.device = overrides.stream().anyMatch(each -> each.strip().startsWith(Keys.PYTHON_DEVICE.name()))
                ? run.configuration().value(Keys.PYTHON_DEVICE)
                : null;
    }

    /**
     * Appends what a model's {@code predict} returns to the rows, as {@link RowScoring} does for other models.
     *
     * @param input see {@link TrainedModule#input}
     * @param predictionName replaces {@link TrainedModule#PREDICTION}
     */
    public static Dataset<Row> append(
            Dataset<Row> rows,
            TrainedModule trained,
            Column input,
            String predictionName,
            @Nullable String device,
            @Nullable Integer threads) {
        List<StructField> fields = new ArrayList<>();
        List<String> taken = new ArrayList<>(List.of(rows.columns()));
        for (StructField prediction : trained.model().predictions().fields()) {
            String name = trained.columnName(prediction.name(), predictionName);
            if (taken.stream().anyMatch(name::equalsIgnoreCase)) {
                throw InvalidInputException.of(
                        "Invalid column: " + name + " (expected another name, because the model writes this one)");
            }
            taken.add(name);
            fields.add(DataTypes.createStructField(name, prediction.dataType(), true));
        }
        StructType values = (StructType) rows.select(input).schema().fields()[0].dataType();
        JavaSparkContext context =
                JavaSparkContext.fromSparkContext(rows.sparkSession().sparkContext());
        return RowScoring.append(
                rows, List.of(input), fields, new PythonPass(trained.predictions(context, values, device, threads)));
    }

    /** Returns the run's own test rows. */
    public ConvertedRows testRows(SparkSession session) {
        return ConvertedRows.of(
                new ArrowTable(session, run.configuration(), run.reading(), run.split()).test(), typed -> typed);
    }

    /**
     * Reads new rows as training read its own.
     *
     * @param asText whether kept columns will be written as text; if not, a CSV file's numbers, booleans and dates get their training types
     */
    public ConvertedRows read(
            SparkSession session, Table table, String format, boolean asText, Consumer<String> notes) {
        OpenedTable opened =
                table.read(session, format, TableOpener.options(run.configuration(), format), run.reading());
        opened.notes().forEach(notes);
        ConvertedRows rows =
                ConvertedRows.of(opened.raw(), raw -> new OpenedTable(raw, opened.reading(), List.of()).typed());
        Map<String, Column> kept = new LinkedHashMap<>(rows.asWritten());
        if (!asText && format.equals(Formats.CSV) && table.isPath(session)) {
            opened.reading().columns().stream()
                    .filter(column -> column.type() != ColumnType.TEXT)
                    .forEach(column -> kept.replace(column.name(), Names.column(column.name())));
        }
        return new ConvertedRows(rows.table(), kept);
    }

    /**
     * Computes the predictions, writes them if there is a destination, and returns the report's lines.
     *
     * @param keep the columns to write beside them; null keeps all but the binary ones
     */
    public List<String> score(ConvertedRows given, @Nullable List<String> keep, Optional<ScoreDestination> destination)
            throws IOException {
        Dataset<Row> rows = given.table();
        Map<String, Column> asWritten = given.asWritten();
        List<String> present = List.copyOf(asWritten.keySet());
        List<String> binary = Stream.of(rows.schema().fields())
                .filter(field -> field.dataType().equals(DataTypes.BinaryType))
                .map(StructField::name)
                .toList();
        List<String> names = keep != null
                ? keep
                : present.stream().filter(name -> !binary.contains(name)).toList();
        Problems problems = new Problems();
        names.stream()
                .filter(name -> !present.contains(name))
                .forEach(name -> problems.invalid("column", name, "one of " + String.join(", ", present)));
        problems.throwIfAny();
        Column label = Optional.ofNullable(trained.model().layout().label())
                .filter(name -> List.of(rows.columns()).contains(name)
                        && rows.schema().apply(name).dataType() instanceof NumericType)
                .map(name -> Names.column(name).cast("double"))
                .map(number -> functions.when(number.mod(1).equalTo(0), number))
                .orElse(functions.lit(null));
        List<Column> kept = new ArrayList<>(List.of(label.cast("long").as(LABEL)));
        names.stream().distinct().map(asWritten::get).forEach(kept::add);
        kept.add(trained.input(rows, Optional.empty()).as(INPUT));
        Dataset<Row> scored = append(
                        rows.select(kept.toArray(Column[]::new)),
                        trained,
                        functions.col(INPUT),
                        TrainedModule.PREDICTION,
                        device,
                        null)
                .drop(INPUT);
        Layout layout = trained.model().layout();

        CollectionAccumulator<Counts> counts =
                rows.sparkSession().sparkContext().collectionAccumulator();
        StructType schema = scored.schema();
        Dataset<Row> counted = SparkLine.table(
                        rows.sparkSession(),
                        scored.queryExecution()
                                .toRdd()
                                .toJavaRDD()
                                .mapPartitions(own -> counting(own, schema, layout, counts))
                                .rdd(),
                        schema)
                .drop(LABEL);
        if (destination.isPresent()) {
            destination.get().write(counted, Review.NONE);
        } else {
            counted.write().format("noop").mode(SaveMode.Append).save();
        }
        return report(counts.value());
    }

    /** The counts of one partition. */
    private static final class Counts implements Serializable {
        private static final long serialVersionUID = 1L;

        final int partition = TaskContext.getPartitionId();
        long rows;
        long labelled;
        long errors;
    }

    /** The label is the first column, and a classifier's scores are the last. */
    private static Iterator<InternalRow> counting(
            Iterator<InternalRow> rows, StructType schema, Layout layout, CollectionAccumulator<Counts> all) {
        Counts counts = new Counts();
        all.add(counts);
        int last = schema.size() - 1;
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rows.hasNext();
            }

            @Override
            public InternalRow next() {
                InternalRow row = rows.next();
                counts.rows++;
                if (!row.isNullAt(0)
                        && layout.isClass(row.getLong(0), row.getArray(last).numElements())) {
                    counts.labelled++;
                    counts.errors +=
                            EvaluationSums.mostProbable(row.getArray(last).toFloatArray()) == row.getLong(0) ? 0 : 1;
                }
                return row;
            }
        };
    }

    /** A partition that Spark has computed twice counts once. */
    private static List<String> report(List<Counts> all) {
        Collection<Counts> distinct = all.stream()
                .collect(Collectors.toMap(counts -> counts.partition, counts -> counts, (first, again) -> again))
                .values();
        long labelled = distinct.stream().mapToLong(counts -> counts.labelled).sum();
        List<String> lines = new ArrayList<>();
        if (labelled > 0) {
            double error =
                    distinct.stream().mapToDouble(counts -> counts.errors).sum() / labelled;
            lines.add(String.format(Locale.ROOT, "%,d rows with a label", labelled));
            lines.add(String.format(Locale.ROOT, "  %-18s %.4f", "error", error));
        }
        lines.add(String.format(
                Locale.ROOT,
                "%,d rows scored",
                distinct.stream().mapToLong(counts -> counts.rows).sum()));
        return lines;
    }
}
