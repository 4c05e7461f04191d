package org.quorumsgd.data.split;

import static org.quorumsgd.data.reading.TableReading.quoted;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.XXH64;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.FractionalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.data.reading.MergeTree;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.run.SplitRule;

/**
 * Finds an id whose rows share their label, as a patient's visits share a diagnosis. Rows that are held out at random would then have their
 * answer among the training rows. One pass keeps two rows of each id with one of the smallest hashes, so the order of the rows does not matter.
 */
final class EntitySearch {
    private static final int SAMPLED_IDS = 2048;
    private static final int MOST_COLUMNS = 256;

    /** So many of the pairs of rows must differ in their label when they are of different ids. */
    private static final int FEWEST_DIFFERENCES = 10;

    /** Within ids, one in so many of these may differ. */
    private static final int DIFFERENCES_OF_AN_EXCEPTION = 10;

    /** The same for a number, which may be a measurement that predicts the label well. */
    private static final int DIFFERENCES_AMONG_NUMBERS = 50;

    /** With fewer ids for each class, whole classes would be held out. */
    private static final int IDS_OF_A_CLASS = 5;

    private EntitySearch() {}

    /**
     * Returns the column with the most rows for each value, among those of such ids.
     *
     * @param random the rule that tells different rows apart
     * @param labels the first is compared
     */
    static Optional<String> in(Dataset<Row> table, SplitRule random, List<String> labels, boolean hasClasses) {
        List<StructField> fields = random.columns().stream()
                .filter(name -> !labels.contains(name))
                .map(table.schema()::apply)
                .filter(field -> field.dataType() instanceof StringType || Positions.isNumber(field.dataType()))
                .sorted(Comparator.comparing(field -> field.dataType() instanceof FractionalType))
                .limit(MOST_COLUMNS)
                .toList();
        if (fields.isEmpty()) {
            return Optional.empty();
        }
        StructField label = table.schema().apply(labels.get(0));
        Column[] selected = Stream.concat(
                        fields.stream().map(EntitySearch::value),
                        Stream.of(Positions.of(table.schema(), random), functions.xxhash64(quoted(label.name()))))
                .toArray(Column[]::new);
        boolean[] isText = new boolean[fields.size()];
        IntStream.range(0, isText.length).forEach(i -> isText[i] = fields.get(i).dataType() instanceof StringType);
        List<Ids> found = TaskErrors.unwrapped(() -> {
            var parts = table.filter(Positions.isPresent(label))
                    .select(selected)
                    .queryExecution()
                    .toRdd()
                    .toJavaRDD()
                    .mapPartitions(rows -> {
                        List<Ids> part = new ArrayList<>();
                        IntStream.range(0, isText.length).forEach(i -> part.add(new Ids()));
                        rows.forEachRemaining(row -> add(row, isText, part));
                        return List.of(part).iterator();
                    });
            return parts.getNumPartitions() == 0
                    ? List.<Ids>of()
                    : parts.treeReduce(EntitySearch::merged, MergeTree.depth(parts));
        });
        return IntStream.range(0, found.size())
                .filter(i -> found.get(i)
                        .shareLabels(hasClasses, isText[i] ? DIFFERENCES_OF_AN_EXCEPTION : DIFFERENCES_AMONG_NUMBERS))
                .boxed()
                .min(Comparator.comparingDouble(i -> -found.get(i).meanRows()))
                .map(i -> fields.get(i).name());
    }

    private static Column value(StructField field) {
        Column column = quoted(field.name());
        if (field.dataType() instanceof StringType) {
            return column;
        }
        if (field.dataType() instanceof FractionalType) { // pandas makes doubles of ids with gaps
            return functions.when(
                    functions.rint(column).equalTo(column).and(Positions.isPresent(field)), functions.xxhash64(column));
        }
        return functions.when(
                column.isNotNull(),
                functions.xxhash64(field.dataType() instanceof IntegralType ? column.cast("long") : column));
    }

    private static void add(InternalRow row, boolean[] isText, List<Ids> columns) {
        double position = row.getDouble(isText.length);
        long label = row.getLong(isText.length + 1);
        for (int i = 0; i < isText.length; i++) {
            Ids ids = columns.get(i);
            if (row.isNullAt(i) || (isText[i] && row.getUTF8String(i).numBytes() == 0)) {
                ids.gaps++;
            } else {
                ids.filled++;
                long hash = isText[i] ? XXH64.hashUTF8String(row.getUTF8String(i), 0) : row.getLong(i);
                if (hash <= ids.largest) {
                    ids.add(hash, new Id(position, label));
                }
            }
        }
    }

    private static List<Ids> merged(List<Ids> into, List<Ids> from) {
        for (int i = 0; i < into.size(); i++) {
            into.get(i).gaps += from.get(i).gaps;
            into.get(i).filled += from.get(i).filled;
            from.get(i).sampled.forEach(into.get(i)::add);
        }
        return into;
    }

    /** The rows of one value, and the labels of those with the lowest and the highest position. */
    private static final class Id implements Serializable {
        private static final long serialVersionUID = 1L;

        private long rows = 1;
        private double lowest;
        private double highest;
        private long first;
        private long last;

        Id(double position, long label) {
            lowest = position;
            highest = position;
            first = label;
            last = label;
        }

        /** Labels that differ beyond a float have one position, and their order must not decide. */
        Id plus(Id other) {
            rows += other.rows;
            if (other.lowest < lowest || (other.lowest == lowest && other.first < first)) {
                lowest = other.lowest;
                first = other.first;
            }
            if (other.highest > highest || (other.highest == highest && other.last > last)) {
                highest = other.highest;
                last = other.last;
            }
            return this;
        }
    }

    /** The sampled values of one column, by their hashes. */
    private static final class Ids implements Serializable {
        private static final long serialVersionUID = 1L;

        private final TreeMap<Long, Id> sampled = new TreeMap<>();
        private long largest = Long.MAX_VALUE;
        private long gaps;
        private long filled;

        void add(long hash, Id id) {
            sampled.merge(hash, id, Id::plus);
            if (sampled.size() > SAMPLED_IDS) {
                sampled.pollLastEntry();
                largest = sampled.lastKey();
            }
        }

        double meanRows() {
            return sampled.values().stream().mapToLong(id -> id.rows).average().orElse(0);
        }

        /** Copies of one row show nothing, unless most rows are copies, which the split would otherwise spread. */
        boolean shareLabels(boolean hasClasses, int differences) {
            List<Id> copied = sampled.values().stream()
                    .filter(id -> id.rows > 1 && id.lowest == id.highest)
                    .toList();
            return shareLabels(
                            sampled.values().stream()
                                    .filter(id -> id.lowest < id.highest)
                                    .toList(),
                            0.1,
                            hasClasses,
                            differences)
                    || shareLabels(copied, 0.5, hasClasses, differences);
        }

        /** @param share of all rows that these ids must hold */
        private boolean shareLabels(List<Id> ids, double share, boolean hasClasses, int differences) {
            long within = ids.stream().filter(id -> id.first != id.last).count();
            long between = IntStream.range(1, ids.size())
                    .filter(i -> ids.get(i - 1).first != ids.get(i).last)
                    .count();
            long classes = hasClasses
                    ? ids.stream().mapToLong(id -> id.first).distinct().count()
                    : 1;
            return between >= Math.max(FEWEST_DIFFERENCES, differences * within)
                    && ids.size() >= IDS_OF_A_CLASS * classes
                    && ids.stream().mapToLong(id -> id.rows).sum() / share * filled
                            >= meanRows() * sampled.size() * (filled + gaps);
        }
    }
}
