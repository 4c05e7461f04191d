package org.quorumsgd.reading;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.Detection;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.text.CsvDialect;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.values.ColumnReading;

/** Opens the tables that a configuration names. Each source is surveyed once, however often it is opened. */
public final class TableOpener {
    /** The view that holds the DataFrame of {@code QuorumTorch}. It is the same in every fit, so that a resumed run finds its configuration. */
    public static final String DATA_FRAME = "dataframe";

    private final Configuration configuration;
    private final Optional<TableReading> earlier;
    private final Precedent precedent;
    private final String label;
    private final Set<String> notes = new LinkedHashSet<>();
    private @Nullable SurveyedTable training;
    private @Nullable SurveyedTable test;
    private @Nullable TableReading reading;

    public TableOpener(Configuration configuration) {
        this(configuration, Precedent.NONE);
    }

    /** The columns that the precedent knows are not detected again. */
    public TableOpener(Configuration configuration, Precedent precedent) {
        this.configuration = configuration;
        this.precedent = precedent;
        this.earlier = precedent.reading().filter(reading -> !isBasic());
        label = ComposedText.of(configuration.value(Keys.DATA_LABEL_COLUMN));
    }

    /**
     * Returns the typed rows of {@code data.table} or {@code data.path}, without the index of a data frame.
     *
     * @throws InvalidInputException if the source cannot be read, or a column that the run uses cannot be read without a guess
     */
    public synchronized Dataset<Row> open(SparkSession session) {
        SurveyedTable table = surveyed(session);
        OpenedTable opened = opened(session);
        if (!precedent.isBinding()) {
            Problems problems = new Problems();
            table.unclear(opened.reading())
                    .forEach((name, doubt) -> problems.add(doubt.problem(name, name.equals(label))));
            problems.throwIfAny();
        }
        StructType stored = opened.raw().schema();
        earlier.ifPresent(before -> Numbering.requireAsIn(before, stored, opened.reading()));
        reading = (expandsStructs() ? opened.reading().withFieldsOf(table.schema()) : opened.reading())
                .withNumberingsOf(stored);
        notes.addAll(opened.notes());
        String[] indices =
                indices(session).stream().filter(name -> !isNamed(name)).toArray(String[]::new);
        for (String index : indices) {
            notes.add(
                    "Column " + index
                            + " is left out, because it is empty or the index of a data frame; name it in data.features to use it");
        }
        TableReading applied = earlier.isEmpty() ? opened.reading().withoutTrimming() : opened.reading();
        TableReading used = opened.reading();
        // A random split hashes every column, and must find the same values in it whether or not it is a feature.
        return table.detected(session, label, name -> used.of(name).isEmpty() && !table.isIndex(name))
                .reading()
                .inZone(used.zone())
                .withoutTrimming()
                .applyExactly(applied.applyExactly(opened.raw()))
                .drop(indices);
    }

    /** Returns the columns of the training table that are empty or the index of a data frame. */
    public synchronized List<String> indices(SparkSession session) {
        SurveyedTable table = surveyed(session);
        return table.columns().stream().filter(table::isIndex).toList();
    }

    /** Returns the rows of {@code data.test-path}, if there is one, read in the same way as the training rows. */
    public synchronized Optional<Dataset<Row>> openTest(SparkSession session) {
        return configuration.value(Keys.DATA_TEST_PATH).map(place -> {
            Optional<TableReading> trained = isBasic() ? Optional.empty() : Optional.of(reading());
            if (test == null) {
                test = survey(session, Keys.DATA_TEST_PATH.name(), place, trained);
            }
            OpenedTable opened = trained.isPresent()
                    ? test.like(session, trained.get()).withOmitted(features(trained.get()))
                    : test.detected(session, label, this::isUsed);
            notes.addAll(opened.notes());
            return opened.typed();
        });
    }

    /** Returns how the training table is read; it must have been opened. */
    public synchronized TableReading reading() {
        return Objects.requireNonNull(reading, "the table has not been opened");
    }

    /** Returns what the user should know about the tables that have been opened, one line each. */
    public synchronized List<String> notes() {
        return notes.stream().map(PlainLine::of).toList();
    }

    /** Returns the training table before its types are chosen. */
    public synchronized SurveyedTable surveyed(SparkSession session) {
        if (training == null) {
            Key<Optional<String>> key =
                    configuration.value(Keys.DATA_TABLE).isPresent() ? Keys.DATA_TABLE : Keys.DATA_PATH;
            training = survey(session, key.name(), configuration.value(key).orElseThrow(), earlier)
                    .spelled(names());
        }
        return training;
    }

    /** Returns the names of columns that the configuration or the earlier run has. */
    private List<String> names() {
        Stream<String> roles = Stream.of(
                        Keys.DATA_WEIGHT_COLUMN,
                        Keys.DATA_OFFSET_COLUMN,
                        Keys.DATA_EXPOSURE_COLUMN,
                        Keys.DATA_SPLIT_COLUMN,
                        Keys.DATA_TIME_COLUMN,
                        Keys.DATA_ENTITY_COLUMN,
                        Keys.DATA_ID_COLUMN)
                .flatMap(key -> configuration.value(key).stream());
        Stream<String> stated = Stream.of(Keys.DATA_COLUMN_KINDS, Keys.DATA_MONOTONE_CONSTRAINTS)
                .flatMap(key -> configuration.value(key).stream())
                .map(entry -> StringUtils.substringBeforeLast(entry, "=").strip());
        // A Python model reads its columns by the table's names, and has the default label even if it reads none.
        boolean hasLabel = configuration.value(Keys.MODEL_PYTHON).isEmpty()
                || !label.equals(Keys.DATA_LABEL_COLUMN.defaultValue());
        return Stream.of(
                        Stream.of(label).filter(name -> hasLabel),
                        configuration.value(Keys.DATA_LABEL_COLUMNS).stream(),
                        roles,
                        configuration.value(Keys.DATA_FEATURES).stream().map(name -> name.replaceFirst("^!", "")),
                        stated,
                        earlier.stream().flatMap(own -> own.columns().stream()).map(ColumnReading::name),
                        precedent.split().stream().flatMap(rule -> rule.columns().stream()))
                .flatMap(names -> names)
                .map(ComposedText::of)
                .toList();
    }

    private OpenedTable opened(SparkSession session) {
        SurveyedTable table = surveyed(session);
        OpenedTable detected =
                table.detected(session, label, name -> isUsed(name) && (!table.isIndex(name) || isNamed(name)));
        if (precedent.isBinding() && earlier.isPresent()) {
            return new OpenedTable(detected.raw(), earlier.get(), detected.notes());
        }
        boolean asStored = configuration.value(Keys.MODEL_PYTHON).isPresent();
        boolean isDataFrame = configuration.value(Keys.DATA_TABLE).equals(Optional.of(DATA_FRAME));
        OpenedTable own = asStored ? table.asStored(detected, isDataFrame) : detected;
        return earlier.map(reading -> table.continuing(own, reading, label)).orElse(own);
    }

    private SurveyedTable survey(SparkSession session, String key, String place, Optional<TableReading> trained) {
        boolean isPath = configuration.value(Keys.DATA_TABLE).isEmpty();
        String format = format(configuration, place);
        boolean followsTraining = trained.isPresent()
                && (!precedent.isBinding()
                        || key.equals(Keys.DATA_TEST_PATH.name())
                        || configuration.value(Keys.START_FROM).isPresent());
        ReadRequest request = new ReadRequest(
                session,
                place,
                new ReaderOptions(options(configuration, format)),
                trained,
                isBasic(),
                precedent.quirks(),
                false,
                followsTraining);
        return SharedSurveys.of(
                List.of(
                        key,
                        place,
                        format,
                        options(configuration, format),
                        trained,
                        isBasic(),
                        precedent.quirks(),
                        followsTraining,
                        expandsStructs()),
                () -> survey(
                        key,
                        request,
                        isPath ? Optional.of(format) : Optional.empty(),
                        name -> true,
                        name -> expandsStructs()));
    }

    private static SurveyedTable survey(
            String key,
            ReadRequest request,
            Optional<String> format,
            Predicate<String> wanted,
            Predicate<String> fields) {
        String place = request.path();
        boolean isQuery = place.strip().matches("(?s).*\\s.*");
        try {
            RawTable raw = format.isPresent()
                    ? TableFormats.open(request, format.get())
                    : RawTable.of(
                            session -> isQuery ? session.sql(place) : session.table(place),
                            RawTable.Typing.TYPED,
                            List.of());
            return new SurveyedTable(raw, request, wanted, fields);
        } catch (Exception e) { // Spark throws checked exceptions that its methods do not declare
            String expected = format.map(name -> "a table that Spark reads as " + name)
                    .orElse(isQuery ? "a valid Spark SQL query" : "a table of Spark's catalog");
            throw TaskErrors.unreadable(key, place, expected, e);
        }
    }

    /**
     * Opens new data for a model.
     *
     * @param key the option or key that names the data, for error messages
     * @param format the format of a path; none for a table of Spark's catalog
     * @param trained how the model's training table was read; none for a run that did not record it, whose types are detected again
     */
    public static OpenedTable openNew(
            SparkSession session,
            String key,
            String place,
            Optional<String> format,
            Map<String, String> options,
            Optional<TableReading> trained,
            Set<Quirk> quirks) {
        Map<String, String> given = new HashMap<>(options);
        if (trained.isEmpty()) {
            given.putIfAbsent("escape", CsvDialect.BACKSLASH); // as the categories of such a run were read
        }
        ReadRequest request = new ReadRequest(
                session,
                place,
                new ReaderOptions(given),
                trained,
                false,
                quirks,
                trained.isPresent(),
                trained.isPresent());
        SurveyedTable table = survey(
                key,
                request,
                format,
                name -> trained.isEmpty(),
                name -> trained.flatMap(reading -> reading.of(name)).isPresent());
        return trained.isPresent() ? table.like(session, trained.get()) : table.detectedBasically(session);
    }

    private List<String> features(TableReading trained) {
        return trained.columns().stream()
                .map(ColumnReading::name)
                .filter(name -> !hasRole(name)
                        && Objects.requireNonNull(training).columns().contains(name))
                .toList();
    }

    /** A Python model and a table of images take a struct as it is. */
    private boolean expandsStructs() {
        return configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE
                && configuration.value(Keys.MODEL_PYTHON).isEmpty();
    }

    private boolean isBasic() {
        return configuration.value(Keys.DATA_DETECTION) == Detection.BASIC;
    }

    /** Whether the column has a role or is a feature. */
    private boolean isUsed(String name) {
        boolean isFeature = false;
        for (String pattern : configuration.value(Keys.DATA_FEATURES)) {
            isFeature = matches(pattern, schema(), name) ? !pattern.startsWith("!") : isFeature;
        }
        return hasRole(name)
                || isValueOf(Keys.DATA_TIME_COLUMN, name)
                || (isFeature && !isValueOf(Keys.DATA_SPLIT_COLUMN, name) && !onlyIdentifies(name));
    }

    private StructType schema() {
        return training == null ? new StructType() : training.schema();
    }

    private boolean identifies(String name) {
        return isValueOf(Keys.DATA_ENTITY_COLUMN, name) || isValueOf(Keys.DATA_ID_COLUMN, name);
    }

    private boolean onlyIdentifies(String name) {
        return identifies(name)
                && configuration.value(Keys.DATA_FEATURES).stream()
                        .map(ComposedText::of)
                        .noneMatch(name::equals);
    }

    /** Whether the configuration refers to the column by more than "*". */
    private boolean isNamed(String name) {
        return hasRole(name)
                || isValueOf(Keys.DATA_SPLIT_COLUMN, name)
                || isValueOf(Keys.DATA_TIME_COLUMN, name)
                || identifies(name)
                || configuration.value(Keys.DATA_FEATURES).stream()
                        .anyMatch(pattern -> !pattern.equals("*") && matchesColumn(pattern, schema(), name));
    }

    /** Whether the column is a label, the weight or the offset. */
    private boolean hasRole(String name) {
        return name.equals(label)
                || configuration.value(Keys.DATA_LABEL_COLUMNS).stream()
                        .map(ComposedText::of)
                        .anyMatch(name::equals)
                || isValueOf(Keys.DATA_WEIGHT_COLUMN, name)
                || isValueOf(Keys.DATA_OFFSET_COLUMN, name)
                || isValueOf(Keys.DATA_EXPOSURE_COLUMN, name);
    }

    private boolean isValueOf(Key<Optional<String>> key, String name) {
        return configuration.value(key).map(ComposedText::of).equals(Optional.of(name));
    }

    /** Returns whether an entry of {@code data.features} means a column or its struct, to select it or to leave it out. */
    public static boolean matches(String pattern, StructType schema, String name) {
        return StructFields.withOuter(schema, name).anyMatch(each -> matchesColumn(pattern, schema, each));
    }

    /** Returns whether an entry of {@code data.features} is a column's own name.  A lone star is only a pattern. */
    public static boolean names(String pattern, String name) {
        return name.equals(ComposedText.of(pattern.startsWith("!") ? pattern.substring(1) : pattern))
                && !pattern.equals("*");
    }

    /** Does what {@link #matches} does, without regard to structs.   {@code !NAME} leaves out only the column of that name, even if it has a star. */
    public static boolean matchesColumn(String pattern, StructType schema, String name) {
        boolean without = pattern.startsWith("!");
        String glob = ComposedText.of(without ? pattern.substring(1) : pattern);
        return glob.equals(name)
                || (glob.contains("*")
                        && !(without && List.of(schema.fieldNames()).contains(glob))
                        && name.matches("(?s)" + Pattern.quote(glob).replace("*", "\\E.*\\Q")));
    }

    /** Returns {@code data.options} if they can be meant for files of this format, which they are if {@code data.path} has it. */
    public static Map<String, String> options(Configuration configuration, String format) {
        Map<String, String> options = new LinkedHashMap<>();
        String own = format(configuration, configuration.value(Keys.DATA_PATH).orElse(""));
        // A folder counts as Parquet until its files have been listed.
        if (own.equals(format) || own.equals(TableFormats.DEFAULT) || format.equals(TableFormats.DEFAULT)) {
            for (String option : configuration.value(Keys.DATA_OPTIONS)) {
                int equals = option.indexOf('=');
                options.put(option.substring(0, equals), option.substring(equals + 1));
            }
        }
        return options;
    }

    private static String format(Configuration configuration, String path) {
        return configuration
                .value(Keys.DATA_READER)
                .or(() -> TableFormats.byName(path))
                .orElse(path.matches("(?i).*\\.data?") ? TableFormats.CSV : TableFormats.DEFAULT);
    }
}
