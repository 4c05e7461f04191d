package org.quorumsgd.data.reading;

import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * The files behind a path or a pattern, as Spark lists them.
 *
 * @param path the path in the form that Spark's readers take
 * @param names the files, sorted
 * @param partitions the columns that folders such as {@code day=2026-01-01} add
 * @param isWhole whether Spark reads exactly these files for the path
 */
record SourceFiles(HadoopFiles hadoop, String path, List<String> names, List<String> partitions, boolean isWhole) {
    /** More files than this are inspected by the executors. */
    private static final int MOST_ON_DRIVER = 8;

    /** Something that is found out about one file. The result must not hold unmodifiable collections, which Kryo cannot read. */
    interface Inspection<T> extends Serializable {
        T of(HadoopFiles hadoop, Path file) throws IOException;
    }

    static SourceFiles of(ReadRequest request) {
        HadoopFiles hadoop = hadoop(request.session());
        Path given = new Path(request.path());
        String path = request.path().matches(".*[\\[{].*") && (hadoop.isFile(given) || hadoop.isDirectory(given))
                ? literal(request.path())
                : request.path();
        Map<String, String> listing = request.options().forSpark();
        listing.keySet()
                .removeIf(name -> !name.matches("(?i)pathGlobFilter|recursiveFileLookup|basePath|modified.*|fs\\..*"));
        Dataset<Row> lines = request.session().read().options(listing).text(path);
        List<String> names = Arrays.stream(lines.inputFiles())
                .map(uri -> new Path(URI.create(uri)).toString())
                .sorted()
                .toList();
        List<String> columns = List.of(lines.columns());
        return new SourceFiles(hadoop, path, names, columns.subList(1, columns.size()), true);
    }

    static HadoopFiles hadoop(SparkSession session) {
        return HadoopFiles.of(session.sparkContext().hadoopConfiguration());
    }

    /** Returns the same source with only these files. */
    SourceFiles only(List<String> some) {
        return new SourceFiles(hadoop, path, some, partitions, isWhole && some.equals(names));
    }

    Dataset<Row> load(DataFrameReader reader) {
        if (isWhole) {
            return reader.load(path);
        }
        if (!partitions.isEmpty() && hadoop.isDirectory(new Path(path))) {
            reader.option("basePath", path);
        }
        return reader.load(names.stream().map(SourceFiles::literal).toArray(String[]::new));
    }

    /** Inspects every file, and returns the results in the order of the files. */
    <T extends Serializable> List<T> inspect(SparkSession session, Inspection<T> inspection) {
        HadoopFiles files = hadoop;
        if (names.size() <= MOST_ON_DRIVER) {
            return names.stream().map(name -> inspect(files, name, inspection)).toList();
        }
        return TaskErrors.unwrapped(() -> JavaSparkContext.fromSparkContext(session.sparkContext())
                .parallelize(new ArrayList<>(names))
                .map(name -> inspect(files, name, inspection))
                .collect());
    }

    private static <T> T inspect(HadoopFiles hadoop, String name, Inspection<T> inspection) {
        try {
            return inspection.of(hadoop, new Path(name));
        } catch (IOException e) {
            throw TaskErrors.unreadable("file", name, "a file that can be read", e);
        }
    }

    /** Escapes the characters that Spark would take for a pattern. */
    static String literal(String name) {
        return name.replaceAll("[\\[\\]{}*?\\\\]", "\\\\$0");
    }
}
