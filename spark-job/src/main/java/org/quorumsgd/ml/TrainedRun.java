package org.quorumsgd.ml;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.PredictionModel;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.python.Fingerprint;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.ImageReading;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.ColumnTreatments;
import org.quorumsgd.platform.driver.Shipped;
import org.quorumsgd.predict.Background;
import org.quorumsgd.report.WarningsFile;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Summary;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;

/**
 * A finished run in memory: its model, and the files that it takes to have it again, which are those of a run directory.
 *
 * @param reading how its table was read; null for images, and for runs of versions that did not record it
 * @param imageColumn where a model of images finds them by default
 * @param images how a model of images reads them; null for a table
 * @param files name to content
 */
record TrainedRun(
        Shipped<TrainedModel> shipped,
        @Nullable TableReading reading,
        String imageColumn,
        @Nullable ImageReading images,
        Map<String, byte[]> files)
        implements Serializable {
    private static final String SUMMARY = "summary.json";
    private static final String SERVED = "serving.onnx";
    private static final String ROUNDS = "rounds.csv";
    private static final List<String> FIGURES =
            List.of(SUMMARY, ROUNDS, EvaluationReport.FILE, WarningsFile.NAME, "report.html");
    private static final Predicate<String> TO_CONTINUE =
            name -> name.matches(".*\\.(json|safetensors)|model\\.(?!onnx).*")
                    && !name.equals(Background.FILE)
                    && !name.equals(Fingerprint.FILE);
    private static final String LABEL_TYPE = "label-type.txt";
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+(E-?\\d+)?)?");

    TrainedRun {
        files = Collections.unmodifiableMap(new TreeMap<>(files));
    }

    TrainedModel model() {
        return shipped.model();
    }

    /** Reads a run directory, or the run of a saved model. */
    static TrainedRun read(String directory, Configuration hadoop) throws IOException {
        SavedRun evaluated = SavedRun.open(directory, hadoop, List.of());
        SavedRun saved = evaluated.finalRun(List.of());
        if (saved.directory().has(SERVED)) {
            saved.verify(SERVED);
        }
        return new TrainedRun(
                new Shipped<>(saved.forNewRows().model()),
                saved.reading().orElse(null),
                saved.configuration().value(Keys.DATA_IMAGE_COLUMN),
                saved.preparation() == null ? saved.images() : null,
                filesOf(evaluated, null));
    }

    /**
     * Reads the files of a run. After a final training on all rows they are those of its model, with the figures of the first one. The models
     * that came before it are kept in folders, for a warm start.
     *
     * @param large takes the large files, which are then left out
     */
    static Map<String, byte[]> filesOf(SavedRun run, @Nullable LargeFiles large) throws IOException {
        SavedRun last = run.finalRun(List.of());
        SavedRun first = run.firstRun(List.of());
        Map<String, byte[]> files = filesIn(last, name -> !name.equals(Fingerprint.FILE), "", large);
        if (!first.directory().path().equals(last.directory().path())) {
            files.putAll(filesIn(run, FIGURES::contains, "", null));
            files.putAll(filesIn(first, TO_CONTINUE, DeliveredModel.FIRST + "/", large));
        }
        Optional<SavedRun> tuning = run.inner(DeliveredModel.TUNING, List.of());
        if (tuning.isPresent()) {
            files.putAll(filesIn(tuning.get(), TO_CONTINUE, DeliveredModel.TUNING + "/", large));
        }
        return files;
    }

    private static Map<String, byte[]> filesIn(
            SavedRun saved, Predicate<String> wanted, String folder, @Nullable LargeFiles large) throws IOException {
        Path path = new Path(saved.directory().path());
        FileSystem system = path.getFileSystem(saved.hadoop());
        Map<String, byte[]> files = new TreeMap<>();
        for (FileStatus file : system.listStatus(path)) {
            String name = folder + file.getPath().getName();
            if (file.isFile()
                    && wanted.test(file.getPath().getName())
                    && (large == null || !large.take(system, file, name))) {
                try (InputStream in = system.open(file.getPath())) {
                    files.put(name, in.readAllBytes());
                }
            }
        }
        return files;
    }

    static TrainedRun none() {
        throw new UnsupportedOperationException("A model comes from fit or load");
    }

    /** Writes a run directory. */
    void write(String directory, Configuration hadoop) throws IOException {
        write(files, directory, hadoop);
    }

    static void write(Map<String, byte[]> files, String directory, Configuration hadoop) throws IOException {
        Path path = new Path(directory);
        FileSystem system = path.getFileSystem(hadoop);
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            try (var out = system.create(new Path(path, file.getKey()), true)) {
                out.write(file.getValue());
            }
        }
    }

    /** Returns the names of the feature columns in training. */
    List<String> featureNames() {
        return model().input() instanceof ModelInput.Columns table
                ? table.preparation().columns().stream()
                        .map(column -> column.name())
                        .distinct()
                        .toList()
                : List.of(imageColumn);
    }

    Map<String, String> columnKinds() {
        return model().input() instanceof ModelInput.Columns table
                ? ColumnTreatments.of(table.preparation())
                : Map.of();
    }

    Optional<String> labelName() {
        return model().input() instanceof ModelInput.Columns table
                ? Optional.of(table.preparation().label())
                : Optional.empty();
    }

    /** Returns the type that the label had in training. A run that has not recorded it is judged by the names of its classes. */
    ColumnType labelType() {
        if (files.containsKey(LABEL_TYPE)) {
            return ColumnType.valueOf(new String(file(LABEL_TYPE), StandardCharsets.UTF_8).strip());
        }
        return Stream.ofNullable(reading)
                .flatMap(known -> known.columns().stream())
                .filter(column -> labelName().equals(Optional.of(column.name())))
                .map(ColumnReading::type)
                .findFirst()
                .orElseGet(() -> model().classes().stream().allMatch(NUMBER.asMatchPredicate())
                        ? ColumnType.NUMBER
                        : ColumnType.TEXT);
    }

    /** Records the type of the label of images, which have no record of how a table was read. */
    TrainedRun withLabelType(ColumnType type) {
        Map<String, byte[]> all = new TreeMap<>(files);
        all.put(LABEL_TYPE, (type.name() + "\n").getBytes(StandardCharsets.UTF_8));
        return new TrainedRun(shipped, reading, imageColumn, images, all);
    }

    /** Makes a model of one feature column read that column. */
    <M extends PredictionModel<?, M>> M namingFeatures(M fitted) {
        return featureNames().size() == 1 && !featureNames().get(0).equals(fitted.getFeaturesCol())
                ? fitted.setFeaturesCol(featureNames().get(0))
                : fitted;
    }

    /** Returns the metrics, curves and feature importance on the held-out rows, if the run had any. */
    Optional<EvaluationReport> evaluation() {
        return Optional.ofNullable(files.get(EvaluationReport.FILE))
                .map(json -> EvaluationReport.fromJson(EvaluationReport.FILE, json));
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
