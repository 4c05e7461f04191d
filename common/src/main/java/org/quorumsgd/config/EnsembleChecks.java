package org.quorumsgd.config;

/** What groups of agents and the selection of several models require of other keys. */
final class EnsembleChecks {
    private EnsembleChecks() {}

    static void groups(Inspection look) {
        int groups = look.value(Keys.GROUPS);
        if (groups == 1) {
            return;
        }
        int agents = look.value(Keys.AGENTS);
        if (agents % groups != 0) {
            look.refuse(true, Keys.GROUPS, "a divisor of agents = " + agents);
        } else if (!look.is(Keys.CLOCK, ClockName.NONE)) {
            look.refuse(true, Keys.GROUPS, "1 with an asynchronous algorithm or clock");
        } else {
            requireEnsembleFormat(look, Keys.GROUPS);
        }
    }

    static void selectedModels(Inspection look) {
        if (look.value(Keys.SELECTION_MODELS) == 1) {
            return;
        }
        if (look.is(Keys.SELECTION_KEEP, KeptModel.LAST)) {
            look.refuse(true, Keys.SELECTION_MODELS, "1 with selection.keep = last");
        } else {
            requireEnsembleFormat(look, Keys.SELECTION_MODELS);
        }
    }

    private static void requireEnsembleFormat(Inspection look, Key<Integer> key) {
        if (!look.is(Keys.PROBLEM, ProblemName.QUADRATIC)) {
            String preset = look.value(Keys.MODEL_PRESET).label();
            look.refuse(
                    !look.is(Keys.MODEL_PRESET, ModelPreset.TABLE),
                    key,
                    "1 with model.preset = " + preset + ", because only the preset table can be saved as an ensemble");
        }
    }
}
