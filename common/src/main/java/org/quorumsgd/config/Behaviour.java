package org.quorumsgd.config;

import java.util.Map;

/**
 * The version of all decisions that no other key describes, such as how rows are split. A run keeps the version that it started with, so that it
 * resumes and scores as before. A change that gives an existing configuration another result adds a {@link BehaviourChange}, and no key.
 */
public enum Behaviour {
    /** What runs did before manifests recorded a version. */
    V1,
    /** That of release 0.2. */
    V2,
    /** That of release 0.3. */
    V3,
    /** That of release 0.4. */
    V4,
    /** That of release 0.5. */
    V5,
    /** That of release 0.6. */
    V6,
    /** That of release 0.7. */
    V7;

    /** The version of new runs. */
    public static final Behaviour LATEST = V7;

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

    /** Returns whether runs of this version have the change. */
    public boolean has(BehaviourChange change) {
        return isAtLeast(change.since);
    }

    /** Returns whether this version includes the changes of another one. */
    public boolean isAtLeast(Behaviour other) {
        return compareTo(other) >= 0;
    }
}
