package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.split.PositionSketch;
import org.quorumsgd.data.table.column.ColumnScan;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.select.Role;
import org.quorumsgd.data.table.select.RowSplit;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.task.LabelRange;
import org.quorumsgd.model.task.Link;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.Part;
import org.quorumsgd.run.QuorumHash;

/** The statistics of a table, from a {@link StatisticsPass}. Those of its partitions are combined by {@link #plus} in any order. */
public final class TableScan implements Serializable {
    private static final long serialVersionUID = 1L;

    private final long[] counts = new long[Part.values().length];

    /** The rows of each label in each part. */
    private final TreeMap<String, long[]> labels = new TreeMap<>();

    private final ColumnScan[] columns;
    private final ColumnChecksums columnChecksums;
    private final RowSample sample = new RowSample();
    private final PositionSketch positions = new PositionSketch();

    /** The entries of {@link #labels} by the value in a row, while one partition is read. */
    private final transient Map<Object, long[]> classes = new HashMap<>();

    private long withoutLabel;
    private long badWeights;
    private long weightless;
    private final long[] labelsOutOfRange;
    private long badOffsets;
    private long skipped;
    private long checksum;
    private long sourceChecksum;
    private double lastTime = -Float.MAX_VALUE;
    private String unknownSplit = "";
    private boolean keepsRareIds;

    /** @param uncounted takes the texts that there is no room to count, with the index of their column */
    TableScan(SelectedColumns selected, ObjIntConsumer<UTF8String> uncounted) {
        columnChecksums = new ColumnChecksums(selected);
        labelsOutOfRange = new long[selected.labels().size()];
        columns = IntStream.range(0, selected.features().size())
                .mapToObj(i -> new ColumnScan(
                        selected.features().get(i), !selected.binned(), text -> uncounted.accept(text, i)))
                .toArray(ColumnScan[]::new);
    }

    /** Takes in a row of {@link SelectedColumns#select}. */
    void add(InternalRow row, StatisticsPass pass, NumberCounts numbers) {
        SelectedColumns selected = pass.columns();
        positions.add(row, Role.POSITION.place());
        if (row.isNullAt(Role.LABEL.place())) {
            boolean isSkipped = selected.roles().skipsWeightless()
                    && !row.isNullAt(Role.WEIGHT.place())
                    && row.getFloat(Role.WEIGHT.place()) == 0;
            skipped += isSkipped ? 1 : 0;
            withoutLabel += isSkipped ? 0 : 1;
            return;
        }
        long rowHash = pass.hash().of(row);
        positions.keep(pass.split().position(row, rowHash));
        Part part = pass.split().of(row, rowHash);
        boolean training = part == Part.TRAINING;
        count(row, part, selected, pass.range());
        checksum += checksum(rowHash, part.ordinal());
        long ofTime = pass.hashesTime() ? Double.doubleToLongBits(row.getDouble(Role.TIME.place())) : 0;
        sourceChecksum += checksum(RandomStreams.absorb(pass.hash().ofSource(row, rowHash), ofTime), part.ordinal());
        columnChecksums.add(row, pass.hash().ofLabel(row), selected);
        if (pass.link() == Link.SOFTMAX) {
            countClass(selected.label(row), part);
        }
        for (int i = 0; i < columns.length; i++) {
            int place = Role.placeOfFeature(i);
            if (!row.isNullAt(place)) {
                Feature feature = selected.features().get(i);
                feature.kind().scan(row, place, training, columns[i]);
                if (part == Part.TEST && feature.isDate()) {
                    columns[i].addTestDate((float) feature.kind().sample(row, place));
                }
            }
        }
        if (training && selected.binned()) {
            numbers.add(row, selected);
            double time = row.getDouble(Role.TIME.place());
            lastTime = time > lastTime && time < Float.MAX_VALUE ? time : lastTime;
        }
        if (training && sample.wants(rowHash)) {
            sample.add(
                    rowHash,
                    row,
                    selected,
                    pass.split().rule().by() == SplitBy.ENTITY ? pass.split().position(row, rowHash) : Double.NaN);
        }
    }

    /** Returns a row's term of {@link #checksum()}. */
    public static long checksum(long rowHash, int part) {
        return RandomStreams.absorb(rowHash, -1 - part);
    }

    private void count(InternalRow row, Part part, SelectedColumns selected, LabelRange range) {
        counts[part.ordinal()]++;
        float weight = row.isNullAt(Role.WEIGHT.place()) ? Float.NaN : row.getFloat(Role.WEIGHT.place());
        badWeights += weight >= 0 && Float.isFinite(weight) ? 0 : 1;
        weightless += part == Part.TRAINING && weight == 0 ? 1 : 0;
        if (part == Part.UNKNOWN) {
            unknownSplit = RowSplit.said(row);
        }
        for (int label = 0; !selected.labelIsText() && label < labelsOutOfRange.length; label++) {
            labelsOutOfRange[label] += range.contains(selected.number(row, label)) ? 0 : 1;
        }
        if (!selected.roles().offset().isEmpty()) {
            float offset = (float) selected.offset(row);
            badOffsets +=
                    Float.isFinite(offset) && (offset > 0 || !selected.roles().isExposure()) ? 0 : 1;
        }
    }

    private void countClass(Object label, Part part) {
        long[] count = classes.get(label);
        if (count == null && classes.size() <= ColumnScan.MOST_CATEGORIES) {
            count = labels.computeIfAbsent(LabelName.of(label), name -> new long[Part.values().length]);
            classes.put(label instanceof UTF8String text ? text.copy() : label, count);
        }
        if (count != null) {
            count[part.ordinal()]++;
        }
    }

    private void label(String name, long[] rows) {
        if (labels.size() <= ColumnScan.MOST_CATEGORIES || labels.containsKey(name)) {
            long[] sum = labels.computeIfAbsent(name, first -> new long[rows.length]);
            Arrays.setAll(sum, part -> sum[part] + rows[part]);
        }
    }

    TableScan plus(TableScan other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
        other.labels.forEach(this::label);
        for (int i = 0; i < columns.length; i++) {
            columns[i].add(other.columns[i]);
        }
        sample.add(other.sample);
        positions.add(other.positions);
        withoutLabel += other.withoutLabel;
        badWeights += other.badWeights;
        weightless += other.weightless;
        Arrays.setAll(labelsOutOfRange, label -> labelsOutOfRange[label] + other.labelsOutOfRange[label]);
        badOffsets += other.badOffsets;
        skipped += other.skipped;
        checksum += other.checksum;
        sourceChecksum += other.sourceChecksum;
        columnChecksums.add(other.columnChecksums);
        lastTime = Math.max(lastTime, other.lastTime);
        unknownSplit = unknownSplit.isEmpty() ? other.unknownSplit : unknownSplit;
        return this;
    }

    /** Returns the time of the newest training row, if the table has a time column. */
    public double lastTime() {
        return lastTime;
    }

    public long count(Part part) {
        return counts[part.ordinal()];
    }

    /** Returns the share of the training rows in which a feature, as it was fitted, has no value. */
    public double missingShare(int feature, Column fitted) {
        long rows = count(Part.TRAINING);
        return (double) (rows - columns[feature].rowsWithValue(fitted)) / rows;
    }

    /** Returns the number of rows whose label is missing or not finite. They are in no split. */
    public long withoutLabel() {
        return withoutLabel;
    }

    /** Returns the number of rows that are in no split because their weight is 0. */
    long skipped() {
        return skipped;
    }

    long outOfRange(int label) {
        return labelsOutOfRange[label];
    }

    /** Returns the number of rows whose offset is not finite, or whose exposure is not above 0. */
    long badOffsets() {
        return badOffsets;
    }

    /** Returns the number of rows whose weight is missing, infinite or below 0. */
    long badWeights() {
        return badWeights;
    }

    /** Returns the number of training rows whose weight is 0. */
    long weightless() {
        return weightless;
    }

    /** Returns a sum over all rows that changes with any of their values or splits, but not with their order. */
    public long checksum() {
        return checksum;
    }

    /** Returns a hash of all that is read from the rows, and of their splits. It does not depend on their order. */
    String sha256() {
        return QuorumHash.sha256(sourceChecksum);
    }

    /** Returns the {@link ColumnChecksums}. */
    public Map<String, String> columnChecksums(SelectedColumns selected) {
        return columnChecksums.byName(selected);
    }

    /** Returns a value of the split column that names no split, if there is one. */
    String unknownSplit() {
        return unknownSplit;
    }

    /** Returns the names of the classes; there are more than {@link ColumnScan#MOST_CATEGORIES} if the label has too many. */
    public List<String> labels() {
        return labels.keySet().stream().sorted(LabelName.ORDER).toList();
    }

    /** Returns the number of training rows of a class. */
    public long rows(String label) {
        long[] rows = labels.get(label);
        return rows == null ? 0 : rows[Part.TRAINING.ordinal()];
    }

    /** Returns the labels that neither a training row nor a validation row has. */
    List<String> labelsOnlyInTest() {
        return labels.entrySet().stream()
                .filter(label -> LongStream.of(label.getValue()).sum() == label.getValue()[Part.TEST.ordinal()])
                .map(Map.Entry::getKey)
                .sorted(LabelName.ORDER)
                .toList();
    }

    /** Returns the texts of a column in the training rows, as far as they were counted. */
    public List<String> categories(int feature) {
        Map<String, Long> counts = columns[feature].counts();
        long fewest =
                keepsRareIds || counts.size() <= Vocabularies.FEW_CATEGORIES ? 1 : Vocabularies.fewestStoredRows(this);
        return counts.entrySet().stream()
                .filter(each -> each.getValue() >= fewest)
                .map(Map.Entry::getKey)
                .toList();
    }

    void keepRareIds(boolean keeps) {
        keepsRareIds = keeps;
    }

    boolean keepsRareIds() {
        return keepsRareIds;
    }

    /** Returns whether there are more than twice as many training rows as different ones, as in a table of a few categories. */
    boolean isMostlyCopies() {
        return sample.distinctRows().stream().anyMatch(distinct -> 2L * distinct < count(Part.TRAINING));
    }

    public ColumnScan column(int feature) {
        return columns[feature];
    }

    public PositionSketch positions() {
        return positions;
    }

    RowSample sample() {
        return sample;
    }
}
