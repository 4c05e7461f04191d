package org.quorumsgd.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.reading.DelimitedText;
import org.quorumsgd.reading.TableOpener;
import org.quorumsgd.reading.UntypedText;

/**
 * What a table that nobody has described yet offers to learn.
 *
 * @param label the column to learn
 * @param guessed whether nobody named it
 * @param loss by the label's values
 * @param classes values of the label; none where it is a number
 * @param isOfNumbers whether the classes are numbers
 * @param leftOut columns that cannot be learnt from, with the reason
 * @param missing a text that stands for missing numbers; to be read as such, it has to be an option
 */
public record FirstLook(
        String label,
        boolean guessed,
        TrainingLoss loss,
        List<String> classes,
        boolean isOfNumbers,
        Map<String, String> leftOut,
        Optional<String> missing,
        long rows) {
    private static final List<String> USUAL_LABELS =
            List.of("label", "target", "class", "y", "outcome", "response", "churn", "income", "price");

    /** More different numbers than this, or with fewer rows for each, are no classes. */
    private static final int MOST_CLASSES = 20;

    private static final int ROWS_OF_A_CLASS = 3;

    private static final Pattern IDENTIFIER = Pattern.compile("(?i:(.*[_\\W])?id)|.*[a-z]I[dD]");

    /**
     * Reads the table once.
     *
     * @param configuration with its place alone
     * @param label if it is known
     */
    public static FirstLook at(SparkSession session, Configuration configuration, Optional<String> label) {
        TableOpener reader = new TableOpener(configuration);
        Dataset<Row> table = reader.open(session);
        String learnt = label(table.schema(), label);
        Map<String, String> leftOut = new LinkedHashMap<>();
        SelectedColumns columns =
                SelectedColumns.of(table.schema(), learnt, features(table.schema(), learnt, reader.isText(), leftOut));
        RowHash hash = new RowHash(0, columns);
        TableScan scan = TableScan.of(columns.select(table), columns, true, hash, new RowSplit(0, 0));
        Set<String> missing = new TreeSet<>();
        if (reader.isText()) {
            Problems problems = new Problems();
            missing.addAll(textOfFile(columns, scan, leftOut, problems));
            problems.throwIfAny();
        }
        for (int i = 0; i < columns.features().size(); i++) {
            SelectedColumns.Feature feature = columns.features().get(i);
            String why = scan.unfitness(i, feature.kind());
            if (!why.isEmpty()) {
                leftOut.putIfAbsent(feature.name(), why);
            }
        }
        if (missing.isEmpty() && leftOut.size() == table.columns().length - 1) {
            throw InvalidInputException.of(
                    "Invalid table: nothing to learn " + learnt + " from (expected other columns; "
                            + (leftOut.isEmpty() ? "it has none" : "left out: " + leftOut) + ")");
        }
        int values = scan.labels().size();
        long rows = scan.count(RowSplit.Part.TRAINING);
        boolean classes =
                columns.labelIsText() || values <= 2 || values <= Math.min(MOST_CLASSES, rows / ROWS_OF_A_CLASS);
        return new FirstLook(
                learnt,
                label.isEmpty(),
                classes ? TrainingLoss.CROSS_ENTROPY : TrainingLoss.SQUARED,
                classes ? scan.labels() : List.of(),
                classes && !columns.labelIsText() && values > 2,
                leftOut,
                missing.size() == 1 ? missing.stream().findFirst() : Optional.empty(),
                rows);
    }

    private static String label(StructType schema, Optional<String> label) {
        List<String> names = List.of(schema.fieldNames());
        String learnt = label.map(ComposedText::of).orElseGet(() -> guess(names));
        if (!names.contains(learnt)) {
            throw InvalidInputException.of("Invalid --label: " + learnt + " (expected a column of the table"
                    + NearestName.to(learnt, names)
                            .map(near -> "; did you mean " + near + "?")
                            .orElse(": " + String.join(", ", names))
                    + ")");
        }
        DataType type = schema.apply(learnt).dataType();
        SelectedColumns.Kind kind = SelectedColumns.kind(type);
        if (kind == null || kind == SelectedColumns.Kind.NUMBERS) {
            throw InvalidInputException.of("Invalid --label: " + learnt + (label.isEmpty() ? ", the last column," : "")
                    + " of type " + type.catalogString() + " (expected a column of text or numbers)");
        }
        return learnt;
    }

    /** Those that names and types do not rule out. */
    private static List<SelectedColumns.Feature> features(
            StructType schema, String label, boolean isText, Map<String, String> leftOut) {
        boolean areNamed = Arrays.stream(schema.fieldNames()).anyMatch(name -> !DelimitedText.isUnnamed(name));
        List<SelectedColumns.Feature> features = new ArrayList<>();
        for (StructField field : schema.fields()) {
            SelectedColumns.Kind kind = SelectedColumns.kind(field.dataType());
            if (field.name().equals(label)) {
                continue;
            }
            if (kind == null) {
                leftOut.put(field.name(), "of type " + field.dataType().catalogString());
            } else if (isText && areNamed && DelimitedText.isUnnamed(field.name())) {
                leftOut.put(field.name(), "a column without a name");
            } else if (field.dataType() instanceof IntegralType
                    && IDENTIFIER.matcher(field.name()).matches()) {
                leftOut.put(field.name(), "by its name a number that only tells rows apart");
            } else {
                features.add(new SelectedColumns.Feature(field.name(), kind));
            }
        }
        return features;
    }

    /** @return texts that stand for missing numbers */
    private static Set<String> textOfFile(
            SelectedColumns columns, TableScan scan, Map<String, String> leftOut, Problems problems) {
        Set<String> missing = new TreeSet<>();
        for (int i = 0; i < columns.features().size(); i++) {
            String name = columns.features().get(i).name();
            UntypedText.checkEncoding("column " + name, scan.categories(i), problems);
            UntypedText text = UntypedText.of(scan.categories(i));
            missing.addAll(text.others());
            if (!text.isPlain()) {
                leftOut.put(name, text.description());
            }
        }
        if (columns.labelIsText()) {
            UntypedText.checkEncoding("label " + columns.label(), scan.labels(), problems);
            UntypedText text = UntypedText.of(scan.labels());
            missing.addAll(text.others());
            if (!text.written().isEmpty()) {
                problems.invalid(
                        "label " + columns.label(), text.description(), "plain numbers; a query can convert them");
            }
        }
        return missing;
    }

    /** A name that labels usually have, else the last column. */
    private static String guess(List<String> names) {
        for (String usual : USUAL_LABELS) {
            for (String name : names) {
                if (name.toLowerCase(Locale.ROOT).equals(usual)) {
                    return name;
                }
            }
        }
        return names.get(names.size() - 1);
    }
}
