package org.quorumsgd.backend.python;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.arrow.Vocabularies;
import org.quorumsgd.engine.sharding.DriverVector;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.run.Safetensors;

/** The PyTorch model of the run that a warm start continues. */
public record EarlierModel(SavedRun run, PythonModel model) {
    private static final int MOST_NAMED = 8;

    /** @throws InvalidInputException if the run has no such model */
    public static EarlierModel of(SavedRun run) {
        PythonModel.requireFamily(run);
        try {
            return new EarlierModel(run, PythonModel.read(run));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns its vocabularies.
     *
     * @param numbered the vocabulary of each column tonight
     * @throws InvalidInputException if one of the columns had other indices, so that ids would get the rows of others
     */
    public Vocabularies vocabularies(List<String> columns, Map<String, String> numbered) {
        Map<String, String> before = model.layout().rowForm().numbered();
        for (String column : columns) {
            if (model.columns().contains(column) && !Objects.equals(before.get(column), numbered.get(column))) {
                throw invalid("a run that numbers the column " + column + " as this one does; it had "
                        + (before.containsKey(column) ? "the vocabulary " + before.get(column) : "no vocabulary"));
            }
        }
        Optional<String> gone = before.values().stream()
                .filter(name -> !numbered.containsValue(name))
                .findFirst();
        if (gone.isPresent() && !before.values().containsAll(numbered.values())) {
            throw invalid("a run whose vocabularies keep their names; it had " + gone.get() + ", which COLUMN="
                    + gone.get() + " would continue");
        }
        try {
            return model.vocabularies(run);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the initial values of a model, with the trained ones wherever they fit. */
    Model startOf(PythonModel later, Model initial) {
        Layout layout = later.layout();
        if (!model.layout().frozenSha256().equals(layout.frozenSha256())) {
            throw invalid("a run with the same frozen parameters; random ones need the same seed");
        }
        if (GrownTensor.between(model.layout().tensors(), layout.parameters()).isEmpty()) {
            throw invalid("a run of this model; none of its tensors fits "
                    + layout.parameters().get(0).name() + " or another parameter");
        }
        GrownTensor.between(model.layout().tensors(), layout.tensors()).forEach((name, tensor) -> {
            if (tensor.joins(model.layout().rowForm().sizes(), layout.rowForm().sizes())) {
                throw invalid("a model with one embedding for each vocabulary; " + name
                        + " has the rows of several, which new ids would shift");
            }
        });
        try {
            if (Set.copyOf(model.layout().tensors()).equals(Set.copyOf(layout.tensors()))) {
                return later.values(run);
            }
            run.verify(PythonModel.WEIGHTS);
            try (InputStream in = run.directory().open(PythonModel.WEIGHTS);
                    FileVector parameters = FileVector.copyOf(initial.parameters());
                    FileVector statistics = FileVector.copyOf(initial.statistics())) {
                layout.readInto(
                        run.directory().path() + "/" + PythonModel.WEIGHTS, in, model.layout(), parameters, statistics);
                return new Model(DriverVector.of(parameters), DriverVector.of(statistics));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Names the tensors of a later model that start afresh, and those that have not merely gained rows. */
    public List<String> warnings(Layout later) {
        Map<String, GrownTensor> kept = GrownTensor.between(model.layout().tensors(), later.tensors());
        List<String> names =
                later.tensors().stream().map(Safetensors.Tensor::name).toList();
        return Stream.concat(
                        named(
                                "These tensors start afresh, because the run in " + Keys.START_FROM.name()
                                        + " lacks them or has a shape that does not fit into theirs: ",
                                names.stream()
                                        .filter(name -> !kept.containsKey(name))
                                        .toList()),
                        named(
                                "These tensors have become wider. Their trained values keep their indices, which suits only inputs that were added at the end: ",
                                names.stream()
                                        .filter(name -> Optional.ofNullable(kept.get(name))
                                                .filter(GrownTensor::isWider)
                                                .isPresent())
                                        .toList()))
                .toList();
    }

    private static Stream<String> named(String beginning, List<String> names) {
        return names.isEmpty()
                ? Stream.empty()
                : Stream.of(beginning
                        + String.join(", ", names.subList(0, Math.min(MOST_NAMED, names.size())))
                        + (names.size() > MOST_NAMED ? " and " + (names.size() - MOST_NAMED) + " more" : ""));
    }

    private InvalidInputException invalid(String expected) {
        return InvalidInputException.of(
                "Invalid " + Keys.START_FROM.name() + ": " + run.directory().path() + " (expected " + expected + ")");
    }
}
