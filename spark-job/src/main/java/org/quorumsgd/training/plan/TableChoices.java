package org.quorumsgd.training.plan;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Setting;
import org.quorumsgd.config.TrainingLoss;

/** The settings of a fit on a table that are chosen before its statistics are known. */
final class TableChoices {
    /** A table with at least this many rows holds out a smaller share for validation. */
    static final int LARGE = 200_000;
    /** A table with fewer rows has none to spare for validation, and too few to select a model by. */
    static final int FEWEST_TO_SPLIT = 20;

    static final Setting FORMAT = Setting.of(Keys.DATA_FORMAT, DataFormat.TABLE);

    private TableChoices() {}

    /** The table preset is the default, unless the user names another network, its layers, or a backend that lacks the preset. */
    static boolean usesPreset(Configuration stated) {
        return stated.states(Keys.MODEL_PRESET)
                ? stated.value(Keys.MODEL_PRESET) == ModelPreset.TABLE
                : !stated.states(Keys.MODEL_HIDDEN)
                        && !stated.states(Keys.MODEL_FILE)
                        && !(stated.states(Keys.MODEL_BACKEND) && stated.value(Keys.MODEL_BACKEND) == Backend.DL4J);
    }

    static double validationFraction(long rows) {
        return rows >= LARGE ? 0.1 : 0.2;
    }

    static Setting validation(long rows) {
        return Setting.of(
                Keys.DATA_VALIDATION_FRACTION,
                validationFraction(rows),
                "A part of the rows selects the model; of a large table, a tenth is enough.");
    }

    /** Returns up to which number the rows decide anything. */
    static int rowsToCount(FitRequest fit) {
        Configuration stated = fit.own();
        return !stated.states(Keys.DATA_VALIDATION_FRACTION) && !stated.states(Keys.DATA_SPLIT_COLUMN)
                ? LARGE
                : FEWEST_TO_SPLIT;
    }

    /** @param rows those of the table, up to {@link #rowsToCount} */
    static Draft of(FitRequest fit, long rows) {
        Configuration stated = fit.own();
        List<Setting> choices = new ArrayList<>(List.of(FitRequest.NO_TEST_ROWS));
        boolean isTiny = rows < FEWEST_TO_SPLIT;
        if (usesPreset(stated)) {
            choices.add(Setting.of(Keys.MODEL_PRESET, ModelPreset.TABLE, "The network for tables."));
        }
        if (!fit.hasClasses()) {
            choices.add(Setting.of(Keys.MODEL_LOSS, TrainingLoss.SQUARED, "The label is a number."));
        }
        if (isTiny) {
            choices.add(Setting.of(Keys.SELECTION_KEEP, KeptModel.LAST, "The table is too small to select a model."));
        }
        if (isTiny || !usesPreset(stated) || stated.states(Keys.DATA_SPLIT_COLUMN)) {
            choices.add(Setting.of(Keys.DATA_VALIDATION_FRACTION, 0.0, "No rows are drawn for validation."));
        } else {
            choices.add(validation(rows));
        }
        return new Draft(List.of(FORMAT), choices, fit.stated()).loadable();
    }
}
