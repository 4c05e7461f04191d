package org.quorumsgd.backend.saved;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.ImageReading;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.predict.Background;
import org.quorumsgd.predict.Members;
import org.quorumsgd.predict.RowModel;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.ModelCard;
import org.quorumsgd.run.NightlyFiles;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.LastGoodLink;
import org.quorumsgd.store.RunDirectory;

/**
 * The directory of a finished run, to use its model.
 *
 * @param configuration of the run
 * @param preparation of rows, where the run was trained on a table
 */
public record SavedRun(
        HadoopDirectory directory,
        org.apache.hadoop.conf.Configuration hadoop,
        Configuration configuration,
        ModelCard card,
        @Nullable Preprocessing preparation,
        Set<Quirk> quirks) {
    /** The subdirectory in which a saved Spark ML model keeps its run. */
    public static final String IN_STAGE = "run";

    private static final String MANIFEST = "manifest.json";
    /** Of runs without a card whose configuration does not say. */
    private static final int USUAL_CLASSES = 10;

    /**
     * Opens a finished run. One that was refused after its training opens too, and {@link #finalRun} rejects it.
     *
     * @param overrides values of keys in place of the run's, each {@code KEY=VALUE}, such as where its data are by now
     * @throws InvalidInputException where it has no model that can be used
     */
    public static SavedRun open(String path, org.apache.hadoop.conf.Configuration hadoop, List<String> overrides)
            throws IOException {
        return openUnfinished(path, hadoop, overrides).finished("score --unfinished");
    }

    /**
     * Returns this run if it has finished.
     *
     * @param option what the user can do to open it all the same
     */
    public SavedRun finished(String option) throws IOException {
        if (!directory.has(NightlyFiles.REFUSED)) {
            Manifest.fromJson(MANIFEST, bytes(directory, MANIFEST))
                    .requireDone(directory.path(), HeldRun.awaitsGate(directory), option);
        }
        return this;
    }

    /** Opens whatever model a run has saved, also if it has ended early or awaits its gate. */
    public static SavedRun openUnfinished(
            String path, org.apache.hadoop.conf.Configuration hadoop, List<String> overrides) throws IOException {
        HadoopDirectory directory = HadoopDirectory.of(hadoop, path);
        Optional<String> linked = LastGoodLink.target(directory).map(Object::toString);
        if (linked.isPresent()) {
            return openUnfinished(linked.get(), hadoop, overrides);
        }
        if (!directory.has(MANIFEST) && directory.has(IN_STAGE + "/" + MANIFEST)) {
            return openUnfinished(directory.path() + "/" + IN_STAGE, hadoop, overrides);
        }
        if (!directory.exists() || !directory.has(MANIFEST)) {
            throw invalid(path, "a run with its " + MANIFEST);
        }
        Manifest manifest = Manifest.fromJson(MANIFEST, bytes(directory, MANIFEST));
        Configuration configuration =
                ConfigurationLoader.fromRecord(manifest.configuration(), path + "/" + MANIFEST, overrides);
        Preprocessing preparation = new RecordedTable(directory, configuration, manifest.quirks())
                .preparation()
                .orElse(null);
        ModelCard card = card(directory, path, manifest, configuration);
        if (!directory.has(card.file())) {
            throw invalid(path, "its model, " + card.file());
        }
        return new SavedRun(directory, hadoop, configuration, card, preparation, manifest.quirks());
    }

    /**
     * Returns the run whose model is for new data: the final training on all rows, if this run has one.
     *
     * @throws InvalidInputException if that training has not finished, or if the run was refused
     */
    public SavedRun finalRun(List<String> overrides) throws IOException {

        if (directory.has(NightlyFiles.REFUSED)) {
            throw invalid(directory.path(), NightlyFiles.NOT_REFUSED);
        }
        return lastRun(overrides);
    }

    /** Returns the same for a warm start. A withdrawn run will do, because the nights that have started from it can still be repeated. */
    public SavedRun continuedRun() throws IOException {
        return HeldRun.isWithdrawn(directory) ? lastRun(List.of()) : finalRun(List.of());
    }

    private SavedRun lastRun(List<String> overrides) throws IOException {
        if (!configuration.value(Keys.SELECTION_REFIT) || directory.isInRunAs(DeliveredModel.FIRST)) {
            return this;
        }
        HadoopDirectory last = HadoopDirectory.of(hadoop, path(DeliveredModel.FINAL));
        if (!last.has(MANIFEST)
                || Manifest.fromJson(MANIFEST, bytes(last, MANIFEST)).status() != RunStatus.DONE) {
            throw invalid(directory.path(), "its final training on all rows, which train --resume finishes");
        }
        return open(last.path(), hadoop, overrides);
    }

    /** Returns the run whose model the held-out figures describe. */
    public SavedRun firstRun(List<String> overrides) throws IOException {
        return inner(DeliveredModel.FIRST, overrides).orElse(this);
    }

    /** Returns the run of this name in the directory, if there is one. */
    public Optional<SavedRun> inner(String name, List<String> overrides) throws IOException {
        return directory.has(name + "/" + MANIFEST)
                ? Optional.of(openUnfinished(path(name), hadoop, overrides))
                : Optional.empty();
    }

    public RecordedTable table() {
        return new RecordedTable(directory, configuration, quirks);
    }

    /** Returns what the run has recorded of its rows. */
    public SeenRows seenRows() {
        return table().seenRows();
    }

    /** Returns how the run's table was read; nothing for images, and for runs of versions that did not record it. */
    public Optional<TableReading> reading() {
        return table().reading();
    }

    /** Returns the features that had no value in training. They were read as text, for want of a better guess. */
    public List<String> emptyColumns() {
        return Stream.ofNullable(preparation)
                .flatMap(own -> own.columns().stream())
                .filter(column -> column.isCategory() && column.categories().isEmpty() && column.pooledShare() == 0)
                .map(column -> column.name())
                .toList();
    }

    /** Returns the split that a warm start inherits, or nothing for images that no column has split. */
    public Optional<SplitRule> split() {
        return table().split().map(rule -> FormerSplit.asDrawn(rule, configuration));
    }

    private static ModelCard card(
            HadoopDirectory directory, String path, Manifest manifest, Configuration configuration) throws IOException {
        if (directory.has(ModelCard.NAME)) {
            return ModelCard.fromJson(path + "/" + ModelCard.NAME, bytes(directory, ModelCard.NAME));
        }
        if (directory.has(RunDirectory.STATE_DICT)) {
            try (InputStream in = directory.open(RunDirectory.STATE_DICT)) {
                int classes = DataSettings.of(configuration).classes().orElse(USUAL_CLASSES);
                return ModelCard.fromSafetensors(path + "/" + RunDirectory.STATE_DICT, in, Dl4jFamily.FILE, classes);
            }
        }
        if (directory.has(Dl4jFamily.FILE) || directory.has(ScriptFamily.FILE)) {
            throw invalid(
                    path,
                    "its " + ModelCard.NAME
                            + " with mean and deviation of the pixels, which older versions did not write"
                            + " for a custom network: train it again, or write the file");
        }
        throw invalid(path, "a finished run with a model; this one is " + manifest.status());
    }

    /** Returns whether batch normalisation uses the statistics of the evaluated batch, so that a prediction depends on other rows. */
    public boolean usesBatchStatistics() {
        return configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION) == BatchNormEvaluation.BATCH;
    }

    /**
     * Returns the run with running statistics in place of each batch's own, as in its ONNX model. New rows may come alone or sorted by class,
     * and the statistics of such a batch would remove what tells the classes apart.
     */
    public SavedRun forNewRows() {
        if (!usesBatchStatistics()) {
            return this;
        }
        Configuration running = ConfigurationLoader.from(
                Setting.allOf(configuration),
                List.of(Setting.of(Keys.MODEL_BATCH_NORM_EVALUATION, BatchNormEvaluation.RUNNING)));
        return new SavedRun(directory, hadoop, running, card, preparation, quirks);
    }

    /** Returns the model in a form that can be sent to executors. */
    public TrainedModel model() throws IOException {
        verify(card.file());
        NetworkLoss loss = loss();
        ModelFamily family = ModelFamily.of(this);
        family.requireBackend(configuration());
        ModelFamily.Loaded loaded = family.load(this, loss);
        ModelInput rows = preparation == null
                ? new ModelInput.Pixels(
                        new Normalisation(floats(card.mean()), floats(card.standardDeviation())),
                        denseInput().size())
                : new ModelInput.Columns(preparation);
        return new TrainedModel(
                loaded.network(),
                loaded.model(),
                rows,
                loss,
                card.classes(),
                configuration.value(Keys.EVALUATION_BATCH_SIZE),
                rowModel(loaded.model()));
    }

    private @Nullable RowModel rowModel(Model model) throws IOException {
        if (preparation == null || configuration.value(Keys.MODEL_PRESET) != ModelPreset.TABLE) {
            return null;
        }
        Members members = new Members(
                description().orElseThrow(),
                card.memberWeights(),
                model.parameters().hostValues(),
                new float[0]);
        return new RowModel(
                preparation,
                members,
                directory.has(Background.FILE)
                        ? Background.fromJson(path(Background.FILE), bytes(directory, Background.FILE), preparation)
                        : null);
    }

    /** Returns how new images become the model's input. The run must have been trained on images. */
    public ImageReading images() {
        return ImageReading.of(configuration, card.input(), card.mean(), card.standardDeviation());
    }

    /** Returns the description of the network, if it has one. */
    public Optional<Architecture> description() {
        return ModelFamily.of(this).description(this, loss());
    }

    private NetworkLoss loss() {
        return preparation != null && !preparation.loss().isOfClasses()
                ? preparation.task().loss()
                : new CrossEntropy(card.classes().size());
    }

    /** Returns the inputs of the network. */
    List<Input> inputs() {
        return preparation == null ? List.of(new Input.Floats(Input.DENSE, card.input())) : preparation.inputs();
    }

    Input.Floats denseInput() {
        return Input.dense(inputs());
    }

    /** @throws InvalidInputException if a file of the model is missing, or is not the one that training wrote */
    public void verify(String file) throws IOException {
        if (!directory.has(file)) {
            throw invalid(directory.path(), "its " + file);
        }
        try (InputStream in = directory.open(file)) {
            directory.checksums().verify(directory.path(), file, in);
        }
    }

    /** Returns the SHA-256 of a file in the run's directory. */
    public String sha256(String file) {
        try (InputStream in = directory.open(file)) {
            return QuorumHash.sha256(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of a file in the run's directory. */
    String path(String file) {
        return directory.path() + "/" + file;
    }

    private static float[] floats(List<Float> values) {
        float[] floats = new float[values.size()];
        for (int i = 0; i < floats.length; i++) {
            floats[i] = values.get(i);
        }
        return floats;
    }

    private static byte[] bytes(HadoopDirectory directory, String file) throws IOException {
        try (InputStream in = directory.open(file)) {
            return in.readAllBytes();
        }
    }

    private static InvalidInputException invalid(String path, String expected) {
        return InvalidInputException.of("Invalid run directory: " + path + " (expected " + expected + ")");
    }
}
