package org.quorumsgd.predict;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordWriter;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureJson;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.Checksums;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Json;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.ModelCard;
import org.quorumsgd.run.NightlyFiles;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/**
 * A model of the table preset inside any Java program. It gives the same bits as {@code score} and {@code transform}, and is thread-safe.
 *
 * <pre>{@code
 * TableModel model = TableModel.load(Path.of("runs/churn"));
 * double risk = model.predict(Map.of("age", 41, "plan", "basic")).value("yes");
 * }</pre>
 */
public final class TableModel {
    private final RowModel model;
    private final List<JavaColumn> columns;
    private final RecordWriter writer;
    private final KnownFields fields;

    private TableModel(RowModel model, List<JavaColumn> columns, KnownFields fields) {
        this.model = model;
        this.columns = columns;
        this.writer = new RecordWriter(model.preprocessing());
        this.fields = fields;
    }

    /**
     * Loads the directory of a finished run or of a saved Spark ML model, from any file system of {@code java.nio}, such as a zip file.
     * {@code NAME-last-good/LABEL} stands for the last good model of a nightly batch.
     *
     * @throws InvalidInputException if it holds no finished and intact model of the table preset
     */
    public static TableModel load(Path directory) throws IOException {
        return load(directory, false);
    }

    /** Does the same with what an interrupted, stopped or diverged run has saved. */
    public static TableModel loadUnfinished(Path directory) throws IOException {
        return load(directory, true);
    }

    private static TableModel load(Path directory, boolean unfinished) throws IOException {
        Path link = directory.resolve(NightlyFiles.LINK);
        if (Files.exists(link)) {
            return load(
                    directory
                            .toRealPath()
                            .resolve(NightlyFiles.target(directory.toString(), Files.readAllBytes(link)))
                            .normalize(),
                    unfinished);
        }
        if (Files.exists(directory.resolve(NightlyFiles.REFUSED))) {
            throw invalid(directory, NightlyFiles.NOT_REFUSED);
        }
        Path parameters = directory.resolve(StageThresholds.DIRECTORY);
        if (Files.isDirectory(parameters)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(parameters, StageThresholds.FILES)) {
                for (Path file : files) {
                    try (InputStream in = Files.newInputStream(file)) {
                        StageThresholds.refuse(in);
                    }
                }
            }
        }
        for (String inner : List.of("run", DeliveredModel.FINAL)) {
            if (Files.isDirectory(directory.resolve(inner))) {
                return load(directory.resolve(inner), unfinished);
            }
        }
        Path manifest = directory.resolve("manifest.json");
        if (Files.exists(manifest) && !unfinished) {
            Path real = directory.toRealPath();
            boolean awaitsGate = real.getParent() != null
                    && Files.exists(real.resolveSibling(
                            NightlyFiles.held(real.getFileName().toString())));
            Manifest.fromJson(manifest.toString(), Files.readAllBytes(manifest))
                    .requireDone(directory.toString(), awaitsGate, "TableModel.loadUnfinished");
        }
        if (Files.exists(manifest)
                && !directory.endsWith(DeliveredModel.FIRST)
                && Json.PLAIN
                        .readTree(Files.readAllBytes(manifest))
                        .at("/configuration/selection/refit")
                        .asBoolean()) {
            throw invalid(directory, "its final training, which train --resume finishes");
        }
        ModelCard card = ModelCard.fromJson(ModelCard.NAME, Files.readAllBytes(file(directory, ModelCard.NAME)));
        Architecture architecture = Optional.ofNullable(card.architecture())
                .map(json -> ArchitectureJson.read(ModelCard.NAME, json))
                .filter(RowModel::suits)
                .orElseThrow(() -> invalid(directory, "a run with model.preset = table"));
        Preprocessing preprocessing =
                Preprocessing.fromJson(Files.readString(file(directory, Preprocessing.FILE)), Preprocessing.FILE);
        if (!architecture.inputs().equals(preprocessing.inputs())) {
            throw invalid(directory, "the files of one run");
        }
        JsonNode table = Json.PLAIN.readTree(Files.readAllBytes(file(directory, "reading.json")));
        Map<String, ColumnReading> readings = new HashMap<>();
        for (ColumnReading each : Json.PLAIN.treeToValue(table.path("columns"), ColumnReading[].class)) {
            readings.put(
                    each.name(), each.forUnseenRows(table.path("decimalComma").asBoolean()));
        }
        List<String> fields = new ArrayList<>();
        table.path("fields").forEach(field -> fields.add(field.asText()));
        Path rows = directory.resolve(Background.FILE);
        Background background = Files.exists(rows)
                ? Background.fromJson(rows.toString(), Files.readAllBytes(rows), preprocessing)
                : null;
        Path checksums = directory.resolve(Checksums.FILE);
        if (Files.exists(checksums)) {
            try (InputStream in = Files.newInputStream(file(directory, card.file()))) {
                Checksums.fromJson(checksums.toString(), Files.readAllBytes(checksums))
                        .verify(directory.toString(), card.file(), in);
            }
        }
        try (InputStream in = Files.newInputStream(file(directory, card.file()))) {
            return new TableModel(
                    new RowModel(
                            preprocessing,
                            StateDict.read(card.file(), in, architecture, card.memberWeights()),
                            background),
                    preprocessing.columns().stream()
                            .map(column -> new JavaColumn(
                                    column,
                                    preprocessing.hasLongCodes(column.name()),
                                    readings.getOrDefault(
                                            column.name(),
                                            ColumnReading.of(
                                                    column.name(),
                                                    column.isDate() ? ColumnType.TIMESTAMP : ColumnType.OTHER,
                                                    WrittenForm.NONE)),
                                    ZoneId.of(table.path("zone").asText("UTC"))))
                            .toList(),
                    new KnownFields(
                            preprocessing.columns().stream().map(Column::name).toList(), fields));
        }
    }

    private static Path file(Path directory, String name) {
        if (!Files.isRegularFile(directory.resolve(name))) {
            throw invalid(directory, "a finished run with its " + name);
        }
        return directory.resolve(name);
    }

    private static InvalidInputException invalid(Path directory, String expected) {
        return InvalidInputException.of("Invalid model directory: " + directory + " (expected " + expected + ")");
    }

    /** Returns the columns that a row must have. Others are ignored. */
    public List<String> columns() {
        return columns.stream().map(JavaColumn::name).toList();
    }

    /**
     * Predicts for the raw values of one row, with null for a missing value.
     *
     * @throws InvalidInputException if a column is absent, has a value of the wrong type, or is a struct with only unknown fields
     */
    public Prediction predict(Map<String, ?> row) {
        fields.check(List.of(row));
        float[] record = record(row);
        float[] outputs = model.outputs(List.of(record));
        Task task = model.preprocessing().task();
        return new Prediction(task.predicted(outputs), task.values(outputs, model.base(record)));
    }

    /** Explains the prediction for one row. The list has one element, unless there are several labels or more than two classes. */
    public List<Contributions> explain(Map<String, ?> row) {
        fields.check(List.of(row));
        return model.explain(record(row));
    }

    /** Returns the same model with contributions that are measured against these rows, instead of the saved sample of training rows. */
    public TableModel withBackground(List<? extends Map<String, ?>> rows) {
        if (rows.isEmpty()) {
            throw InvalidInputException.of("Invalid background: no rows (expected at least one)");
        }
        fields.check(rows);
        return new TableModel(model.with(rows.stream().map(this::record).toList()), columns, fields);
    }

    private float[] record(Map<String, ?> row) {
        return writer.record(new JavaRow(columns, row), 0);
    }
}
