package org.quorumsgd.data.table.partition;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.data.table.scan.FrequentSums;
import org.quorumsgd.data.table.scan.LabelTargets;
import org.quorumsgd.data.table.scan.LongSums;
import org.quorumsgd.data.table.scan.TableScan;
import org.quorumsgd.data.table.scan.Vocabularies;
import org.quorumsgd.model.features.Cell;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Day;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.run.Part;
import scala.Tuple2;

/**
 * Computes the {@link LabelStatistics} from the records of the training rows, and writes them into all records. The {@link Folds} keep a row's own
 * label, and with a time column all later ones, from its features.
 *
 * @param classWeights by which the records' weights have been multiplied
 * @param sums by the index of their derived column; empty until {@link #fitted}
 * @param storedIds the number of categories that the model keeps, by the index of each column that loses some
 */
@DefaultSerializer(JavaSerializer.class) // Kryo cannot read unmodifiable lists
record TargetEncoding(
        Preprocessing preprocessing,
        RecordHeader header,
        LabelTargets targets,
        List<Double> classWeights,
        Folds folding,
        Map<Integer, Sums> sums,
        Map<Integer, Integer> storedIds)
        implements Serializable {

    /** So many of the folds get no statistics of their day or time. From them the network learns to predict days that it has not seen. */
    private static final double WITHOUT_DAY = 0.3;

    /** Weights and labels are summed as multiples of its inverse. */
    static final double FIXED_POINT = 1 << 24;

    /** A grid is only there if its cells differ much, so their means are shrunk less. */
    private static final double PRIOR_ROWS_OF_A_CELL = 2;

    private static final int ENTRIES_OF_A_BLOCK = 1 << 19;

    /** The rows, the weight and the weighted targets of each value, and the part of them that is {@link Folds#hidden hidden} from each fold. */
    record Sums(LongSums ofValues, LongSums hidden, long fewestRows, double priorRows) implements Serializable {}

    /** Returns the indices of the statistics among the derived columns. */
    private int[] columns() {
        return IntStream.range(0, preprocessing.derived().size())
                .filter(i -> preprocessing.derived().get(i) instanceof LabelStatistics)
                .toArray();
    }

    private LabelStatistics column(int index) {
        return (LabelStatistics) preprocessing.derived().get(index);
    }

    /**
     * Returns the sums of each value in each fold, by the index of their derived column.
     *
     * @param dealt the sorted rows of {@link TableDealer}
     */
    Map<Long, LongSums> count(JavaRDD<InternalRow> dealt, TableScan scan) {
        if (columns().length == 0) {
            return Map.of();
        }
        TargetEncoding light = new TargetEncoding(
                preprocessing.withoutVocabularies(), header, targets, classWeights, folding, Map.of(), Map.of());
        Map<Long, Integer> most = IntStream.of(columns())
                .boxed()
                .collect(Collectors.toMap(
                        Integer::longValue, i -> hasRoomForAll(column(i)) ? Integer.MAX_VALUE : mostValues(column(i))));
        return new FrequentSums(scan.count(Part.TRAINING), Folds.BITS, Vocabularies.fewestRowsOfAnId(scan), most)
                .of(dealt.mapPartitions(light::blocks).flatMapToPair(List::iterator));
    }

    /**
     * Returns the encoding with its statistics.
     *
     * @param kept what {@link #count} has found. The statistics of a column that is not in it are all 0.
     */
    TargetEncoding fitted(Map<Long, LongSums> kept, TableScan scan) {
        Map<Integer, Sums> all = new HashMap<>();
        List<Derived> derived = new ArrayList<>(preprocessing.derived());
        for (int i : columns()) {
            LongSums found = Optional.ofNullable(kept.get((long) i))
                    .filter(ofFolds -> isEverVisible(ofFolds, Vocabularies.fewestStoredRows(scan)))
                    .orElseGet(() -> new LongSums(2 + targets.count()));
            Sums own = new Sums(
                    found.merged(Folds.BITS),
                    folding.hidden(found),
                    Vocabularies.fewestStoredRows(scan),
                    isOfCells(column(i)) ? PRIOR_ROWS_OF_A_CELL : LabelTargets.PRIOR_ROWS);
            all.put(i, own);
            derived.set(i, table(column(i), own));
        }
        return new TargetEncoding(
                preprocessing.withDerived(derived), header, targets, classWeights, folding, all, Map.of());
    }

    /** If no row may see enough others of its value, training sees only zeros, and so must scoring. */
    private boolean isEverVisible(LongSums ofFolds, long fewestRows) {
        LongSums values = ofFolds.merged(Folds.BITS);
        LongSums hidden = folding.hidden(ofFolds);
        return IntStream.range(0, ofFolds.size()).anyMatch(entry -> {
            long value = ofFolds.key(entry) >> Folds.BITS;
            int fold = (int) (ofFolds.key(entry) - (value << Folds.BITS));
            return values.sum(values.find(value), 0) - hidden.sum(folding.find(hidden, value, fold), 0) >= fewestRows;
        });
    }

    /** Returns the encoding whose records have only the ids of a preprocessing that has lost its rare ones. */
    TargetEncoding storing(Preprocessing stored) {
        List<Column> counted = preprocessing.allColumns();
        List<Column> kept = stored.allColumns();
        Map<Integer, Integer> sizes = IntStream.range(0, kept.size())
                .filter(i -> kept.get(i).categories().size()
                        < counted.get(i).categories().size())
                .boxed()
                .collect(Collectors.toMap(i -> i, i -> kept.get(i).categories().size()));
        return new TargetEncoding(stored, header, targets, classWeights, folding, sums, sizes);
    }

    /** Does the same for a preprocessing that has its statistics, and keeps them. */
    TargetEncoding refitted(Map<Long, LongSums> found, TableScan scan) {
        Map<Long, LongSums> kept = new HashMap<>(found);
        kept.keySet().removeIf(index -> column(index.intValue()).keys().length == 0);
        return new TargetEncoding(
                preprocessing, header, targets, classWeights, folding, fitted(kept, scan).sums, Map.of());
    }

    /** Returns the same without the texts of categories, which {@link #records} does not need. */
    TargetEncoding withoutCategories() {
        Preprocessing bare = preprocessing.withoutVocabularies();
        List<Derived> derived = new ArrayList<>(bare.derived());
        IntStream.of(columns()).forEach(i -> derived.set(i, column(i)));
        return new TargetEncoding(bare.withDerived(derived), header, targets, classWeights, folding, sums, storedIds);
    }

    private int mostValues(LabelStatistics of) {
        return targets.mostValues(IntStream.of(columns())
                .filter(i -> column(i).sources().size() == of.sources().size() && isOfCells(column(i)) == isOfCells(of))
                .count());
    }

    /** A limit holds for each bucket of {@link FrequentSums}, and so could drop values for which there is room. */
    private boolean hasRoomForAll(LabelStatistics of) {
        return of.sources().size() == 1
                && !isOfCells(of)
                && preprocessing
                                .allColumns()
                                .get(of.sources().get(0))
                                .categories()
                                .size()
                        < mostValues(of);
    }

    private Iterator<List<Tuple2<Long, LongSums>>> blocks(Iterator<InternalRow> rows) {
        ToIntBiFunction<InternalRow, float[]> folds = folding.ofPartition();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rows.hasNext();
            }

            @Override
            public List<Tuple2<Long, LongSums>> next() {
                return block(rows, folds);
            }
        };
    }

    private List<Tuple2<Long, LongSums>> block(
            Iterator<InternalRow> rows, ToIntBiFunction<InternalRow, float[]> folds) {
        RecordLayout layout = preprocessing.layout();
        List<Tuple2<Long, LongSums>> block = IntStream.of(columns())
                .mapToObj(i -> new Tuple2<>((long) i, new LongSums(2 + targets.count())))
                .toList();
        for (int entries = 0; entries < ENTRIES_OF_A_BLOCK && rows.hasNext(); entries += block.size()) {
            InternalRow row = rows.next();
            if (TableDealer.isTraining(row)) {
                float[] record = RecordCoder.floats(row.getBinary(TableDealer.RECORD));
                int fold = folds.applyAsInt(row, record);
                long[] terms = terms(record, layout);
                for (Tuple2<Long, LongSums> each : block) {
                    long key = column(each._1().intValue()).key(layout, record, header.length());
                    if (key != LabelStatistics.UNKNOWN) {
                        each._2().add(key << Folds.BITS | fold, terms, 0);
                    }
                }
            }
        }
        return block;
    }

    private long[] terms(float[] record, RecordLayout layout) {
        double[] labels = new double[header.labels()];
        Arrays.setAll(labels, label -> header.label(record, label));
        int last = layout.begin(preprocessing.columns().size() - 1, record, header.length());
        double offset = targets.roles().subtractsOffset()
                ? ExactOffset.value(record, last)
                : layout.hasOffset() ? record[last] : 0;
        double weight = targets.weight(
                record[RecordHeader.WEIGHT] / (classWeights.isEmpty() ? 1 : classWeights.get((int) labels[0])), offset);
        long[] terms = new long[2 + targets.count()];
        Arrays.setAll(
                terms,
                j -> j == 0
                        ? 1
                        : Math.round(FIXED_POINT * weight * (j == 1 ? 1 : targets.value(j - 2, labels, offset))));
        return terms;
    }

    /** A warm start keeps the inherited numbers of the values of which it has less than a quarter of the rows, as far as there is room. */
    private LabelStatistics table(LabelStatistics inherited, Sums of) {
        LongSums own = of.ofValues;
        long[] keys = IntStream.range(0, own.size())
                .filter(entry -> own.sum(entry, 0) >= of.fewestRows)
                .mapToLong(own::key)
                .limit(mostValues(inherited))
                .sorted()
                .toArray();
        int width = inherited.column().numbers();
        float[] values = new float[keys.length * width];
        for (int i = 0; i < keys.length; i++) {
            inherited.write(keys[i], values, i * width);
            int entry = own.find(keys[i]);
            if (4.0 * own.sum(entry, 0) >= StrictMath.expm1(values[i * width])) {
                write(of, entry, -1, values, i * width);
            }
        }
        return inherited.with(keys, values);
    }

    /** Writes the numbers of a value's entry less those of a hidden one. They are rounded, which makes the saved model smaller. */
    private void write(Sums of, int value, int fold, float[] to, int at) {
        long rows = of.ofValues.sum(value, 0) - of.hidden.sum(fold, 0);
        double weight = (of.ofValues.sum(value, 1) - of.hidden.sum(fold, 1)) / FIXED_POINT;
        for (int j = 0; j <= targets.count(); j++) {
            double sum = (of.ofValues.sum(value, 1 + j) - of.hidden.sum(fold, 1 + j)) / FIXED_POINT;
            double number = rows < of.fewestRows
                    ? 0
                    : j == 0 ? StrictMath.log1p((double) rows) : targets.statistic(j - 1, sum, weight, of.priorRows);
            to[at + j] = (float) (Math.round(1000 * number) / 1000.0);
        }
    }

    /** Returns the function that gives each row of one partition, in their order, its complete record. */
    Function<InternalRow, byte[]> records() {
        if (sums.isEmpty()) {
            return row -> row.getBinary(TableDealer.RECORD);
        }
        Set<Integer> ofTimes =
                sums.keySet().stream().filter(i -> mayBeOfTimes(column(i))).collect(Collectors.toSet());
        RecordLayout layout = preprocessing.layout();
        ToIntBiFunction<InternalRow, float[]> folds = folding.ofPartition();
        return row -> {
            float[] record = RecordCoder.floats(row.getBinary(TableDealer.RECORD));
            int fold = folds.applyAsInt(row, record);
            storedIds.forEach((column, size) -> {
                int at = layout.begin(column, record, header.length());
                record[at] = record[at] >= size ? Column.UNSEEN : record[at];
            });
            sums.forEach((i, of) -> {
                long key = column(i).key(layout, record, header.length());
                int at = layout.begin(preprocessing.columns().size() + i, record, header.length());
                if (fold == Folds.NONE) {
                    column(i).write(key, record, at);
                } else if (fold < WITHOUT_DAY * folding.count() && ofTimes.contains(i)) {
                    column(i).write(LabelStatistics.UNKNOWN, record, at);
                } else {
                    int value = of.ofValues.find(key);
                    write(of, value, value < 0 ? -1 : folding.find(of.hidden, key, fold), record, at);
                }
            });
            return RecordCoder.bytes(record);
        };
    }

    private boolean isOfCells(LabelStatistics statistics) {
        return !preprocessing.cellsOf(statistics).isEmpty();
    }

    /** A single number with a grid is often a time or a serial number. */
    private boolean mayBeOfTimes(LabelStatistics statistics) {
        List<Cell> cells = preprocessing.cellsOf(statistics);
        if (!cells.isEmpty()) {
            return !header.timed()
                    && (cells.size() == 1
                            || cells.stream()
                                    .anyMatch(cell -> preprocessing
                                            .columns()
                                            .get(cell.source())
                                            .isDate()));
        }
        int source = statistics.sources().get(0) - preprocessing.columns().size();
        return source >= 0 && preprocessing.derived().get(source) instanceof Day;
    }
}
