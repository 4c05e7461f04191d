package org.quorumsgd.training.workload;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.saved.ModelFamily;
import org.quorumsgd.backend.saved.ModelFiles;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.backend.saved.PlannedModel;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.backend.start.TableStart;
import org.quorumsgd.backend.start.WarmStart;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.dl4j.Dl4jAcceleration;
import org.quorumsgd.dl4j.Dl4jNetwork;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * The model that a configuration names, for the inputs and the loss of one data set.
 *
 * @param start where the agents start, if they continue from a finished run
 */
public record ChosenNetwork(
        Configuration configuration,
        List<Input> inputs,
        NetworkLoss loss,
        PlannedModel model,
        @Nullable WarmStart start)
        implements Serializable {
    /** @throws InvalidInputException with every problem of the model */
    static ChosenNetwork of(
            Configuration configuration,
            List<Input> inputs,
            NetworkLoss loss,
            org.apache.hadoop.conf.Configuration hadoop) {
        Problems problems = new Problems();
        PlannedModel model = null;
        if (loss instanceof CrossEntropy && loss.outputs() < 2) {
            problems.invalid("classes", loss.outputs(), "at least 2");
        } else {
            model = problems.attempt(() -> ModelFamily.of(configuration).plan(configuration, inputs, loss, hadoop));
        }
        int batchSize = largestBatch(configuration);
        int size = Input.dense(inputs).size();
        if ((long) batchSize * size > Integer.MAX_VALUE) {
            String examples = configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE
                    ? "rows of " + size + " features"
                    : "images of " + size + " pixels";
            problems.invalid(
                    Keys.BATCH_SIZE.name(), batchSize, "at most " + Integer.MAX_VALUE / size + " for " + examples);
        }
        problems.throwIfAny();
        return new ChosenNetwork(configuration, inputs, loss, Objects.requireNonNull(model, "model"), null);
    }

    private static int largestBatch(Configuration configuration) {
        return Collections.max(AgentImages.batchSizes(configuration));
    }

    /**
     * Returns the same model with agents that start from the run in {@code start.from}, if that is set. Arrays are matched by name.
     *
     * @param classes the names of the outputs; none if the model predicts a number
     * @throws InvalidInputException if that is no finished run
     */
    ChosenNetwork started(List<String> classes, org.apache.hadoop.conf.Configuration hadoop) {
        Optional<SavedRun> run = EarlierRun.of(configuration, hadoop).map(EarlierRun::run);
        try {
            return run.isEmpty()
                    ? this
                    : with(WarmStart.of(run.get().model(), network(), classes, configuration.value(Keys.GROUPS)));
        } catch (IOException e) {
            throw unreadable(configuration, e);
        }
    }

    /** Returns the same model with agents that start from a run on a table. Features are matched by column and category name. */
    ChosenNetwork started(SavedRun run, Preprocessing earlier, Preprocessing later) {
        try {
            return with(TableStart.of(run, earlier, model, later, configuration));
        } catch (IOException e) {
            throw unreadable(configuration, e);
        }
    }

    private ChosenNetwork with(WarmStart from) {
        return new ChosenNetwork(configuration, inputs, loss, model, from);
    }

    static InvalidInputException unreadable(Configuration configuration, IOException e) {
        return InvalidInputException.of("Invalid " + Keys.START_FROM.name() + ": "
                + configuration.value(Keys.START_FROM).orElseThrow() + " (expected the directory of a finished run: "
                + e.getMessage() + ")");
    }

    Network network() {
        return start == null ? model.network() : start.of(model.network());
    }

    /** Returns n, the number of trained parameters. */
    public int parameters() {
        return model.network().dimension();
    }

    /** Returns the bytes that an agent's network and its largest batches take beside the heap. */
    double nativeBytes() {
        return model.bytes(largestBatch(configuration), configuration.value(Keys.EVALUATION_BATCH_SIZE));
    }

    double multiplyAdds() {
        return model.multiplyAdds();
    }

    String device() {
        return model.network().device();
    }

    /** Makes the backend ready in this JVM and returns lines that say what computes here and where the agents start. */
    List<Notice> enable() {
        List<Notice> lines = new ArrayList<>(List.of(Notice.note(model.network().enable())));
        if (model.network() instanceof Dl4jNetwork) {
            Dl4jAcceleration.enable().warning().ifPresent(text -> lines.add(Notice.warning(text)));
        }
        if (start != null) {
            lines.add(Notice.note("Agents start from "
                    + configuration.value(Keys.START_FROM).orElseThrow()
                    + (start.notes().isEmpty() ? "" : "; not taken over: " + String.join("; ", start.notes()))));
        }
        return lines;
    }

    /** Returns the SHA-256 of the model's file, if it has one, and of the parameters that a warm start begins with. */
    Map<String, String> sha256() {
        Map<String, String> sha256 = new LinkedHashMap<>(model.sha256());
        if (start != null) {
            sha256.put(configuration.value(Keys.START_FROM).orElseThrow(), start.sha256());
        }
        return sha256;
    }

    /** Returns what writes each of the model's files, given how the data were preprocessed. */
    Map<String, ModelWriter> files(ModelInput input, List<String> classes) {
        return ModelFiles.of(configuration, model, Input.dense(inputs), input, loss, classes, null);
    }

    /** Returns what writes each of the files of a table's model. */
    Map<String, ModelWriter> files(Preprocessing preprocessing, TableReading reading) {
        ModelInput input = new ModelInput.Columns(preprocessing);
        return ModelFiles.of(configuration, model, Input.dense(inputs), input, loss, preprocessing.classes(), reading);
    }
}
