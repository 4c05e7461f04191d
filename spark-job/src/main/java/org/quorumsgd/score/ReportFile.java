package org.quorumsgd.score;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.store.TextFile;

/** The file of {@code score --report}. */
public record ReportFile(Path path, Configuration hadoop) {
    /** @throws InvalidInputException if the report would replace or be mixed with the input, the scores, a run, a lake table or another file, or would be lost */
    public static ReportFile checked(
            String name, SparkSession session, Footprint input, Optional<ScoreDestination> scores) throws IOException {
        Configuration hadoop = session.sparkContext().hadoopConfiguration();
        Path path = Footprint.resolved(new Path(name), hadoop);
        FileSystem files = path.getFileSystem(hadoop);
        Footprint own = new Footprint(hadoop).add(path);
        Optional<String> problem = input.overlap(own);
        if (files.exists(path) && files.getFileStatus(path).isDirectory()) {
            problem = Optional.of("is a directory");
        } else if (scores.isPresent()
                && new Outputs(scores.get(), session)
                        .resolve()
                        .footprint()
                        .overlap(own)
                        .isPresent()) {
            problem = Optional.of("lies inside --to");
        } else if (problem.isEmpty() && !isReport(files, path)) {
            boolean isTaken = files.exists(path) && files.getFileStatus(path).getLen() > 0;
            problem = new Occupants(files)
                    .of(path)
                    .or(() -> isTaken ? Optional.of("exists and is no report of score") : Optional.empty());
        }
        if (problem.isPresent()) {
            throw InvalidInputException.of(
                    "Invalid --report: " + name + " (expected a separate file; it " + problem.get() + ")");
        }
        OutputPlace.of("--report", path.toString(), hadoop)
                .requireLasting(() -> JavaSparkContext.fromSparkContext(session.sparkContext()));
        return new ReportFile(path, hadoop);
    }

    /** An earlier report may be replaced even in a run's directory. */
    private static boolean isReport(FileSystem files, Path path) throws IOException {
        if (!files.exists(path)) {
            return false;
        }
        try (InputStream in = files.open(path)) {
            return new String(in.readNBytes(100), StandardCharsets.UTF_8)
                    .matches("(?s)\\{\\s*\"format\" : \\d+,\\s*\"rows\".*");
        }
    }

    void write(String json) throws IOException {
        TextFile.replace(path, hadoop, json);
    }
}
