package org.quorumsgd.data.arrow;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.split.SpreadCopies;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * The rows of one agent, in one Arrow file for each split.
 *
 * @param name with which the names of its files begin
 * @param copies the training rows that repeat another
 * @param checksum see {@link KeyedRows#checksum}
 */
record ArrowPartition(String name, long trainingRows, long copies, long checksum) implements Serializable {

    /** Adds the id as a last column, which {@code rows.py} hides from the user's functions. */
    static StructType withId(StructType schema, Optional<String> id) {
        return id.map(name -> schema.add("_quorum_id:" + name, DataTypes.StringType))
                .orElse(schema);
    }

    /** @param written the schema {@link #withId} */
    static ArrowPartition write(
            Iterator<InternalRow> rows,
            StructType schema,
            StructType written,
            HadoopFiles files,
            String directory,
            int agent)
            throws IOException {
        ArrowPartition empty =
                new ArrowPartition("agent-" + agent + "-" + TaskContext.get().taskAttemptId(), 0, 0, 0);
        long trainingRows = 0;
        long copies = 0;
        long checksum = 0;
        try (ArrowOutput training = empty.create(KeyedRows.TRAINING, written, files, directory);
                ArrowOutput validation = empty.create(KeyedRows.VALIDATION, written, files, directory);
                ArrowOutput test = empty.create(KeyedRows.TEST, written, files, directory)) {
            List<ArrowOutput> outputs = List.of(training, validation, test);
            while (rows.hasNext()) {
                InternalRow row = rows.next();
                int split = row.getInt(KeyedRows.SPLIT);
                UnsafeRow values = KeyedRows.values(row.getBinary(KeyedRows.VALUES), schema);
                InternalRow id = new GenericInternalRow(new Object[] {row.getUTF8String(KeyedRows.ID)});
                outputs.get(split).write(new JoinedRow(values, id), values.getSizeInBytes());
                trainingRows += split == KeyedRows.TRAINING ? 1 : 0;
                copies += split == KeyedRows.TRAINING && SpreadCopies.isFurtherCopy(row) ? 1 : 0;
                checksum += KeyedRows.checksum(row);
            }
        }
        return new ArrowPartition(empty.name, trainingRows, copies, checksum);
    }

    String file(int split) {
        return name + "-" + split + ".arrows";
    }

    private ArrowOutput create(int split, StructType schema, HadoopFiles files, String directory) throws IOException {
        return new ArrowOutput(schema, new BufferedOutputStream(files.create(directory, file(split)), 1 << 16));
    }
}
