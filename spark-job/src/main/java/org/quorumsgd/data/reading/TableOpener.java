package org.quorumsgd.data.reading;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
import org.quorumsgd.data.ComposedText;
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
                indices(session).stream().filter(name -> !use().isNamed(name)).toArray(String[]::new);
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
                    : test.detected(session, label, use()::isUsed);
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
                        Keys.DATA_ID_COLUMN,
                        Keys.DATA_GROUP_COLUMN,
                        Keys.DATA_ORDER_COLUMN)
                .flatMap(key -> configuration.value(key).stream());
        Stream<String> stated = Stream.of(
                        Keys.DATA_COLUMN_KINDS, Keys.DATA_MONOTONE_CONSTRAINTS, Keys.DATA_VOCABULARIES)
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
        OpenedTable detected = table.detected(
                session, label, name -> use().isUsed(name) && (!table.isIndex(name) || use().isNamed(name)));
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
                () -> TableFormats.survey(
                        key,
                        request,
                        isPath ? Optional.of(format) : Optional.empty(),
                        name -> true,
                        name -> expandsStructs()));
    }

    private List<String> features(TableReading trained) {
        return trained.columns().stream()
                .map(ColumnReading::name)
                .filter(name -> !use().hasRole(name)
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

    private ColumnUse use() {
        return new ColumnUse(configuration, label, training == null ? new StructType() : training.schema());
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
