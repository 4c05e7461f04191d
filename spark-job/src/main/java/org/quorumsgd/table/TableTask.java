package org.quorumsgd.table;

import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.ClassWeights;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.run.Part;
import org.quorumsgd.task.Classification;
import org.quorumsgd.task.CrossEntropy;
import org.quorumsgd.task.Label;
import org.quorumsgd.task.LabelRange;
import org.quorumsgd.task.Link;
import org.quorumsgd.task.Losses;
import org.quorumsgd.task.NetworkLoss;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/** What a configuration asks a model to predict for a scanned table. Under the first behaviour version, only training is weighted. */
record TableTask(Configuration configuration, SelectedColumns columns, TableScan scan, boolean timed) {
    TableTask(Configuration configuration, TableSource source) {
        this(
                configuration,
                source.columns(),
                source.scan(),
                source.split().time().isPresent());
    }

    /** Returns the labels that a configuration's loss is defined for. */
    static LabelRange range(Configuration configuration) {
        return configuration.value(Keys.MODEL_LOSS).isOfClasses()
                ? LabelRange.ANY
                : Losses.of(configuration).range();
    }

    static Link link(Configuration configuration) {
        return configuration.value(Keys.MODEL_LOSS).isOfClasses()
                ? Link.SOFTMAX
                : Losses.of(configuration).link();
    }

    /** Returns the task, with its labels not scaled yet. */
    Task task() {
        return task(Optional.empty());
    }

    /** Does the same for a run that may continue an earlier task, whose positive class it keeps. */
    Task task(Optional<Task> earlier) {
        String weight = isCurrent() ? columns.weight() : "";
        if (!isOfClasses()) {
            // LabelScaling takes the floor from a label that has a negative training row.
            boolean mayHaveFloor = configuration.behaviour().isAtLeast(Behaviour.V3);
            List<Label> labels = columns.labels().stream()
                    .map(name -> new Label(name, 0, 1, mayHaveFloor))
                    .toList();
            return new Regression(
                    Losses.of(configuration),
                    labels,
                    weight,
                    List.of(),
                    columns.roles().subtractsOffset());
        }
        for (Key<?> key : List.of(Keys.SELECTION_THRESHOLD, Keys.SELECTION_THRESHOLD_METRIC)) {
            if (scan.labels().size() != 2 && !configuration.value(key).equals(key.defaultValue())) {
                throw InvalidInputException.of("Invalid number of classes in " + columns.label() + ": "
                        + scan.labels().size() + " (expected 2 with " + key.name() + ")");
            }
        }
        return new Classification(
                columns.label(),
                scan.labels(),
                weight,
                isCurrent() ? classWeights() : List.of(),
                configuration.value(Keys.SELECTION_THRESHOLD).orElse(null),
                PositiveClass.of(configuration, scan.labels(), scan::rows, earlier)
                        .orElse(null));
    }

    /** Returns the loss that agents train by. */
    NetworkLoss loss() {
        return isOfClasses() ? new CrossEntropy(scan.labels().size(), isWeighted()) : task().loss();
    }

    RecordHeader header() {
        return new RecordHeader(columns.labels().size(), isCurrent() && !isOfClasses(), timed);
    }

    /** Returns whether rows count differently in training. */
    boolean isWeighted() {
        return !columns.weight().isEmpty() || !classWeights().isEmpty();
    }

    /** Returns n / (k n_c) for each class c if the classes are to be balanced, and otherwise nothing. A class without training rows gets 1. */
    List<Double> classWeights() {
        if (!isOfClasses() || configuration.value(Keys.DATA_CLASS_WEIGHTS) != ClassWeights.BALANCED) {
            return List.of();
        }
        List<String> classes = scan.labels();
        double rows = scan.count(Part.TRAINING);
        return classes.stream()
                .map(label -> isCurrent() && scan.rows(label) == 0
                        ? 1
                        : rows / classes.size() / Math.max(1, scan.rows(label)))
                .toList();
    }

    private boolean isOfClasses() {
        return configuration.value(Keys.MODEL_LOSS).isOfClasses();
    }

    private boolean isCurrent() {
        return configuration.behaviour().isAtLeast(Behaviour.V2);
    }
}
