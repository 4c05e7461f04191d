package org.quorumsgd.ml;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.model.TrainedModel;
import org.quorumsgd.run.Summary;

/**
 * A finished run in memory: its model, and the files that it takes to have it again, which are those of a run directory.
 *
 * @param files name to content
 */
record TrainedRun(TrainedModel model, Map<String, byte[]> files) implements Serializable {
    private static final String SUMMARY = "summary.json";
    private static final String ROUNDS = "rounds.csv";

    TrainedRun {
        files = Collections.unmodifiableMap(new TreeMap<>(files));
    }

    /** Reads a run directory. */
    static TrainedRun read(String directory, Configuration hadoop) throws IOException {
        TrainedModel model = SavedRun.open(directory, hadoop, List.of()).model();
        Path path = new Path(directory);
        FileSystem system = path.getFileSystem(hadoop);
        Map<String, byte[]> files = new TreeMap<>();
        for (FileStatus file : system.listStatus(path)) {
            if (file.isFile()) {
                try (InputStream in = system.open(file.getPath())) {
                    files.put(file.getPath().getName(), in.readAllBytes());
                }
            }
        }
        return new TrainedRun(model, files);
    }

    /** Writes a run directory. */
    void write(String directory, Configuration hadoop) throws IOException {
        Path path = new Path(directory);
        FileSystem system = path.getFileSystem(hadoop);
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            try (var out = system.create(new Path(path, file.getKey()), true)) {
                out.write(file.getValue());
            }
        }
    }

    String summaryJson() {
        return new String(file(SUMMARY), StandardCharsets.UTF_8);
    }

    Summary summary() {
        return Summary.fromJson(SUMMARY, file(SUMMARY));
    }

    /** The table of rounds: losses, errors, spread. */
    Dataset<Row> rounds() {
        SparkSession session = SparkSession.active();
        List<String> lines =
                new String(file(ROUNDS), StandardCharsets.UTF_8).lines().toList();
        return session.read()
                .option("header", true)
                .option("inferSchema", true)
                .csv(session.createDataset(lines, Encoders.STRING()));
    }

    private byte[] file(String name) {
        byte[] content = files.get(name);
        if (content == null) {
            throw new IllegalStateException("no " + name + " in " + files.keySet());
        }
        return content;
    }
}
