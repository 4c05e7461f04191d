package org.quorumsgd.data.reading;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/** A source whose columns of text have been surveyed, so that it can be read as a training table or as new data. */
public final class SurveyedTable {
    /** The first rows of a source with types show which columns of text cannot be dates, codes or booleans. */
    private static final int PEEKED_ROWS = 1000;

    private final RawTable table;

    /** Opening a source lists its files and may run a job, so the rows are kept for their session. */
    private final Dataset<Row> surveyed;

    private final StructType schema;
    private final ReaderOptions options;
    private final boolean basic;
    private final Predicate<String> fields;
    private final String zone;

    /**
     * Surveys a source with types; one without has been surveyed when it was opened.
     *
     * @param wanted the columns that will be used
     * @param fields the {@link StructFields} that become columns
     */
    SurveyedTable(RawTable source, ReadRequest request, Predicate<String> wanted, Predicate<String> fields) {
        this.fields = fields;
        Dataset<Row> rows = StructFields.appended(composed(source.rows().apply(request.session())), fields);
        surveyed = rows;
        schema = rows.schema();
        options = request.options();
        basic = request.basic();
        zone = ZoneId.of(request.session().conf().get("spark.sql.session.timeZone"), ZoneId.SHORT_IDS)
                .getId();
        table = source.typing() == RawTable.Typing.UNTYPED || (basic && source.typing() == RawTable.Typing.TYPED)
                ? source
                : source.withSurveys(survey(rows, source.typing(), request.trained(), wanted));
    }

    private SurveyedTable(SurveyedTable other, Map<String, String> names) {
        table = other.table.renamed(names);
        fields = other.fields;
        surveyed = StructFields.appended(composed(table.rows().apply(other.surveyed.sparkSession())), fields);
        schema = surveyed.schema();
        options = other.options;
        basic = other.basic;
        zone = other.zone;
    }

    /** Returns the table in which a column has the first of these names that can only mean it, although in another letter case. */
    SurveyedTable spelled(List<String> wanted) {
        Map<String, String> names = new LinkedHashMap<>();
        for (String name : wanted) {
            List<StructField> alike = Stream.of(schema.fields())
                    .filter(field -> field.name().equalsIgnoreCase(name))
                    .toList();
            if (alike.size() == 1
                    && !StructFields.wasAppended(alike.get(0))
                    && !StructFields.isExpanded(schema, alike.get(0))) {
                names.putIfAbsent(alike.get(0).name(), name);
            }
        }
        names.entrySet().removeIf(each -> each.getKey().equals(each.getValue()));
        return names.isEmpty() ? this : new SurveyedTable(this, names);
    }

    private Map<String, ColumnSurvey> survey(
            Dataset<Row> rows, RawTable.Typing typing, Optional<TableReading> trained, Predicate<String> wanted) {
        List<String> texts = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (StructField field : schema.fields()) {
            Optional<ColumnReading> known = trained.flatMap(reading -> reading.of(field.name()));
            boolean isText = SparkColumn.typeOf(field.dataType()) == ColumnType.TEXT;
            if (isText
                    && known.filter(column -> column.type() != ColumnType.TEXT).isPresent()) {
                texts.add(field.name());
            } else if (isText && known.isEmpty() && wanted.test(field.name())) {
                (typing == RawTable.Typing.TYPED ? unknown : texts).add(field.name());
            }
        }
        if (!unknown.isEmpty()) {
            // Spark takes a second to prepare its first conversion to external rows.
            InternalRow[] first = TaskErrors.unwrapped(() -> select(rows, unknown)
                    .limit(PEEKED_ROWS)
                    .queryExecution()
                    .executedPlan()
                    .executeCollect());
            IntStream.range(0, unknown.size())
                    .filter(i -> mayNeedSurvey(first, i))
                    .mapToObj(unknown::get)
                    .forEach(texts::add);
        }
        return texts.isEmpty() ? Map.of() : ColumnSurvey.of(select(rows, texts), options);
    }

    private boolean mayNeedSurvey(InternalRow[] rows, int column) {
        ColumnSurvey survey = new ColumnSurvey();
        Arrays.stream(rows)
                .filter(row -> !row.isNullAt(column))
                .forEach(row -> survey.add(row.getString(column), options));
        return survey.mayBeCodes()
                || survey.fits(WrittenForm.BOOLEAN)
                || Arrays.stream(WrittenForm.values())
                        .anyMatch(form -> form.isDate() && form != WrittenForm.YEAR_MONTH && survey.fits(form));
    }

    private static Dataset<Row> select(Dataset<Row> rows, List<String> names) {
        return rows.select(names.stream().map(TableReading::quoted).toArray(Column[]::new));
    }

    /** Gives the columns names whose accents are stored in the usual way. */
    private static Dataset<Row> composed(Dataset<Row> rows) {
        String[] composed = Arrays.stream(rows.columns()).map(ComposedText::of).toArray(String[]::new);
        return Arrays.equals(rows.columns(), composed) ? rows : rows.toDF(composed);
    }

    /** Returns the names of the columns, with the fields of a struct in its place. */
    public List<String> columns() {
        return Stream.of(schema.fields())
                .filter(field -> !StructFields.wasAppended(field))
                .flatMap(field -> StructFields.leaves(schema, field))
                .toList();
    }

    StructType schema() {
        return schema;
    }

    /** Reads the source as a training table with this label, detecting the type of each wanted column. */
    public OpenedTable detected(SparkSession session, String label, Predicate<String> wanted) {
        TableReading all = new TypeDetection(table, options, label, basic).reading(schema, zone);
        // The reading names the structs of its fields, so that a served model can ask for them.
        Set<String> used = columns().stream()
                .filter(wanted)
                .flatMap(name -> StructFields.withOuter(schema, name))
                .collect(Collectors.toSet());
        return opened(
                session,
                all.withColumns(all.columns().stream()
                        .filter(column -> used.contains(column.name()))
                        .toList()));
    }

    /**
     * Returns the reading for a Python model, which gets times without a zone as they are stored.
     *
     * @param keepsTexts whether texts that are all dates stay texts, as in a DataFrame; in files and catalog tables they are dates
     */
    OpenedTable asStored(OpenedTable detected, boolean keepsTexts) {
        if (table.typing() != RawTable.Typing.TYPED) {
            return detected;
        }
        List<ColumnReading> columns = detected.reading().columns().stream()
                .map(column -> {
                    DataType stored = schema.apply(column.name()).dataType();
                    return keepsTexts || stored instanceof TimestampNTZType
                            ? new SparkColumn(column).asStored(stored, options.missing())
                            : column;
                })
                .toList();
        return new OpenedTable(
                detected.raw(), detected.reading().withColumns(columns), detected.notes(), detected.omitsNulls());
    }

    /** Reads the source with the types that {@code data.detection = basic} gives. */
    OpenedTable detectedBasically(SparkSession session) {
        RawTable basis = table.typing() == RawTable.Typing.TYPED ? table.withSurveys(Map.of()) : table;
        return opened(session, new TypeDetection(basis, options, "", true).reading(schema, zone));
    }

    /** Returns the detected reading with the columns that an earlier run knows read as they were then, and in its time zone. */
    OpenedTable continuing(OpenedTable detected, TableReading earlier, String label) {
        List<ColumnReading> shared = new ArrayList<>();
        for (ColumnReading column : detected.reading().columns()) {
            earlier.of(column.name())
                    .filter(known -> !column.name().equals(label) || known.type() == column.type())
                    .filter(known -> known.name().equals(column.name()))
                    .ifPresent(known -> shared.add(known.withMissing(options.missing())));
        }
        TableReading known =
                earlier.withColumns(new NewDataForms(earlier.withColumns(shared), table, schema, options).columns());
        List<ColumnReading> columns = detected.reading().columns().stream()
                .map(column -> known.of(column.name()).orElse(column))
                .toList();
        return new OpenedTable(
                detected.raw(), detected.reading().withColumns(columns).inZone(earlier.zone()), detected.notes());
    }

    /** Reads the source as new data for a model. */
    OpenedTable like(SparkSession session, TableReading trained) {
        return opened(session, trained.withColumns(new NewDataForms(trained, table, schema, options).columns()));
    }

    private OpenedTable opened(SparkSession session, TableReading reading) {
        Dataset<Row> rows = session.equals(surveyed.sparkSession())
                ? surveyed
                : StructFields.appended(composed(table.rows().apply(session)), fields);
        return new OpenedTable(rows, reading, table.notes(), table.omitsNulls());
    }

    /** Returns the columns of a reading that stay text although they were probably meant as something else. */
    public Map<String, UnclearColumn> unclear(TableReading reading) {
        TypeDetection detection = new TypeDetection(table, options, "", basic);
        Map<String, UnclearColumn> unclear = new LinkedHashMap<>();
        reading.columns()
                .forEach(column -> detection.doubt(column).ifPresent(doubt -> unclear.put(column.name(), doubt)));
        return unclear;
    }

    /** Whether the column is the index that pandas or R saves with a data frame, or an unnamed column without values. */
    public boolean isIndex(String name) {
        if (basic || name.matches("__index_level_\\d+__|Unnamed: \\d+(\\.\\d+)?")) {
            return !basic;
        }
        ColumnSurvey survey = table.surveys().get(name);
        return survey != null
                && isUnnamed(name)
                && (survey.distinct() == 0 || (name.equals("_c0") && survey.fits(WrittenForm.INTEGER)));
    }

    /** Whether the header has no name for this column although it has names for others. */
    public boolean isUnnamed(String name) {
        return table.typing() == RawTable.Typing.UNTYPED
                && name.matches("_c\\d+")
                && columns().stream().anyMatch(other -> !other.matches("_c\\d+"));
    }
}
