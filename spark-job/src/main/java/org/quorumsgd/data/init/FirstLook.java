package org.quorumsgd.data.init;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.OpenedTable;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.data.reading.StructFields;
import org.quorumsgd.data.reading.SurveyedTable;
import org.quorumsgd.data.reading.TableOpener;
import org.quorumsgd.data.reading.UnclearColumn;
import org.quorumsgd.data.table.column.ColumnKind;
import org.quorumsgd.values.ColumnType;

/**
 * What {@code init} finds out about a table.
 *
 * @param guessed whether the label was chosen by its name or place
 * @param classes the values of the label; none if it is a quantity
 * @param isOfNumbers whether there are more than two classes and they are numbers
 * @param split the column that says train, validation or test, if there is one
 * @param time the column that most likely says when a row arose, if there is one
 * @param leftOut the columns that are not used, each with the reason
 * @param notes how the table is read
 * @param warnings what the user should check
 * @param rows the number of rows that have a label
 * @param parameters an estimate of the model's size
 */
public record FirstLook(
        String label,
        boolean guessed,
        List<String> classes,
        boolean isOfNumbers,
        Optional<String> split,
        Optional<String> time,
        Map<String, String> leftOut,
        List<String> notes,
        List<String> warnings,
        long rows,
        long parameters) {
    private static final List<String> USUAL_LABELS =
            List.of("label", "target", "class", "y", "outcome", "response", "churn", "income", "price");

    /** A label with more distinct numbers than this, or with fewer rows for each, is a quantity. */
    private static final int MOST_NUMERIC_CLASSES = 20;

    private static final int ROWS_OF_A_CLASS = 3;

    /**
     * Inspects a table.
     *
     * @param configuration a configuration that names the table and its options
     */
    public static FirstLook at(SparkSession session, Configuration configuration, Optional<String> named) {
        SurveyedTable source = new TableOpener(configuration).surveyed(session);
        String label = label(source.columns(), named);
        OpenedTable table = source.detected(session, label, name -> true);
        Dataset<Row> typed = table.typed();
        Map<String, UnclearColumn> unclear = source.unclear(table.reading());
        checkLabel(typed.schema().apply(label), named.isEmpty(), unclear.get(label));

        Map<String, String> leftOut = new LinkedHashMap<>();
        List<StructField> fields = new ArrayList<>(List.of(typed.schema().apply(label)));
        for (StructField field : typed.schema().fields()) {
            if (!field.name().equals(label) && !StructFields.isExpanded(typed.schema(), field)) {
                Optional<String> unusable = unusable(field, source);
                unusable.ifPresent(why -> leftOut.put(field.name(), why));
                // An unclear column stays a feature, so that training names it unless the user leaves it out.
                if (unusable.isEmpty()
                        && (!unclear.containsKey(field.name()) || SampledColumn.isNamedAsId(field.name()))) {
                    fields.add(field);
                }
            }
        }
        RowSample sample = RowSample.of(typed, fields);
        long rows = sample.present(0);
        if (sample.labels().size() < 2) {
            throw InvalidInputException.of("Invalid label " + label + ": "
                    + sample.labels().stream()
                            .findFirst()
                            .map(only -> "only " + className(only))
                            .orElse("no values") + " (expected at least 2 different values)");
        }
        Optional<String> split = Optional.empty();
        List<SampledColumn> features = new ArrayList<>();
        for (int i = 1; i < fields.size(); i++) {
            SampledColumn column = new SampledColumn(fields.get(i), sample.column(i), sample.present(i));
            if (column.isSplit() && split.isEmpty() && column.present() == rows) {
                split = Optional.of(column.name());
            } else if (column.isSplit()) {
                leftOut.put(column.name(), "it assigns rows to training and test");
            } else {
                column.uselessness()
                        .ifPresentOrElse(why -> leftOut.put(column.name(), why), () -> features.add(column));
            }
        }
        if (features.isEmpty()) {
            Problems problems = new Problems();
            unclear.forEach((name, doubt) -> problems.add(doubt.problem(name, false)));
            problems.throwIfAny();
            throw InvalidInputException.of(
                    "Invalid table: nothing to predict " + label + " from (expected other columns; "
                            + (leftOut.isEmpty() ? "it has none" : "left out: " + leftOut) + ")");
        }
        SampledColumn labels = new SampledColumn(fields.get(0), sample.column(0), rows);
        List<String> classes = classes(labels, sample.labels());
        List<String> notes = new ArrayList<>(table.notes());
        notes.addAll(table.reading().conversions());
        return new FirstLook(
                label,
                named.isEmpty(),
                classes,
                classes.size() > 2 && labels.type() != ColumnType.TEXT,
                split,
                features.stream()
                        .filter(column -> column.mayBeTime(rows))
                        .min(Comparator.comparing(column -> !column.isDate()))
                        .map(SampledColumn::name),
                leftOut,
                notes,
                warnings(labels, features),
                rows,
                features.stream()
                        .mapToLong(column -> column.parameters(classes.size()))
                        .sum());
    }

    public TrainingLoss loss() {
        return classes.isEmpty() ? TrainingLoss.SQUARED : TrainingLoss.CROSS_ENTROPY;
    }

    /** Returns the named column, or else one with a name that labels often have, or else the last one that is not a split. */
    private static String label(List<String> names, Optional<String> named) {
        String label = named.map(ComposedText::of)
                .or(() -> USUAL_LABELS.stream()
                        .flatMap(usual -> names.stream().filter(usual::equalsIgnoreCase))
                        .findFirst())
                .or(() -> names.stream()
                        .filter(name -> !name.matches("(?i)split|__index_level_\\d+__"))
                        .reduce((earlier, later) -> later))
                .orElse("label");
        List<String> alike = names.stream().filter(label::equalsIgnoreCase).toList();
        if (alike.size() == 1) {
            return alike.get(0);
        }
        if (!names.contains(label)) {
            throw InvalidInputException.of("Invalid --label: " + label + " (expected a column of the table"
                    + NearestName.hint(label, names)
                    + ")");
        }
        return label;
    }

    private static void checkLabel(StructField label, boolean guessed, @Nullable UnclearColumn doubt) {
        if (SparkColumn.typeOf(label.dataType()) == ColumnType.OTHER) {
            throw InvalidInputException.of("Invalid --label: " + label.name() + (guessed ? ", the last column," : "")
                    + " of type " + label.dataType().catalogString() + " (expected a column of text or numbers)");
        }
        if (doubt != null) {
            throw InvalidInputException.of("Invalid label " + label.name() + ": " + doubt.found() + " (expected "
                    + doubt.expected() + "; " + doubt.remedy("--option \"%s\"") + ")");
        }
    }

    /** Returns why the name or the type of a column rules it out. */
    private static Optional<String> unusable(StructField field, SurveyedTable source) {
        if (source.isUnnamed(field.name())) {
            return Optional.of("it has no name");
        }
        if (source.isIndex(field.name())) {
            return Optional.of("it is the index of a data frame");
        }
        DataType type = field.dataType();
        return ColumnKind.of(type).isPresent()
                ? Optional.empty()
                : Optional.of("it has the type " + type.catalogString() + ColumnKind.advice(field));
    }

    private static List<String> classes(SampledColumn label, Set<Object> values) {
        if (label.type() != ColumnType.TEXT) {
            boolean hasFractions = values.stream().anyMatch(value -> Math.abs((Double) value % 1) > 0);
            return hasFractions
                            || values.size()
                                    > Math.max(2, Math.min(MOST_NUMERIC_CLASSES, label.present() / ROWS_OF_A_CLASS))
                    ? List.of()
                    : values.stream()
                            .map(Double.class::cast)
                            .sorted()
                            .map(FirstLook::className)
                            .toList();
        }
        if (values.size() > RowSample.MOST_CLASSES) {
            throw InvalidInputException.of("Invalid label " + label.name() + ": more than " + RowSample.MOST_CLASSES
                    + " distinct strings (expected classes or numbers; --label names another column)");
        }
        return values.stream().map(FirstLook::className).sorted().toList();
    }

    private static String className(Object value) {
        return value instanceof Double number ? number.toString().replaceFirst("\\.0$", "") : value.toString();
    }

    private static List<String> warnings(SampledColumn label, List<SampledColumn> features) {
        List<String> warnings = new ArrayList<>();
        for (Leaks.Leak leak : Leaks.of(label, features)) {
            warnings.add(leak.text()
                    + ", which looks like a leak; in data.features, leave out what is not known when you predict");
        }
        Stream.concat(Stream.of(label), features.stream())
                .filter(SampledColumn::holdsNumbersAsText)
                .forEach(column -> warnings.add("Column " + column.name()
                        + " holds numbers as text, which are used as categories; a query can cast them"));
        return warnings;
    }
}
