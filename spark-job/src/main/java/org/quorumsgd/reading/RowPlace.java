package org.quorumsgd.reading;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.compress.CompressionCodec;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.apache.spark.SparkEnv;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.apache.spark.rdd.InputFileBlockHolder;
import org.slf4j.LoggerFactory;

/** Says where a row stands in the text file that a task is reading, so that an error need not show its values. */
final class RowPlace {
    private RowPlace() {}

    /**
     * Spark does not count lines, so this reads the file again.
     *
     * @param table the path that the user has given
     */
    static String of(String row, String table, String encoding) {
        String first = row.strip().lines().findFirst().orElse("").strip();
        try {
            Path file =
                    new Path(URI.create(InputFileBlockHolder.getInputFilePath().toString()));
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(open(file), encoding))) {
                long number = 1;
                for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
                    if (line.strip().equals(first)) {
                        return "line " + number + (table.endsWith(file.getName()) ? "" : " of " + file.getName());
                    }
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            LoggerFactory.getLogger(RowPlace.class).debug("Could not read {} again", table, e);
        }
        return "one that looks like " + first.replaceAll("[\\p{L}\\p{N}]", "x");
    }

    private static InputStream open(Path file) throws IOException {
        Configuration hadoop =
                SparkHadoopUtil.get().newConfiguration(SparkEnv.get().conf());
        CompressionCodec codec = new CompressionCodecFactory(hadoop).getCodec(file);
        InputStream in = file.getFileSystem(hadoop).open(file);
        return codec == null ? in : codec.createInputStream(in);
    }
}
