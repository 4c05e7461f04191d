package org.quorumsgd.data.table.partition;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.split.SpreadCopies;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.data.table.select.Role;
import org.quorumsgd.data.table.select.RowHash;
import org.quorumsgd.data.table.select.RowSplit;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.compat.Seqs;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.Part;

/**
 * Sends every row to its agent, by its hash, and has the agents' rows written in the order of {@link SpreadCopies}.
 *
 * @param coder holds the vocabularies, which each executor receives and indexes once
 */
record TableDealer(Broadcast<RecordCoder> coder, RowHash hash, RowSplit split)
        implements java.io.Serializable, AutoCloseable {
    static final int HASH = 0;
    static final int PART = 1;
    static final int RECORD = 2;

    /** The position of the row's entity, if the table is split by entities. */
    static final int ENTITY = 3;

    private static final StructType DEALT = new StructType()
            .add("hash", DataTypes.LongType)
            .add("part", DataTypes.IntegerType)
            .add("record", DataTypes.BinaryType)
            .add("entity", DataTypes.DoubleType);

    static boolean isTraining(InternalRow dealt) {
        return dealt.getInt(PART) == Part.TRAINING.ordinal();
    }

    static InvalidInputException changedSource() {
        return InvalidInputException.of(
                "Invalid table: its rows changed between two readings (expected the same rows each time;"
                        + " write the query's result to files, or wait until the table is complete)");
    }

    /** Returns the records in pieces, whose number is a multiple of the agents. Jobs on them share one scan of the table. */
    JavaRDD<InternalRow> shuffled(Dataset<Row> selected, int pieces) {
        return SpreadCopies.of(coded(selected), pieces);
    }

    /**
     * Writes the pieces. Piece i belongs to agent i mod p; see {@link AgentPart#write}.
     *
     * @param directory that all machines see
     */
    List<AgentPart> deal(
            JavaRDD<InternalRow> shuffled,
            Broadcast<TargetEncoding> encoding,
            int numbers,
            PopulationSample sample,
            int length,
            HadoopFiles files,
            String directory) {
        int pieces = shuffled.getNumPartitions();
        return shuffled.mapPartitionsWithIndex(
                        (piece, rows) -> List.of(AgentPart.write(
                                        rows,
                                        encoding.value().records(),
                                        numbers,
                                        coder.value().labelScaling(pieces),
                                        sample,
                                        sample.sizeOfAPiece(pieces),
                                        length,
                                        files,
                                        directory,
                                        "piece-" + piece + "-"
                                                + TaskContext.get().taskAttemptId()))
                                .iterator(),
                        true)
                .collect();
    }

    private Dataset<Row> coded(Dataset<Row> selected) {
        RDD<InternalRow> records = selected.queryExecution()
                .toRdd()
                .toJavaRDD()
                // A filter in SQL would make Spark generate other code than for the statistics pass, which the JVM has
                // compiled by now.
                .filter(row -> !row.isNullAt(Role.LABEL.place()))
                .mapPartitions(this::records)
                .rdd();
        return SparkLine.table(selected.sparkSession(), records, DEALT);
    }

    /** See {@link TablePartitioner#test}. */
    Dataset<Row> test(Dataset<Row> selected, int agents, Task task) {

        StructType schema = new StructType();
        for (String label : TablePartitioner.testLabels(task)) {
            schema = schema.add(label, task.classes().isEmpty() ? DataTypes.DoubleType : DataTypes.StringType);
        }
        schema = schema.add(TablePartitioner.NUMBERS, DataTypes.createArrayType(DataTypes.FloatType, false))
                .add(TablePartitioner.WEIGHT, DataTypes.FloatType);
        List<String> names = new ArrayList<>(task.classes());
        RecordHeader header = coder.value().header();
        return coded(selected)
                .filter(functions.col("part").equalTo(Part.TEST.ordinal()))
                .repartition(agents, functions.col("hash"))
                .sortWithinPartitions("hash", "record")
                .map((MapFunction<Row, Row>) row -> decoded(row.getAs(RECORD), header, names), Encoders.row(schema));
    }

    private static Row decoded(byte[] record, RecordHeader header, List<String> classes) {
        float[] values = RecordCoder.floats(record);
        List<Object> row = new ArrayList<>();
        for (int j = 0; j < header.labels(); j++) {
            double label = header.label(values, j);

            row.add(classes.isEmpty() ? (Object) label : classes.get((int) label));
        }
        row.add(Seqs.wrapping(Arrays.copyOfRange(values, header.length(), values.length)));
        row.add(values[RecordHeader.WEIGHT]);
        return RowFactory.create(row.toArray());
    }

    private Iterator<InternalRow> records(Iterator<InternalRow> rows) {
        RecordCoder here = coder.value();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rows.hasNext();
            }

            @Override
            public InternalRow next() {
                InternalRow row = rows.next();
                long at = hash.of(row);
                return new GenericInternalRow(new @Nullable Object[] {
                    at,
                    split.of(row, at).ordinal(),
                    here.bytes(row),
                    split.rule().by() == SplitBy.ENTITY ? (Object) split.position(row, at) : null
                });
            }
        };
    }

    @Override
    public void close() {
        coder.destroy();
    }
}
