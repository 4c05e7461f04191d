package org.quorumsgd.data.table.scan;

import static org.apache.spark.sql.functions.col;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.run.Part;
import scala.Tuple2;

/**
 * Counts the values of codes and of large text columns, with one shuffle for each kind.
 *
 * @param found what the partitions of a {@link StatisticsPass} have yielded
 */
record ValueCounter(SparkSession session, JavaRDD<Serializable> found, TableScan scan) {
    CountedValues count(int[] largeTexts, List<Slot> codes) {
        JavaRDD<TextCounts> blocks =
                JavaSparkContext.fromSparkContext(found.context()).emptyRDD();
        if (largeTexts.length > 0) {
            blocks = blocks.union(ofTexts(largeTexts));
        }
        if (!codes.isEmpty()) {
            blocks = blocks.union(ofCodes(codes, largeTexts.length));
        }
        return new CountedValues(
                Stream.concat(IntStream.of(largeTexts).mapToObj(feature -> new Slot(feature, 0)), codes.stream())
                        .toList(),
                blocks);
    }

    private JavaRDD<TextCounts> ofCodes(List<Slot> slots, long first) {
        JavaPairRDD<Long, LongSums> counts = found.filter(each -> each instanceof NumberCounts)
                .flatMapToPair(each -> IntStream.range(0, slots.size())
                        .mapToObj(i -> new Tuple2<>(first + i, ((NumberCounts) each).of(slots.get(i))))
                        .iterator());
        Map<Long, Integer> most = LongStream.range(first, first + slots.size())
                .boxed()
                .collect(Collectors.toMap(column -> column, column -> Vocabularies.MOST_CATEGORIES));
        return new FrequentSums(scan.count(Part.TRAINING), 0, Vocabularies.fewestRowsOfAnId(scan), most)
                .onExecutors(counts)
                .map(bucket -> {
                    TextCounts block = new TextCounts();
                    LongSums keys = bucket._2();
                    for (int entry = 0; entry < keys.size(); entry++) {
                        block.add(
                                bucket._1().intValue(),
                                UTF8String.fromString(Long.toString(keys.key(entry))),
                                keys.sum(entry, 0));
                    }
                    return block;
                });
    }

    private JavaRDD<TextCounts> ofTexts(int[] features) {
        Dataset<Row> frequent = SparkLine.table(
                        session,
                        found.filter(each -> !(each instanceof NumberCounts))
                                .flatMap(each -> texts(each, features).iterator())
                                .rdd(),
                        TextCounts.SCHEMA)
                .groupBy("feature", "text")
                .agg(functions.sum("rows").as("rows"))
                .filter(col("rows").geq(Vocabularies.fewestRows(scan)));

        return frequent.queryExecution()
                .toRdd()
                .toJavaRDD()
                .mapPartitions(rows -> Stream.generate(() -> block(rows, features))
                        .takeWhile(block -> block.bytes() > 0)
                        .iterator());
    }

    private static TextCounts block(Iterator<InternalRow> rows, int[] features) {
        TextCounts block = new TextCounts();
        while (block.bytes() < StatisticsPass.BLOCK_BYTES && rows.hasNext()) {
            InternalRow row = rows.next();
            block.add(Arrays.binarySearch(features, row.getInt(0)), row.getUTF8String(1), row.getLong(2));
        }
        return block;
    }

    private static List<InternalRow> texts(Serializable found, int[] features) {
        List<InternalRow> rows = new ArrayList<>();
        if (found instanceof TextCounts uncounted) {
            uncounted.forEach((feature, text, count) -> rows.add(TextCounts.row(feature, text, count)));
        } else {
            for (int feature : features) {
                ((TableScan) found)
                        .column(feature)
                        .forEachText((text, count) -> rows.add(TextCounts.row(feature, text, count)));
            }
        }
        return rows;
    }
}
