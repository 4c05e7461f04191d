package org.quorumsgd.ml;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.python.Predictions;
import org.quorumsgd.backend.python.TrainedModule;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.platform.driver.Shipped;
import org.quorumsgd.score.PythonScoring;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.mlflow.FitRecord;

/** A finished run with {@code model.python} in memory, for the Python class {@code QuorumTorchModel}, for which alone it is public. */
public final class PythonRun {
    private final Supplier<TrainedModule> later;
    private final Optional<TableReading> reading;
    private final Map<String, byte[]> files;
    private final LargeFiles large;
    private @Nullable Shipped<TrainedModule> shipped;

    private PythonRun(
            Supplier<TrainedModule> later,
            Optional<TableReading> reading,
            Map<String, byte[]> files,
            LargeFiles large) {
        this.later = later;
        this.reading = reading;
        this.files = files;
        this.large = large;
    }

    /** Reads a run directory, or the run of a saved model. */
    public static PythonRun load(String path) throws IOException {
        return read(path, hadoop(), false);
    }

    /** Does the same with a run that has ended early. */
    public static PythonRun loadUnfinished(String path) throws IOException {
        return of(SavedRun.openUnfinished(path, hadoop(), List.of()), false);
    }

    /** @param isTemporary whether the directory is about to be deleted */
    static PythonRun read(String path, Configuration hadoop, boolean isTemporary) throws IOException {
        return of(SavedRun.openUnfinished(path, hadoop, List.of()).finished("unfinished=True"), isTemporary);
    }

    private static PythonRun of(SavedRun evaluated, boolean isTemporary) throws IOException {
        SavedRun saved = evaluated.finalRun(List.of());
        LargeFiles large = new LargeFiles(isTemporary);
        Map<String, byte[]> files = TrainedRun.filesOf(evaluated, large);
        return new PythonRun(TrainedModule.readLater(saved, large::find), saved.reading(), files, large);
    }

    /** Returns whether a directory holds a saved stage rather than a run. */
    public static boolean isSavedStage(String path) throws IOException {
        return HadoopDirectory.of(hadoop(), path).has(SavedRun.IN_STAGE + "/manifest.json");
    }

    /** Writes the run into the directory of a saved model. */
    public void write(String stage) throws IOException {
        write(new Path(stage, SavedRun.IN_STAGE).toString(), hadoop());
    }

    void write(String directory, Configuration hadoop) throws IOException {
        large.write(directory, hadoop);
        TrainedRun.write(files, directory, hadoop);
    }

    /** Returns a file of the run, or null. */
    public byte @Nullable [] file(String name) {
        try {
            String copy = localCopy(name);
            return copy == null ? files.get(name) : java.nio.file.Files.readAllBytes(java.nio.file.Path.of(copy));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns where a large file of the run lies on the driver's disk, or null for any other. */
    public @Nullable String localCopy(String name) {
        return large.find(name).map(Object::toString).orElse(null);
    }

    /** Returns what MLflow is told about the run, as JSON. */
    public String mlflowRecord() {
        Set<String> names = new HashSet<>(files.keySet());
        names.addAll(large.names());
        return FitRecord.json(names, this::file);
    }

    /** Appends the predictions with the default device, threads and batch size. */
    public Dataset<Row> transform(Dataset<Row> rows, String predictionColumn) {
        return transform(rows, predictionColumn, null, null, null, null);
    }

    /** Appends the predictions to the rows, which the model gets in the types of training. A pickled function may take the place of its {@code predict}. */
    public Dataset<Row> transform(
            Dataset<Row> rows,
            String predictionColumn,
            @Nullable String device,
            @Nullable Integer threads,
            @Nullable Integer batchSize,
            byte @Nullable [] predict) {
        return PythonScoring.append(
                rows,
                shipped(),
                reading,
                predictionColumn,
                new Predictions.Options(device, threads, batchSize),
                predict);
    }

    private synchronized Shipped<TrainedModule> shipped() {
        if (shipped == null) {
            shipped = new Shipped<>(later.get());
        }
        return shipped;
    }

    private static Configuration hadoop() {
        return SparkSession.active().sparkContext().hadoopConfiguration();
    }
}
