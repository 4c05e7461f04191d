package org.quorumsgd.data.table.fit;

import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.table.scan.TableScan;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.Part;

/** What a plan asks a model to predict for a scanned table.  */
public record TableTask(TablePlan plan, SelectedColumns columns, TableScan scan, boolean timed) {
    public TableTask(TableSource source) {
        this(
                source.plan(),
                source.columns(),
                source.scan(),
                source.split().time().isPresent());
    }

    /** Returns the task, with its labels not scaled yet. */
    public Task task() {
        return task(Optional.empty());
    }

    /** Does the same for a run that may continue an earlier task, whose positive class it keeps. */
    public Task task(Optional<Task> earlier) {

        if (!isOfClasses()) {
            // LabelScaling takes the floor from a label that has a negative training row.

            List<Label> labels = columns.labels().stream()
                    .map(name -> new Label(name, 0, 1, true))
                    .toList();
            return new Regression(
                    plan.target().ofNumbers().orElseThrow(),
                    labels,
                    columns.weight(),
                    List.of(),
                    columns.roles().subtractsOffset());
        }
        if (scan.labels().size() != 2 && plan.target().thresholdKey().isPresent()) {
            throw InvalidInputException.of("Invalid number of classes in " + columns.label() + ": "
                    + scan.labels().size() + " (expected 2 with "
                    + plan.target().thresholdKey().get() + ")");
        }
        return new Classification(
                columns.label(),
                scan.labels(),
                columns.weight(),
                classWeights(),
                plan.target().threshold().orElse(null),
                PositiveClass.of(plan, scan.labels(), scan::rows, earlier).orElse(null));
    }

    /** Returns the loss that agents train by. */
    public NetworkLoss loss() {
        return isOfClasses() ? new CrossEntropy(scan.labels().size(), isWeighted()) : task().loss();
    }

    public RecordHeader header() {
        return new RecordHeader(columns.labels().size(), !isOfClasses(), timed);
    }

    /** Returns whether rows count differently in training. */
    public boolean isWeighted() {
        return !columns.weight().isEmpty() || !classWeights().isEmpty();
    }

    /** Returns n / (k n_c) for each class c if the classes are to be balanced, and otherwise nothing. A class without training rows gets 1. */
    public List<Double> classWeights() {
        if (!isOfClasses() || !plan.target().balancesClasses()) {
            return List.of();
        }
        List<String> classes = scan.labels();
        double rows = scan.count(Part.TRAINING);
        return classes.stream()
                .map(label -> scan.rows(label) == 0 ? 1 : rows / classes.size() / scan.rows(label))
                .toList();
    }

    private boolean isOfClasses() {
        return plan.target().loss().isOfClasses();
    }
}
