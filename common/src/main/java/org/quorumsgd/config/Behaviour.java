package org.quorumsgd.config;

import java.util.Map;

/**
 * The version of all decisions that no other key describes, such as how rows are split. A run keeps the version that it started with, so that it
 * resumes and scores as before. A change that gives an existing configuration another result adds a version here, and no key.
 */
public enum Behaviour {
    /** What runs did before manifests recorded a version. */
    V1,

    /**
     * The split of a table no longer depends on its features, and a label that only test rows have is no class. Evaluations and the scaling of
     * labels are weighted, rows of weight 0 are left out, and labels are scaled in double precision.
     */
    V2,

    /**
     * The table preset chooses the number of agents, exchanges at most 100 times, and makes fewer passes over a large table or after a warm start.
     * A final training replaces the first model, and a warm start matches labels by name. Quantiles have the conformal rank, outliers and
     * offsets stay out of the label's scale, and the rarer of two unconventional classes is the positive one. The table preset detects
     * codes, target-encodes ids, splits text in any script and does not extrapolate dates. A label that is never negative gets no negative prediction.
     */
    V3,
    /**
     * Label statistics come from earlier rows if the table has a time column, and an id that gives labels away has none. The newest days share one
     * level. A warm start learns changed columns anew and forgets values that have left the table. Contributions are centred on the training rows.
     * A preset without a stated backend takes the one that can use the GPUs, and GPUs that stay unused do not decide the number of agents.
     * With dynamic allocation, agents are chosen for the maximum number of executors. Deep networks have long rounds. Lists, maps and
     * structs are features, places and times get grids, and a predictable label is trained longer.
     */
    V4,
    /**
     * A warm start detects the type of a column that was empty before, and an asterisk in a column's own name is no pattern. The coupling of a
     * PyTorch model is steered by the run. Commands and fits choose alike.
     */
    V5,
    /**
     * A large PyTorch model has no probes, is exchanged in pieces, and on a CPU sums its norms in single precision. The traits of PyTorch's unmodified
     * Adam, AdamW and SGD are known instead of measured. A deep network that states a part of its coupling has the rest chosen, and a
     * small PyTorch model gets steered QSGD. Whole numbers keep their digits if Parquet files differ in their type, and GeoJSON in one line is read by
     * its features.
     */
    V6;

    /** The version of new runs. */
    public static final Behaviour LATEST = V6;

    /** Returns the version in settings that are nested as in a manifest. Settings without one have the first version. */
    public static Behaviour in(Map<String, ?> settings) {
        return settings.get(Keys.BEHAVIOUR.name()) instanceof Number number ? of(number.intValue()) : V1;
    }

    /** A run of a later release counts as the latest version here; loading its configuration reports the problem. */
    static Behaviour of(int number) {
        return values()[Math.max(1, Math.min(number, LATEST.number())) - 1];
    }

    /** Returns the value of the key {@code behaviour}. */
    @SuppressWarnings("EnumOrdinal") // versions are only ever appended
    public int number() {
        return ordinal() + 1;
    }

    /** Returns whether this version includes the changes of another one. */
    public boolean isAtLeast(Behaviour other) {
        return compareTo(other) >= 0;
    }
}
