package org.quorumsgd.table;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.reading.MalformedRow;

/**
 * What one pass over the rows finds; scans of parts of a table are put together by {@link #plus}, in any order.
 */
final class TableScan implements Serializable {
    private static final long serialVersionUID = 1L;

    /** More values of a column than this are no categories. */
    static final int MOST_CATEGORIES = 1000;

    private static final int FEWEST_NAMES = 20;

    private final long[] counts = new long[RowSplit.Part.values().length];
    /** Training rows of each class, and classes that only other rows have. */
    private final TreeMap<String, Long> labels = new TreeMap<>();

    private final List<TreeSet<String>> categories = new ArrayList<>();
    private final int[] lengths;
    private final boolean[] uneven;
    private final long[] texts;
    private long withoutLabel;
    private long badWeights;
    private long negativeLabels;
    private String unknownSplit = "";

    TableScan(int features) {
        lengths = new int[features];
        uneven = new boolean[features];
        texts = new long[features];
        for (int i = 0; i < features; i++) {
            categories.add(new TreeSet<>());
        }
    }

    /** One pass over a table. */
    static TableScan of(
            Dataset<Row> selected, SelectedColumns columns, boolean labelled, RowHash hash, RowSplit split) {
        return MalformedRow.told(() -> selected.queryExecution()
                .toRdd()
                .toJavaRDD()
                .mapPartitions((Iterator<InternalRow> part) ->
                        List.of(of(part, columns, labelled, hash, split)).iterator())
                .treeReduce(TableScan::plus));
    }

    /** @param labelled whether the values of the label count, as classes do */
    private static TableScan of(
            Iterator<InternalRow> rows, SelectedColumns columns, boolean labelled, RowHash hash, RowSplit split) {
        TableScan scan = new TableScan(columns.features().size());
        Map<Object, long[]> classes = new HashMap<>();
        List<Set<UTF8String>> seen = columns.features().stream()
                .<Set<UTF8String>>map(feature -> new HashSet<>())
                .toList();
        while (rows.hasNext()) {
            InternalRow row = rows.next();
            if (row.isNullAt(SelectedColumns.LABEL)) {
                scan.withoutLabel++;
                continue;
            }
            RowSplit.Part part = split.of(row, hash.of(row));
            scan.counts[part.ordinal()]++;
            boolean weighs = !row.isNullAt(SelectedColumns.WEIGHT) && row.getFloat(SelectedColumns.WEIGHT) >= 0;
            scan.badWeights += weighs ? 0 : 1;
            if (part == RowSplit.Part.UNKNOWN) {
                scan.unknownSplit = RowSplit.said(row);
            }
            if (!columns.labelIsText() && row.getDouble(SelectedColumns.LABEL) < 0) {
                scan.negativeLabels++;
            }
            if (labelled) {
                Object label = columns.labelIsText()
                        ? row.getUTF8String(SelectedColumns.LABEL)
                        : (Object) row.getDouble(SelectedColumns.LABEL);
                long[] count = classes.get(label);
                if (count == null && classes.size() <= MOST_CATEGORIES) {
                    count = new long[1];
                    classes.put(label instanceof UTF8String text ? text.copy() : label, count);
                }
                if (count != null && part == RowSplit.Part.TRAINING) {
                    count[0]++;
                }
            }
            for (int i = 0; i < seen.size(); i++) {
                scan.feature(row, i, columns.features().get(i).kind(), part, seen.get(i));
            }
        }
        classes.forEach((label, count) -> scan.label(LabelName.of(label), count[0]));
        for (int i = 0; i < seen.size(); i++) {
            for (UTF8String text : seen.get(i)) {
                add(scan.categories.get(i), text.toString());
            }
        }
        return scan;
    }

    private void feature(
            InternalRow row, int feature, SelectedColumns.Kind kind, RowSplit.Part part, Set<UTF8String> seen) {
        int place = SelectedColumns.FIRST_FEATURE + feature;
        if (kind == SelectedColumns.Kind.NUMBER || row.isNullAt(place)) {
            return;
        }
        if (kind == SelectedColumns.Kind.NUMBERS) {
            length(feature, row.getArray(place).numElements());
        } else if (part == RowSplit.Part.TRAINING) {
            UTF8String text = row.getUTF8String(place);
            texts[feature]++;
            if (seen.size() <= MOST_CATEGORIES && !seen.contains(text)) {
                seen.add(text.copy());
            }
        }
    }

    private void length(int feature, int length) {
        uneven[feature] |= lengths[feature] != 0 && length != 0 && lengths[feature] != length;
        lengths[feature] = Math.max(lengths[feature], length);
    }

    private void label(String name, long rows) {
        if (labels.size() <= MOST_CATEGORIES || labels.containsKey(name)) {
            labels.merge(name, rows, Long::sum);
        }
    }

    private static void add(TreeSet<String> values, String value) {
        if (values.size() <= MOST_CATEGORIES) {
            values.add(value);
        }
    }

    TableScan plus(TableScan other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
        other.labels.forEach(this::label);
        for (int i = 0; i < categories.size(); i++) {
            TreeSet<String> mine = categories.get(i);
            other.categories.get(i).forEach(value -> add(mine, value));
            length(i, other.lengths[i]);
            uneven[i] |= other.uneven[i];
            texts[i] += other.texts[i];
        }
        withoutLabel += other.withoutLabel;
        badWeights += other.badWeights;
        negativeLabels += other.negativeLabels;
        unknownSplit = unknownSplit.isEmpty() ? other.unknownSplit : unknownSplit;
        return this;
    }

    long count(RowSplit.Part part) {
        return counts[part.ordinal()];
    }

    /** Rows whose label is missing or no finite number; they are in no split. */
    long withoutLabel() {
        return withoutLabel;
    }

    /** Rows whose label is a number below 0. */
    long negativeLabels() {
        return negativeLabels;
    }

    /** Rows whose weight is missing or below 0. */
    long badWeights() {
        return badWeights;
    }

    /** Why a column cannot be learnt from; empty where it can. */
    String unfitness(int feature, SelectedColumns.Kind kind) {
        int values = categories.get(feature).size();
        return switch (kind) {
            case NUMBER -> "";
            case NUMBERS -> uneven[feature] ? "arrays of several lengths" : "";
            case TEXT ->
                isName(feature)
                        ? "another text in each row"
                        : values > MOST_CATEGORIES
                                ? "more than " + MOST_CATEGORIES + " different texts"
                                : values == 0 ? "no text in any training row" : "";
        };
    }

    /** Whether each training row has a text of its own, as names and numbers of customers are. */
    private boolean isName(int feature) {
        return texts[feature] >= FEWEST_NAMES && categories.get(feature).size() == texts[feature];
    }

    String unknownSplit() {
        return unknownSplit;
    }

    /** Names of the classes; more than {@link #MOST_CATEGORIES} when there are too many. */
    List<String> labels() {
        return labels.keySet().stream().sorted(LabelName.ORDER).toList();
    }

    /** Training rows of a class. */
    long rows(String label) {
        return labels.getOrDefault(label, 0L);
    }

    /** Text of a column in training rows; more than {@link #MOST_CATEGORIES} when there is too much. */
    List<String> categories(int feature) {
        return List.copyOf(categories.get(feature));
    }

    /** Numbers in the arrays of a column. */
    int length(int feature) {
        return lengths[feature];
    }
}
