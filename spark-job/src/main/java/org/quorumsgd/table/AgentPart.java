package org.quorumsgd.table;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Iterator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.data.DealtTable;
import org.quorumsgd.data.io.HadoopFiles;

/**
 * What one agent got.
 *
 * @param files where it is
 * @param moments of the label and then of each number, over the training rows
 * @param sha256 of all its records, in their order
 */
record AgentPart(DealtTable.Part files, long trainingRows, Moments moments, String sha256) implements Serializable {
    /** Writes one agent's rows, which come in their order. */
    static AgentPart write(Iterator<InternalRow> rows, int numbers, HadoopFiles files, String directory, String name)
            throws IOException {
        DealtTable.Part names = new DealtTable.Part(name + ".training", name + ".validation", name + ".test");
        Moments moments = new Moments(numbers);
        long training = 0;
        MessageDigest digest = newDigest();
        try (OutputStream forTraining = open(files, directory, names.training());
                OutputStream forValidation = open(files, directory, names.validation());
                OutputStream forTest = open(files, directory, names.test())) {
            while (rows.hasNext()) {
                InternalRow row = rows.next();
                RowSplit.Part part = RowSplit.Part.values()[row.getInt(TableDealer.PART)];
                byte[] record = row.getBinary(TableDealer.RECORD);
                digest.update((byte) part.ordinal());
                digest.update(record);
                switch (part) {
                    case TRAINING -> {
                        forTraining.write(record);
                        training++;
                        ByteBuffer values = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
                        for (int j = 0; j < numbers; j++) {
                            moments.add(j, values.getFloat());
                        }
                    }
                    case VALIDATION -> forValidation.write(record);
                    case TEST -> forTest.write(record);
                    case UNKNOWN -> throw new IllegalStateException("a row of no split");
                }
            }
        }
        return new AgentPart(names, training, moments, HexFormat.of().formatHex(digest.digest()));
    }

    private static OutputStream open(HadoopFiles files, String directory, String name) throws IOException {
        return new BufferedOutputStream(files.create(directory, name), 1 << 16);
    }

    static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(newDigest().digest(bytes));
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
