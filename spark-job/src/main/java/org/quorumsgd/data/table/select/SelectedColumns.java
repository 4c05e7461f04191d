package org.quorumsgd.data.table.select;

import static org.apache.spark.sql.functions.abs;
import static org.apache.spark.sql.functions.array;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.not;
import static org.apache.spark.sql.functions.when;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.FeaturePatterns;
import org.quorumsgd.data.reading.StructFields;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.data.table.column.ColumnCasts;
import org.quorumsgd.data.table.column.ColumnKind;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.KeyedKind;
import org.quorumsgd.data.table.column.ListKind;
import org.quorumsgd.data.table.column.NumberKind;
import org.quorumsgd.data.table.column.NumberStorage;
import org.quorumsgd.data.table.column.SparseKind;
import org.quorumsgd.data.table.column.StatedKinds;
import org.quorumsgd.data.table.column.TextKind;
import org.quorumsgd.model.features.Preprocessing;

/**
 * Which columns of a table are learnt from, as numbers or as text. Dates and times are days since 1970.
 *
 * @param roles what is learnt; an offset is also the last of the features
 * @param binned whether the table preset preprocesses the columns
 * @param elementNames see {@link ColumnStatements#elementNames}
 */
public record SelectedColumns(
        Roles roles, boolean labelIsText, List<Feature> features, boolean binned, Map<String, String> elementNames)
        implements Serializable {

    /** The largest number of dense features. */
    public static final int MOST_DENSE = 4096;

    public SelectedColumns {
        features = List.copyOf(features);
    }

    /** @throws org.quorumsgd.config.InvalidInputException with every column that is not there or cannot be learnt from */
    public static SelectedColumns of(StructType schema, TablePlan plan, List<String> notFeatures) {
        Problems problems = new Problems();
        plan.roles().check(schema, plan.target(), problems);
        return of(schema, plan, matching(schema, plan, notFeatures, problems), problems);
    }

    /** Selects the columns that a run has fitted. */
    public static SelectedColumns of(StructType schema, TablePlan plan, Preprocessing fitted) {
        Problems problems = new Problems();
        plan.roles().check(schema, plan.target(), problems);
        List<String> names = fitted.columns().stream()
                .limit(fitted.columns().size() - (plan.roles().offset().isEmpty() ? 0L : 1L))
                .map(column -> column.name())
                .toList();
        names.forEach(name -> isThere(List.of(schema.fieldNames()), "feature of the run", name, problems));
        problems.throwIfAny();
        return of(schema, plan, names, problems);
    }

    private static Set<String> matching(
            StructType schema, TablePlan plan, List<String> notFeatures, Problems problems) {
        Roles roles = plan.roles();
        List<String> names = Arrays.asList(schema.fieldNames());

        Set<String> chosen = new LinkedHashSet<>();
        for (String pattern : plan.features()) {
            boolean without = pattern.startsWith("!");
            String glob = ComposedText.of(without ? pattern.substring(1) : pattern);
            List<String> matched = names.stream()
                    .filter(name -> FeaturePatterns.matches(pattern, schema, name)
                            && !StructFields.isExpanded(schema, schema.apply(name)))
                    .filter(name -> !(roles.has(name)
                                    || StructFields.withOuter(schema, name).anyMatch(notFeatures::contains))
                            || FeaturePatterns.names(pattern, name))
                    .sorted() // JSON has columns in this order, others may have any
                    .toList();
            if (matched.isEmpty()) {
                isThere(names, Keys.DATA_FEATURES.name(), glob, problems);
            }
            if (without) {
                matched.forEach(chosen::remove);
            } else {
                chosen.addAll(matched);
            }
        }
        roles.labels().stream()
                .filter(chosen::contains)
                .forEach(label -> problems.invalid(Keys.DATA_FEATURES.name(), label, "columns other than the label"));
        if (chosen.contains(roles.offset())) {
            problems.invalid(
                    Keys.DATA_FEATURES.name(),
                    roles.offset(),
                    "columns other than the " + roles.offsetName() + "; copy it to use it as a feature too");
        }
        return chosen;
    }

    private static SelectedColumns of(StructType schema, TablePlan plan, Collection<String> chosen, Problems problems) {
        Roles roles = plan.roles();
        List<Feature> features = new ArrayList<>();
        for (String name : chosen) {
            StructField field = schema.apply(name);
            ColumnKind kind = ColumnKind.of(field.dataType()).orElse(null);
            if (kind == null) {
                problems.invalid(
                        "type of column " + name,
                        field.dataType().catalogString(),
                        "numbers, text, a date or a time" + ColumnKind.advice(field) + "; \"!" + name
                                + "\" in data.features leaves it out");
            } else if (kind instanceof KeyedKind && !plan.binned()) {
                problems.invalid(
                        "type of column " + name,
                        field.dataType().catalogString(),
                        "numbers, text, a date or a time, unless model.preset = table; \"!" + name
                                + "\" in data.features leaves it out");
            } else {
                features.add(new Feature(name, kind));
            }
        }
        if (features.isEmpty() && problems.isEmpty()) {
            problems.invalid(Keys.DATA_FEATURES.name(), "no column", "at least one besides the label");
        }
        problems.throwIfAny();
        if (!roles.offset().isEmpty()) {
            features.add(new Feature(roles.offset(), NumberKind.FLOAT));
        }
        boolean isText = schema.apply(roles.labels().get(0)).dataType() instanceof StringType;
        return new SelectedColumns(roles, isText, features, false, Map.of());
    }

    public List<String> labels() {
        return roles.labels();
    }

    /** Returns the first label column. */
    public String label() {
        return labels().get(0);
    }

    public String weight() {
        return roles.weight();
    }

    /** Returns one of the numeric labels in a row of {@link #select}. */
    public double number(InternalRow row, int label) {
        return labels().size() == 1
                ? row.getDouble(Role.LABEL.place())
                : row.getArray(Role.LABEL.place()).getDouble(label);
    }

    /** Returns the same columns for the table preset, which keeps long vectors sparse. It reads one value of each vector column. */
    public SelectedColumns binned(Dataset<Row> table) {
        List<Feature> kept = features.stream()
                .map(feature ->
                        isLongVector(table, feature.name()) ? new Feature(feature.name(), new SparseKind()) : feature)
                .toList();
        return new SelectedColumns(roles, labelIsText, kept, true, Map.of());
    }

    /** Returns the binned columns with their stated kinds, and with all the digits that the table and its test table have. */
    public SelectedColumns deriving(StructType schema, StructType test, TablePlan plan) {
        List<Feature> learnt = features.stream()
                .filter(feature -> !feature.name().equals(roles.offset()))
                .toList();
        ColumnStatements statements = new ColumnStatements(schema, learnt, plan);
        List<Feature> exact = new ArrayList<>();
        for (Feature feature : features) {
            StatedKinds stated = statements.of(feature.name());

            StructField field = schema.apply(feature.name());
            NumberStorage storage = NumberStorage.exact(field.dataType())
                    .widened(NumberStorage.exact(TableReading.find(test, feature.name())
                            .orElse(field)
                            .dataType()));
            exact.add(new Feature(feature.name(), feature.kind().as(stated.of(0), storage), stated));
        }
        return new SelectedColumns(roles, labelIsText, exact, true, statements.elementNames());
    }

    /** Returns the same with lists in place of the arrays of integers that differ in length, unless the user has said what they are. */
    public SelectedColumns withLists(StructType schema, IntPredicate isUneven) {
        List<Feature> all = new ArrayList<>(features);
        for (int i = 0; binned && i < all.size(); i++) {
            String name = all.get(i).name();
            if (isUneven.test(i)
                    && all.get(i).stated().equals(StatedKinds.NONE)
                    && ColumnKind.mayBeList(schema.apply(name).dataType())) {
                all.set(i, new Feature(name, new ListKind()));
            }
        }
        return new SelectedColumns(roles, labelIsText, all, binned, elementNames);
    }

    /** Returns the offset or exposure in a row of {@link #select}, or 0 if there is none. */
    public double offset(InternalRow row) {
        int last = features.size() - 1;
        return roles.offset().isEmpty() ? 0 : features.get(last).storage().number(row, Role.placeOfFeature(last));
    }

    private static boolean isLongVector(Dataset<Row> table, String name) {
        return ColumnCasts.isVector(table.schema().apply(name).dataType())
                && table
                        .select(TableReading.quoted(name))
                        .filter(TableReading.quoted(name).isNotNull())
                        .takeAsList(1)
                        .stream()
                        .anyMatch(row -> ((org.apache.spark.ml.linalg.Vector) row.get(0)).size() > MOST_DENSE);
    }

    /** Returns the label in a row of {@link #select}, as text or as a Double. */
    public Object label(InternalRow row) {
        return labelIsText ? row.getUTF8String(Role.LABEL.place()) : (Object) row.getDouble(Role.LABEL.place());
    }

    static void isThere(List<String> names, String key, String name, Problems problems) {
        if (!names.contains(name)) {
            problems.invalid(key, name, "a column of the table" + NearestName.hint(name, names));
        }
    }

    /** Selects each {@link Role}, the features and an exact offset, in types that do not depend on the table. */
    public Dataset<Row> select(Dataset<Row> table) {
        List<Column> columns = new ArrayList<>();
        Column weight =
                weight().isEmpty() ? lit(1f) : ColumnCasts.number(table.schema().apply(weight()), "float");
        Column learnt = labelIsText ? ColumnCasts.text(TableReading.quoted(label())) : numbers(table.schema());
        for (Role role : Role.values()) {
            Column column = switch (role) {
                case LABEL ->
                    roles.skipsWeightless() && !weight().isEmpty() ? when(not(weight.eqNullSafe(0f)), learnt) : learnt;
                case WEIGHT -> weight;
                case SPLIT -> TableSplit.part(table);
                case TIME -> TableSplit.time(table);
                case POSITION -> TableSplit.position(table);
            };
            columns.add(column.as(role.name()));
        }
        for (Feature feature : features) {
            columns.add(
                    feature.kind().select(table.schema().apply(feature.name())).as("c" + columns.size()));
        }
        if (roles.subtractsOffset()) {
            columns.add(ColumnCasts.number(table.schema().apply(roles.offset()), "double")
                    .as("offset"));
        }
        return table.select(columns.toArray(Column[]::new));
    }

    /** Returns the label as a double, or several as an array. It is null unless all are finite. */
    private Column numbers(StructType schema) {
        Column[] each = labels().stream()
                .map(name -> ColumnCasts.number(schema.apply(name), "double"))
                .toArray(Column[]::new);
        Column finite = Arrays.stream(each)
                .map(label -> abs(label).lt(lit(Double.POSITIVE_INFINITY)))
                .reduce(Column::and)
                .orElseThrow();
        return when(finite, each.length == 1 ? each[0] : array(each));
    }

    /** The same columns of a table for test, in whose files some may look like another type. */
    public Dataset<Row> ofTest(Dataset<Row> table) {
        Problems problems = new Problems();
        Map<String, ColumnKind> kinds = new LinkedHashMap<>();
        labels().forEach(label -> kinds.put(label, labelIsText ? new TextKind() : NumberKind.FLOAT));
        if (!weight().isEmpty()) {
            kinds.put(weight(), NumberKind.FLOAT);
        }
        features.forEach(feature -> kinds.put(feature.name(), feature.kind()));
        kinds.forEach((name, kind) -> new Feature(name, kind).fits(table.schema(), problems));
        problems.throwIfAny();
        return select(table);
    }
}
