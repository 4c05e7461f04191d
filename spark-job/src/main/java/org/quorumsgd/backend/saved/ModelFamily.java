package org.quorumsgd.backend.saved;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.run.ModelCard;

/** A kind of model, which knows how to plan one for a run and how to load one that a run has saved. */
public interface ModelFamily {
    /** Returns the family's name in {@code model.json}. */
    String name();

    /** @throws InvalidInputException if this jar or this machine lacks the backend that computes the configuration's model */
    default void requireBackend(Configuration configuration) {}

    /**
     * Returns the model that a configuration names, without training anything.
     *
     * @throws InvalidInputException if it does not fit the data, or its file cannot be used
     */
    PlannedModel plan(
            Configuration configuration,
            List<Input> inputs,
            NetworkLoss loss,
            org.apache.hadoop.conf.Configuration hadoop);

    /**
     * Reads the model of a finished run.
     *
     * @throws InvalidInputException if its files are damaged
     */
    Loaded load(SavedRun run, NetworkLoss loss) throws IOException;

    /** Returns the description of a finished run's network, if the family has descriptions. */
    default Optional<Architecture> description(SavedRun run, NetworkLoss loss) {
        return Optional.empty();
    }

    /** A network and its trained values. The values of an ensemble are those of its members one after another. */
    record Loaded(Network network, Model model) {}

    /** Returns the family of the model that a configuration names. */
    static ModelFamily of(Configuration configuration) {
        if (configuration.value(Keys.MODEL_PRESET) != ModelPreset.FILE) {
            return new PresetFamily();
        }
        return configuration.value(Keys.MODEL_BACKEND) == Backend.TORCH ? new ScriptFamily() : new Dl4jFamily();
    }

    /** Returns the family of a finished run's model. Version 1 of {@code model.json} leaves it to the run's configuration. */
    static ModelFamily of(SavedRun run) {
        String name = run.card().family();
        if (name == null) {
            return run.card().file().equals(Dl4jFamily.FILE) ? of(run.configuration()) : new ScriptFamily();
        }
        List<ModelFamily> all = List.of(new PresetFamily(), new Dl4jFamily(), new ScriptFamily());
        return all.stream()
                .filter(family -> family.name().equals(name))
                .findFirst()
                .orElseThrow(() -> InvalidInputException.of(
                        "Invalid family in " + run.path(ModelCard.NAME) + ": " + name + " (expected one of "
                                + all.stream().map(ModelFamily::name).collect(Collectors.joining(", ")) + ")"));
    }
}
