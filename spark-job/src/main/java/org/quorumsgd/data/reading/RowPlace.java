package org.quorumsgd.data.reading;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkEnv;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.apache.spark.rdd.InputFileBlockHolder;
import org.quorumsgd.platform.io.HadoopFiles;
import org.slf4j.LoggerFactory;

/** Says where a row stands in a text file, so that an error need not show all its values. */
final class RowPlace {
    private static final long SEARCHED_LINES = 1_000_000;

    private RowPlace() {}

    /**
     * Finds a row of the file that a task is reading. Spark does not count lines, so this reads the file again.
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

    /** Returns " in line 7" for the first row that has this value, or an empty text if the first million lines of the files do not. */
    static String ofValue(String value, HadoopFiles hadoop, List<CsvFile> files) {
        long left = SEARCHED_LINES;
        for (CsvFile file : files) {
            String border = "(^|$|\"|" + Pattern.quote(file.dialect().separator()) + ")";
            Pattern cell = Pattern.compile(border + "\\s*" + Pattern.quote(value) + "\\s*" + border);
            Path path = new Path(file.name());
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                    hadoop.decompressed(path), file.dialect().encoding()))) {
                long number = 1;
                for (String line = lines.readLine(); line != null && left-- > 0; line = lines.readLine(), number++) {
                    if (line.contains(value) && cell.matcher(line).find()) {
                        return " in line " + number + (files.size() == 1 ? "" : " of " + path.getName());
                    }
                }
            } catch (IOException e) {
                LoggerFactory.getLogger(RowPlace.class).debug("Could not read {} again", path, e);
            }
            if (left <= 0) {
                break;
            }
        }
        return "";
    }

    private static InputStream open(Path file) throws IOException {
        Configuration hadoop =
                SparkHadoopUtil.get().newConfiguration(SparkEnv.get().conf());
        return HadoopFiles.of(hadoop).decompressed(file);
    }
}
