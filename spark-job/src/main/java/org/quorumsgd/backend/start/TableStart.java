package org.quorumsgd.backend.start;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.quorumsgd.backend.saved.PlannedModel;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.LabelMatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.network.Architecture;

/**
 * A warm start from one table to another. The later preprocessing has kept the earlier one's scaling, so only the places of features can
 * differ. A described network has its weights moved to those places and then predicts what the earlier model predicts.
 */
public final class TableStart {
    private static final int SHOWN_NAMES = 5;

    private TableStart() {}

    /**
     * Matches a planned model with the model of a run on a table.
     *
     * @param earlier what is kept of the run's preprocessing
     * @param later the preprocessing of the planned model
     */
    public static WarmStart of(
            SavedRun run, Preprocessing earlier, PlannedModel planned, Preprocessing later, Configuration configuration)
            throws IOException {
        int groups = configuration.value(Keys.GROUPS);
        LabelMatch labels = new LabelMatch(earlier, later);
        WarmStart.Outputs outputs =
                new WarmStart.Outputs(labels.earlierOutputs(), labels.laterOutputs(), later.classes());
        TrainedModel model = run.model();
        Architecture from = run.description().orElse(null);
        Architecture to = planned.description().orElse(null);
        List<String> notes = changes(Objects.requireNonNull(run.preparation()), later, labels);
        if (!run.configuration()
                .value(Keys.DATA_MONOTONE_CONSTRAINTS)
                .equals(configuration.value(Keys.DATA_MONOTONE_CONSTRAINTS))) {
            notes.add("the weights that depend on " + Keys.DATA_MONOTONE_CONSTRAINTS.name() + ", which has changed");
        }
        if (from == null || to == null) {
            if (!FeatureWeights.keepsPlaces(earlier, later)) {
                throw InvalidInputException.of(
                        "Invalid " + Keys.START_FROM.name() + ": "
                                + configuration.value(Keys.START_FROM).orElse("")
                                + ", whose columns or categories had other places (expected the same inputs, because the weights of a network from model.file cannot follow them; train without a warm start)");
            }
            return WarmStart.of(
                            model,
                            planned.network(),
                            planned.network().blocks(),
                            outputs,
                            groups,
                            WarmStart.unchanged(model))
                    .noting(notes);
        }
        FeatureWeights weights = new FeatureWeights(from, earlier, to, later);
        return WarmStart.of(model, planned.network(), to.blocks(), outputs, groups, weights)
                .noting(notes);
    }

    private static List<String> changes(Preprocessing earlier, Preprocessing later, LabelMatch labels) {
        List<String> notes = new ArrayList<>();
        Map<String, Column> known = new LinkedHashMap<>();
        earlier.columns().forEach(column -> known.put(column.name(), column));
        List<String> added = new ArrayList<>();
        for (Column column : later.columns()) {
            Column before = known.remove(column.name());
            if (before == null) {
                added.add(column.name());
            } else if (before.transform().getClass() != column.transform().getClass()
                    || before.numbers() != column.numbers()) {
                notes.add("the column " + column.name() + ", whose type or length has changed");
            } else {
                note(notes, "categories of " + column.name() + " that the run does not know", without(column, before));
                // They may have been erased on purpose, and so are not named.
                int gone = without(before, column).size();
                if (gone > 0) {
                    notes.add(gone + " of the categories of " + column.name() + ", which the table no longer has");
                }
            }
        }
        note(notes, "columns that the run does not know", added);
        note(notes, "columns that are gone", List.copyOf(known.keySet()));
        if (labels.sharesUnit()) {
            note(notes, "labels that the run does not know", labels.newLabels());
        } else {
            notes.add("the meaning of the output, because the run has " + Keys.MODEL_LOSS.name() + " = "
                    + earlier.loss().label());
        }
        return notes;
    }

    private static List<String> without(Column column, Column other) {
        Set<String> others = new HashSet<>(other.categories());
        return column.categories().stream()
                .filter(category -> !others.contains(category))
                .toList();
    }

    private static void note(List<String> notes, String what, List<String> names) {
        if (!names.isEmpty()) {
            int shown = Math.min(SHOWN_NAMES, names.size());
            notes.add(what + ": " + String.join(", ", names.subList(0, shown))
                    + (names.size() > shown ? " and " + (names.size() - shown) + " more" : ""));
        }
    }
}
