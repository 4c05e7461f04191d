package org.quorumsgd.ml;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.apache.commons.io.IOUtils;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.backend.python.Fingerprint;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.store.Durable;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.SupersededException;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.session.GuestTraining;

/** One fit of any estimator. It trains as {@code quorum train} does, on a view of the rows that only this fit sees, and then cleans up. */
final class Fit {
    /** Writes the files that a run needs, and says what to train. */
    interface Preparation {
        Request of(Planner planner, Dataset<Row> view) throws IOException;
    }

    /** Takes a finished run into memory. */
    interface Reader<T> {
        T read(String run, org.apache.hadoop.conf.Configuration hadoop) throws IOException;
    }

    final String id;
    final org.apache.hadoop.conf.Configuration hadoop;
    private final Optional<String> outputDir;
    private final List<Closeable> cleanUps = new ArrayList<>();
    private final boolean isResumable;

    /** Whether the run has ended early, and has left checkpoints from which it can go on. */
    private volatile boolean isLeftToResume;

    private volatile boolean wasFinished;

    /**
     * @param outputDir where the run is kept
     * @param isResumable whether the estimator can continue a run
     */
    Fit(SparkSession session, String id, Optional<String> outputDir, boolean isResumable) {
        this.isResumable = isResumable;
        this.id = id;
        this.outputDir = outputDir;
        // What a command caches for its runs is keyed by its Hadoop configuration, so each fit has its own.
        this.hadoop =
                new org.apache.hadoop.conf.Configuration(session.sparkContext().hadoopConfiguration());
    }

    static String newId(String uid) {
        return uid + "-" + UUID.randomUUID().toString().substring(0, 8);
    }

    /** Returns the parent of the run's directory. */
    Path output() {
        return outputDir.map(Path::new).orElseGet(() -> local(""));
    }

    /** Returns the directory that the executors must see too. */
    Path shared() {
        return outputDir.isPresent() ? output() : output().getParent();
    }

    /** Returns a path of this fit that the executors may not see. */
    Path local(String suffix) {
        return new Path(hadoop.get("hadoop.tmp.dir"), Durable.TEMPORARY + id + suffix);
    }

    /** Returns where a warm start finds the model that the estimator has in memory. */
    Path initial() {
        return local("-initial");
    }

    /** Makes a {@link TemporaryRun} of a directory with a unique name, until the fit ends. */
    String temporary(Path directory) throws IOException {
        atEnd(new TemporaryRun(directory.getFileSystem(hadoop), directory));
        return directory.toString();
    }

    void atEnd(Closeable cleanUp) {
        cleanUps.add(cleanUp);
    }

    /**
     * Trains and returns the finished run.
     *
     * @param view the name of the rows in the configuration
     * @param given the user's settings
     */
    <T> T run(Dataset<Row> rows, String view, Configuration given, Preparation preparation, Reader<T> reader) {
        BackgroundFit.announce(id);
        return GuestTraining.run(rows.sparkSession(), BackgroundFit.notes(), training -> {
            training.requireShared(shared(), hadoop);
            Planner planner = training.planner(hadoop);
            planner.processor(given);
            Dataset<Row> table = training.register(rows, view);
            try (Closeable all = () -> IOUtils.close(cleanUps.toArray(Closeable[]::new))) {
                if (outputDir.isEmpty()) {
                    TemporaryRun temporary = new TemporaryRun(output().getFileSystem(hadoop), output());
                    atEnd(() -> {
                        if (isLeftToResume) {
                            temporary.closeWith(rows.sparkSession().sparkContext());
                        } else {
                            temporary.close();
                        }
                    });
                }
                try (WriterLock lock = WriterLock.ofRun(hadoop, output().toString(), id)) {
                    complete(training, planner.plan(preparation.of(planner, table), lock.scratch()), lock);
                    return reader.read(new Path(output(), id).toString(), hadoop);
                }
            }
        });
    }

    boolean isKept() {
        return outputDir.isPresent();
    }

    boolean wasFinished() {
        return wasFinished;
    }

    boolean isLeftToResume() {
        return isLeftToResume;
    }

    private boolean hasCheckpoint() {
        try {
            return RunDirectory.open(hadoop, output().toString(), id).hasCompleteCheckpoint();
        } catch (IOException | InvalidInputException e) {
            return false;
        }
    }

    private void complete(GuestTraining training, PlannedRun run, WriterLock lock) throws IOException {
        wasFinished = run.isComplete();
        if (wasFinished && !run.existingDirectory().files().has(Fingerprint.FILE)) {
            throw InvalidInputException.of("Invalid resume: " + id
                    + " (expected a run that has recorded its functions; QuorumTorchModel.load opens "
                    + new Path(output(), id) + ")");
        }
        if (isResumable && isKept()) {
            training.saveOnStop();
        }
        ExitCode end;
        try {
            end = training.launch(run, lock);
            if (end == ExitCode.INTERRUPTED) {
                throw new CancellationException();
            }
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            isLeftToResume = isResumable && !(e instanceof SupersededException) && hasCheckpoint();
            throw e;
        }
        if (end != ExitCode.DONE) {
            throw new IllegalStateException("Training has " + end.name().toLowerCase(Locale.ROOT) + ": "
                    + Objects.requireNonNullElse(
                            run.existingDirectory().manifest().failure(), "in the final training"));
        }
    }
}
