package org.quorumsgd.arrow;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.io.HadoopFiles;

/**
 * The rows of one agent, in one Arrow file for each split.
 *
 * @param name with which the names of its files begin
 * @param checksum see {@link KeyedRows#checksum}
 */
record ArrowPartition(String name, long trainingRows, long checksum) implements Serializable {

    static ArrowPartition write(
            Iterator<InternalRow> rows, StructType schema, HadoopFiles files, String directory, int agent)
            throws IOException {
        ArrowPartition empty =
                new ArrowPartition("agent-" + agent + "-" + TaskContext.get().taskAttemptId(), 0, 0);
        long trainingRows = 0;
        long checksum = 0;
        try (ArrowOutput training = empty.create(KeyedRows.TRAINING, schema, files, directory);
                ArrowOutput validation = empty.create(KeyedRows.VALIDATION, schema, files, directory);
                ArrowOutput test = empty.create(KeyedRows.TEST, schema, files, directory)) {
            List<ArrowOutput> outputs = List.of(training, validation, test);
            while (rows.hasNext()) {
                InternalRow row = rows.next();
                int split = row.getInt(KeyedRows.SPLIT);
                outputs.get(split).write(KeyedRows.values(row.getBinary(KeyedRows.VALUES), schema));
                trainingRows += split == KeyedRows.TRAINING ? 1 : 0;
                checksum += KeyedRows.checksum(row);
            }
        }
        return new ArrowPartition(empty.name, trainingRows, checksum);
    }

    String file(int split) {
        return name + "-" + split + ".arrows";
    }

    private ArrowOutput create(int split, StructType schema, HadoopFiles files, String directory) throws IOException {
        return new ArrowOutput(schema, new BufferedOutputStream(files.create(directory, file(split)), 1 << 16));
    }
}
