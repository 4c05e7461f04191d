package org.quorumsgd.training.gate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.data.table.scan.LabelName;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.TimeColumn;
import org.quorumsgd.score.Labels;
import org.quorumsgd.training.delivery.ModelPredictions;
import org.quorumsgd.training.delivery.SampledRows;
import org.quorumsgd.training.gate.Sample.Example;
import org.quorumsgd.training.workload.AssignedRows;
import org.quorumsgd.values.ColumnType;

/** Reads tonight's table twice: to count its rows, and to draw a sample that depends only on their values. */
final class SamplePass {
    private static final int MOST_ROWS = 100_000;
    private static final int MOST_CELLS = 2_000_000;

    private static final String VALUE = "_quorum_value_";
    private static final String TONIGHT = "_quorum_tonight";
    private static final String LAST = "_quorum_last";
    private static final String COPY = "_quorum_copy";
    private static final String DRAW = "_quorum_draw";
    private static final String IDENTITY = "_quorum_identity";
    private static final String WHOLE = "_quorum_whole";
    /** The position of the first value in a collected row. */
    private static final int FIRST_VALUE = 8;

    private final AssignedRows table;
    private final SavedRun tonight;
    private final Optional<Task> task;
    private final Profile earlier;
    /** The columns of both nights. */
    private final Map<String, ColumnType> types = new LinkedHashMap<>();

    private final List<String> own;
    /** The time from which rows are new, or NaN. */
    private final double newFrom;

    SamplePass(AssignedRows table, SavedRun tonight, Optional<LastGood> last) {
        this.table = table;
        this.tonight = tonight;
        this.task = Optional.ofNullable(tonight.preparation()).map(Preprocessing::task);
        this.earlier = last.map(night -> night.record().table()).orElse(Profile.EMPTY);
        this.newFrom = last.filter(night -> night.isTimedBy(table.time()))
                .map(night -> night.record().end())
                .orElse(Double.NaN);
        this.own = Stream.of(
                        table.labels().stream(),
                        table.features().stream(),
                        table.time().map(TimeColumn::name).stream(),
                        named(Keys.DATA_ENTITY_COLUMN).map(StructField::name).stream())
                .flatMap(names -> names)
                .distinct()
                .toList();
        own.forEach(name ->
                types.put(name, SparkColumn.typeOf(field(name).orElseThrow().dataType())));
        earlier.columns()
                .forEach((name, column) -> types.putIfAbsent(
                        name,
                        field(name)
                                .map(found -> SparkColumn.typeOf(found.dataType()))
                                .orElse(column.type())));
    }

    private Optional<StructField> field(String name) {
        return TableReading.find(table.rows().schema(), name);
    }

    private Optional<StructField> named(Key<Optional<String>> key) {
        return tonight.configuration().value(key).map(ComposedText::of).flatMap(this::field);
    }

    /** @param last the first model of the last good run */
    Night night(Optional<SavedRun> last, boolean hasClasses) throws IOException {
        Column weight = SampledRows.weight(task);
        // A PyTorch model also gets the rows without a label.
        Dataset<Row> rows = table.rows()
                .filter(table.labels().stream()
                        .filter(label -> task.isPresent())
                        .map(label ->
                                SampleValues.of(field(label).orElseThrow()).isNotNull())
                        .reduce(weight.gt(0), Column::and));
        Column time = functions.nanvl(TableSplit.time(rows), functions.lit(null).cast("double"));
        Column isNew = Double.isNaN(newFrom) ? functions.lit(false) : time.geq(newFrom);
        Column classes = hasClasses && !table.labels().isEmpty()
                ? SampleValues.of(field(table.labels().get(0)).orElseThrow())
                : functions.lit(null).cast("string");
        Row counts = rows.agg(functions.count("*"), functions.count_if(isNew), functions.collect_set(classes))
                .head();

        double most = Math.min(
                MOST_ROWS,
                MOST_CELLS
                        / (types.size()
                                + 2 * task.map(known -> known.loss().outputs()).orElse(0)));
        Column isSampled = functions.col(DRAW).lt(most / Math.max(1, counts.getLong(0)));
        Dataset<Row> drawn = drawn(rows)
                .filter(isSampled.or(isNew.and(functions.col(DRAW).lt(most / 4 / Math.max(1, counts.getLong(1))))));
        List<Column> columns = new ArrayList<>(List.of(
                functions.col(DRAW),
                time,
                SampledRows.isHeldOut(rows),
                functions.col(COPY).gt(1),
                weight,
                functions.col(TONIGHT),
                functions.col(LAST),
                named(Keys.DATA_ID_COLUMN).isPresent() ? functions.col(IDENTITY) : functions.lit(0L)));
        IntStream.range(0, types.size()).forEach(index -> columns.add(functions.col(VALUE + index)));
        table.labels().stream()
                .filter(label -> task.isPresent())
                .forEach(label -> columns.addAll(Labels.columns(field(label).orElseThrow(), functions.lit(null))));
        Dataset<Row> scored = ModelPredictions.appended(drawn, Optional.of(tonight), tonight.preparation(), TONIGHT);
        InternalRow[] found = ModelPredictions.appended(scored, last, tonight.preparation(), LAST)
                .select(columns.toArray(Column[]::new))
                .queryExecution()
                .executedPlan()
                .executeCollect();
        Arrays.sort(found, Comparator.comparingDouble(row -> row.getDouble(0)));
        int sampled = (int) Stream.of(found)
                .filter(row -> row.getDouble(0) < most / counts.getLong(0))
                .count();

        List<Example> examples = read(found, sampled);
        Sample all = new Sample(Sample.Layout.of(types, examples, earlier), examples);
        return new Night(
                table.labels(),
                task,
                hasClasses,
                own,
                table.time(),
                tonight.split().orElseThrow(),
                counts.getLong(0),
                counts.getList(2).stream().map(LabelName::of).collect(Collectors.toCollection(TreeSet::new)),
                new Sample(all.layout(), examples.subList(0, sampled)),
                all.where(row -> row.time() >= newFrom));
    }

    /**
     * Adds each row's values, and a uniform number. Copies of a row are numbered, so that they are drawn independently. A column that is new
     * tonight does not make rows distinct, because the join that brought it may have repeated them.
     */
    private Dataset<Row> drawn(Dataset<Row> rows) {
        Map<String, Column> added = new LinkedHashMap<>();
        types.keySet()
                .forEach(name -> added.put(
                        VALUE + added.size(), field(name).map(SampleValues::of).orElse(functions.lit(null))));
        Column values = SampledRows.hash(own.stream()
                .filter(name ->
                        earlier.columns().isEmpty() || earlier.column(name).isPresent())
                .sorted()
                .flatMap(name -> field(name).stream()));
        added.put(
                IDENTITY,
                named(Keys.DATA_ID_COLUMN)
                        .map(id -> functions
                                .when(SampleValues.of(id).isNull(), values)
                                .otherwise(SampledRows.hash(Stream.of(id))))
                        .orElse(values));
        added.put(WHOLE, SampledRows.hash(Stream.of(rows.schema().fields())));
        return rows.withColumns(added)
                .withColumn(
                        COPY,
                        functions.row_number().over(Window.partitionBy(IDENTITY).orderBy(WHOLE)))
                .withColumn(
                        DRAW,
                        functions
                                .shiftrightunsigned(
                                        functions.xxhash64(functions.col(IDENTITY), functions.col(COPY)), 11)
                                .cast("double")
                                .multiply(0x1p-53));
    }

    private List<Example> read(InternalRow[] rows, int sampled) {
        double[] times = Stream.of(rows)
                .limit(sampled)
                .filter(row -> !row.isNullAt(1))
                .mapToDouble(row -> row.getDouble(1))
                .toArray();
        TimeRange plausible = TimeRange.plausible(times);
        List<ColumnType> kinds = List.copyOf(types.values());
        List<Labels> labels = IntStream.range(
                        0, task.isPresent() ? table.labels().size() : 0)
                .mapToObj(label -> new Labels(task.orElseThrow().classes(), FIRST_VALUE + kinds.size() + 2 * label))
                .toList();
        List<Example> examples = new ArrayList<>();
        for (InternalRow row : rows) {
            List<@Nullable Object> values = new ArrayList<>(kinds.size());
            kinds.forEach(type -> values.add(SampleValues.read(row, FIRST_VALUE + values.size(), type)));
            double time = row.isNullAt(1) ? Double.NaN : row.getDouble(1);
            examples.add(new Example(
                    row.getLong(7),
                    plausible.has(time) ? time : Double.NaN,
                    row.getBoolean(2),
                    row.getBoolean(3),
                    row.getDouble(4),
                    values,
                    labels.stream()
                            .mapToDouble(label -> ModelPredictions.target(task.orElseThrow(), label, row))
                            .toArray(),
                    ModelPredictions.read(row, 5),
                    ModelPredictions.read(row, 6)));
        }
        return examples;
    }
}
