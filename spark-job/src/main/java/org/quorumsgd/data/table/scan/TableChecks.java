package org.quorumsgd.data.table.scan;

import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.table.column.ColumnScan;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.task.LabelRange;
import org.quorumsgd.run.Part;

/** Finds what is wrong with a table after its statistics pass. */
record TableChecks(SelectedColumns columns, TableScan scan, TrainingLoss loss, LabelRange range) {

    /**
     * Checks the rows, the label and the features.
     *
     * @throws InvalidInputException with every problem
     */
    void run() {
        Problems problems = new Problems();
        checkRows(problems);
        problems.throwIfAny(); // what follows is about training rows
        String label = "label " + columns.label();

        checkLabel(label, problems);
        for (int i = 0; i < columns.features().size(); i++) {
            checkFeature(i, problems);
        }
        problems.throwIfAny();
    }

    private void checkRows(Problems problems) {
        long training = scan.count(Part.TRAINING);
        if (scan.badWeights() > 0) {
            problems.invalid(
                    "weight " + columns.weight(),
                    "missing or below 0 in " + scan.badWeights() + " rows",
                    "a number of at least 0 in every row");
        } else if (scan.weightless() == training && training + scan.skipped() > 0) {
            problems.invalid("weight " + columns.weight(), "0 in all training rows", "a number above 0 in some");
        }
        if (scan.badOffsets() > 0) {
            boolean isExposure = columns.roles().isExposure();
            problems.invalid(
                    columns.roles().offsetName(),
                    (isExposure ? "missing or not above 0 in " : "missing in ") + scan.badOffsets() + " rows",
                    (isExposure ? "a number above 0" : "a number") + " in every row");
        }
        if (scan.count(Part.UNKNOWN) > 0) {
            problems.invalid("split " + columns.roles().split(), scan.unknownSplit(), "train, validation or test");
        }
        if (training == 0 && problems.isEmpty()) {
            problems.invalid("number of training rows", 0, "at least 1 with a value of " + columns.label());
        }
    }

    private void checkLabel(String label, Problems problems) {
        if (!loss.isOfClasses()) {
            for (int j = 0; j < columns.labels().size(); j++) {
                if (scan.outOfRange(j) > 0) {
                    problems.invalid(
                            "label " + columns.labels().get(j),
                            range.outside() + " in " + scan.outOfRange(j) + " rows",
                            range.expected() + " with model.loss = " + loss.label());
                }
            }
            if (columns.labelIsText()) {
                problems.invalid(label, "text", "numbers with model.loss = " + loss.label());
            }
            return;
        }
        int classes = scan.labels().size();
        if (classes == 1) {
            problems.invalid(label, "only " + scan.labels().get(0), "at least 2 different values");
        } else if (classes > ColumnScan.MOST_CATEGORIES) {
            problems.invalid(
                    label,
                    "more than " + ColumnScan.MOST_CATEGORIES + " different values",
                    "at most that many classes; for regression, set model.loss = squared");
        }
    }

    private void checkFeature(int i, Problems problems) {
        Feature feature = columns.features().get(i);
        String column = "column " + feature.name();
        String without = "\"!" + feature.name() + "\" in data.features leaves it out";

        int length = Math.max(1, scan.column(i).length());
        feature.stated().elements().keySet().stream()
                .filter(element -> element >= length)
                .forEach(element -> problems.invalid(
                        (feature.stated().of(element).direction() == 0
                                        ? Keys.DATA_COLUMN_KINDS
                                        : Keys.DATA_MONOTONE_CONSTRAINTS)
                                .name(),
                        feature.name() + "[" + element + "]",
                        "an index below " + length));
        feature.kind()
                .check(scan.column(i), (found, expected) -> problems.invalid(column, found, expected + "; " + without));
    }
}
