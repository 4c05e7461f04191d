package org.quorumsgd.platform.io;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;

/** The file that {@code model.file} names, on any Hadoop file system. */
public final class ModelFile {
    private static final long MIB = 1 << 20;

    /** Longest array that every JVM makes. */
    private static final long LONGEST_ARRAY = Integer.MAX_VALUE - 8;

    private ModelFile() {}

    /** @throws InvalidInputException where it cannot be read */
    public static byte[] read(String file, Configuration hadoop) {
        // Read, it is there twice for a moment; and there are agents beside it.
        long most = Math.min(LONGEST_ARRAY, Runtime.getRuntime().maxMemory() / 3);
        try {
            Path path = new Path(file);
            FileSystem fileSystem = path.getFileSystem(hadoop);
            long length = fileSystem.getFileStatus(path).getLen();
            if (!(length <= most)) {
                throw InvalidInputException.of("Invalid model.file: " + file + " of " + length / MIB
                        + " MiB (expected at most " + most / MIB + " MiB, a third of the driver's memory)");
            }
            try (FSDataInputStream in = fileSystem.open(path)) {
                return in.readNBytes(Math.toIntExact(most));
            }
        } catch (InvalidInputException e) {
            throw e;
        } catch (IOException | RuntimeException e) { // a client that is not on the class path is no IOException
            throw InvalidInputException.of(
                    "Invalid model.file: " + file + " (expected a readable file: " + e.getMessage() + ")");
        }
    }

    /** Whether it begins as a zip archive does, such as a TorchScript. */
    public static boolean isZip(byte[] bytes) {
        return bytes.length >= 4 && bytes[0] == 'P' && bytes[1] == 'K' && bytes[2] == 3 && bytes[3] == 4;
    }
}
