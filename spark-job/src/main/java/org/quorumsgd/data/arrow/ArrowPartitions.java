package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.agent.Split;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.QuorumHash;

/** A table's rows in Arrow files, some for each agent, on a file system that all machines see. */
public final class ArrowPartitions implements Serializable {
    private static final long serialVersionUID = 1L;

    private final HadoopFiles files;
    private final String directory;
    private final List<ArrowPartition> partitions;

    ArrowPartitions(HadoopFiles files, String directory, List<ArrowPartition> partitions) {
        this.files = files;
        this.directory = directory;
        this.partitions = List.copyOf(partitions);
    }

    public int agents() {
        return partitions.size();
    }

    /** Returns a hash of all rows and their splits. */
    public String sha256() {
        String checksums =
                partitions.stream().map(ArrowPartition::checksum).toList().toString();
        return QuorumHash.sha256(checksums.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the number of training rows that repeat another. */
    public long copies() {
        return partitions.stream().mapToLong(ArrowPartition::copies).sum();
    }

    public long trainingRows(int agent) {
        return partitions.get(agent).trainingRows();
    }

    public DataFile training(int agent) {
        return file(agent, KeyedRows.TRAINING);
    }

    public DataFile heldOut(int agent, Split split) {
        return file(agent, split == Split.TEST ? KeyedRows.TEST : KeyedRows.VALIDATION);
    }

    private DataFile file(int agent, int split) {
        return files.file(new Path(directory, partitions.get(agent).file(split)));
    }
}
