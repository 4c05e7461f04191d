package org.quorumsgd.data.table.partition;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.data.split.SpreadCopies;
import org.quorumsgd.data.table.scan.Moments;
import org.quorumsgd.data.table.scan.TableScan;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.Part;

/**
 * One piece of an agent's rows.
 *
 * @param files where it is
 * @param moments of the first values of the training rows, which begin with label and weight
 * @param labels the moments of their labels
 * @param sample the training rows with the smallest random keys, with their headers
 * @param checksum see {@link TableScan#checksum()}
 * @param sha256 of all its records, in their order
 */
record AgentPart(
        DealtTable.Piece files,
        Moments moments,
        LabelScaling labels,
        TreeMap<Long, float[]> sample,
        long checksum,
        String sha256)
        implements Serializable {
    /**
     * Writes the rows, which come in their order.
     *
     * @param numbers of how many values the moments are taken
     * @param labels is empty, and takes in the training rows
     * @param sampled how many training rows are returned
     * @param length see {@link RecordFile}
     */
    static AgentPart write(
            Iterator<InternalRow> rows,
            Function<InternalRow, byte[]> records,
            int numbers,
            LabelScaling labels,
            PopulationSample drawing,
            int sampled,
            int length,
            HadoopFiles files,
            String directory,
            String name)
            throws IOException {
        String[] names = {name + ".training", name + ".validation", name + ".test"};
        Moments moments = new Moments(numbers);
        TreeMap<Long, float[]> sample = new TreeMap<>();
        long largest = Long.MAX_VALUE;
        long training = 0;
        long bytes = 0;

        long copies = 0;

        long checksum = 0;
        MessageDigest digest = DigestUtils.getSha256Digest();
        try (OutputStream forTraining = open(files, directory, names[0]);
                OutputStream forValidation = open(files, directory, names[1]);
                OutputStream forTest = open(files, directory, names[2])) {
            while (rows.hasNext()) {
                InternalRow row = rows.next();
                Part part = Part.values()[row.getInt(TableDealer.PART)];
                byte[] record = records.apply(row);
                digest.update((byte) part.ordinal());
                digest.update(record);
                checksum += TableScan.checksum(row.getLong(TableDealer.HASH), part.ordinal());
                OutputStream out = switch (part) {
                    case TRAINING -> forTraining;
                    case VALIDATION -> forValidation;
                    case TEST -> forTest;
                    case UNKNOWN -> throw TableDealer.changedSource();
                };
                if (length == RecordFile.VARYING) {
                    new DataOutputStream(out).writeInt(Integer.reverseBytes(record.length / Float.BYTES));
                }
                out.write(record);
                if (part == Part.TRAINING) {
                    training++;
                    bytes += record.length;
                    copies += SpreadCopies.isFurtherCopy(row) ? 1 : 0;
                    float[] values = RecordCoder.floats(record);
                    labels.add(values);
                    long key =
                            drawing.key(RandomStreams.absorb(row.getLong(TableDealer.HASH), -1000 - training), values);
                    if (key <= largest) {
                        sample.put(key, values);
                    }
                    if (sample.size() > sampled) {
                        largest = sample.pollLastEntry().getKey();
                    }
                    for (int j = 0; j < numbers; j++) {
                        moments.add(j, values[j], 1);
                    }
                }
            }
        }
        return new AgentPart(
                new DealtTable.Piece(names[0], names[1], names[2], training, bytes, copies),
                moments,
                labels,
                sample,
                checksum,
                HexFormat.of().formatHex(digest.digest()));
    }

    private static OutputStream open(HadoopFiles files, String directory, String name) throws IOException {
        return new BufferedOutputStream(files.create(directory, name), 1 << 16);
    }

    static String sha256(byte[] bytes) {
        return DigestUtils.sha256Hex(bytes);
    }
}
