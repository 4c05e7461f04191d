package org.quorumsgd.backend.python;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.PythonArguments;
import org.quorumsgd.data.arrow.Vocabularies;
import org.quorumsgd.run.Checksums;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.ModelCard;
import org.quorumsgd.run.Npy;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.Summary;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/**
 * A PyTorch model without its trained values.
 *
 * @param columns the names of the columns that it is trained on
 * @param predictions the columns that its {@code predict} returns; none if it has no such function
 * @param versions of Python and PyTorch in the trial
 * @param localTimes the columns of times without a zone
 * @param schema the columns as an Arrow stream without rows
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record PythonModel(
        PythonCode code,
        Layout layout,
        List<String> columns,
        StructType predictions,
        Map<String, String> versions,
        List<String> localTimes,
        byte[] schema)
        implements Serializable {
    /** The family in {@code model.json}. */
    public static final String FAMILY = "python";

    private static final String DESCRIPTION = "python.json";
    static final String WEIGHTS = "model.safetensors";
    private static final String SUMMARY = "summary.json";

    /** The content of {@code python.json}, which {@code saved.py} reads too. */
    record Description(
            int version,
            String code,
            List<String> arguments,
            Layout layout,
            List<String> columns,
            String predictions,
            Map<String, String> versions,
            List<String> localTimes,
            byte[] schema) {}

    /** Lets an agent's worker build the model. It refuses if its versions or its model differ from those of the trial. */
    void open(Worker worker) {
        worker.send("require_versions", versions);
        build(worker);
    }

    void build(Worker worker) {
        build(worker, PythonCode.Run.of(layout));
    }

    /** Lets a worker build a model that is only to be restored, which may not need the files that it began with. */
    void buildTrained(Worker worker) {
        build(worker, PythonCode.Run.ofTrained(layout));
    }

    private void build(Worker worker, PythonCode.Run run) {
        code.sendTo(worker, layout.seed(), run);
        worker.send("adopt", layout);
    }

    /** Returns what writes each of a run's model files, by the file's name. The card comes last, so a directory with a card is complete. */
    public Map<String, ModelWriter> files() {
        Map<String, ModelWriter> files = new LinkedHashMap<>();
        PythonCode.savedAs(code.reference())
                .ifPresent(name -> files.put(name, (out, parameters, statistics) -> out.write(code.content())));
        files.put(WEIGHTS, (out, parameters, statistics) -> layout.write(out, new Model(parameters, statistics)));
        files.put(
                DESCRIPTION,
                (out, parameters, statistics) -> out.write(Messages.JSON
                        .writerWithDefaultPrettyPrinter()
                        .writeValueAsBytes(new Description(
                                DescriptionMigration.VERSION,
                                code.reference(),
                                PythonArguments.masked(code.arguments()),
                                layout,
                                columns,
                                predictions.toDDL(),
                                versions,
                                localTimes,
                                schema))));
        if (!predictions.isEmpty()) {
            ServedModule.addTo(files, this);
        }
        files.put(
                ModelCard.NAME,
                (out, parameters, statistics) -> out.write(ModelCard.ofTable(WEIGHTS, columns.size(), List.of())
                        .describing(FAMILY, 1, null)
                        .toJson()));
        return files;
    }

    /**
     * Reads the model of a finished run. No Python code runs yet.
     *
     * @throws InvalidInputException if its files are damaged
     */
    static PythonModel read(SavedRun run) throws IOException {
        String path = run.directory().path() + "/" + DESCRIPTION;
        Description saved;
        try (InputStream in = run.directory().open(DESCRIPTION)) {
            saved = Messages.JSON.treeToValue(
                    DescriptionMigration.migrated(path, Messages.JSON.readTree(in)), Description.class);
        } catch (com.fasterxml.jackson.core.JacksonException | java.io.FileNotFoundException e) {
            throw InvalidInputException.of(
                    "Invalid " + path + ": missing or damaged (expected the file that training wrote)");
        }
        byte[] content = new byte[0];
        Optional<String> file = PythonCode.savedAs(saved.code);
        if (file.isPresent()) {
            run.verify(file.get());
            try (InputStream in = run.directory().open(file.get())) {
                content = in.readAllBytes();
            }
        }
        return new PythonModel(
                new PythonCode(saved.code, content, saved.arguments),
                saved.layout,
                saved.columns,
                saved.predictions.isEmpty() ? new StructType() : StructType.fromDDL(saved.predictions),
                saved.versions,
                saved.localTimes,
                saved.schema);
    }

    static void requireFamily(SavedRun run) {
        if (!FAMILY.equals(run.card().family())) {
            throw InvalidInputException.of(
                    "Invalid run: " + run.directory().path() + " (expected one that was trained with model.python)");
        }
    }

    /** @throws InvalidInputException if the run has not saved the parameters and buffers of this model */
    Model values(SavedRun run) throws IOException {
        requireFamily(run);
        run.verify(WEIGHTS);
        String path = run.directory().path() + "/" + WEIGHTS;
        try (InputStream in = run.directory().open(WEIGHTS)) {
            Model values = layout.read(path, in);
            if (read(run).layout.parameters().equals(layout.parameters())) { // A warm start may order them anew.
                verifyBySummary(run.directory(), path, values.parameters());
            }
            return values;
        }
    }

    /** @throws InvalidInputException if the run's file of them is damaged */
    Vocabularies vocabularies(SavedRun run) throws IOException {
        if (layout.rowForm().sizes().isEmpty()) {
            return Vocabularies.NONE;
        }
        run.verify(Vocabularies.FILE);
        try (InputStream in = run.directory().open(Vocabularies.FILE)) {
            return Vocabularies.read(run.directory().path() + "/" + Vocabularies.FILE, in, layout.rowForm());
        }
    }

    /** Without checksums, the summary has the hash of the parameters, unless it is that of a first model. */
    private static void verifyBySummary(HadoopDirectory run, String path, Vector parameters) throws IOException {
        if (run.has(Checksums.FILE) || run.has(DeliveredModel.FIRST + "/manifest.json") || !run.has(SUMMARY)) {
            return;
        }
        String expected =
                Summary.fromJson(run.path() + "/" + SUMMARY, run.read(SUMMARY)).quorumSha256();
        MessageDigest digest = QuorumHash.sha256();
        for (int slice = 0; slice < Slices.count(parameters.length()); slice++) {
            Npy.append(new DigestOutputStream(OutputStream.nullOutputStream(), digest), Slices.of(parameters, slice));
        }
        if (expected != null) {
            Checksums.require(path, HexFormat.of().formatHex(digest.digest()), expected);
        }
    }
}
