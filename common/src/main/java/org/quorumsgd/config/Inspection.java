package org.quorumsgd.config;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** A configuration as one rule between keys sees it. What the rule refuses counts only if every value that it has read is valid by itself. */
final class Inspection {
    private final Configuration configuration;
    private final Set<Key<?>> invalid;
    private final Problems refused = new Problems();
    private boolean counts = true;

    Inspection(Configuration configuration, Set<Key<?>> invalid) {
        this.configuration = configuration;
        this.invalid = invalid;
    }

    <T> T value(Key<T> key) {
        counts &= !invalid.contains(key);
        return configuration.value(key);
    }

    RuleTraits rule() {
        counts &= !invalid.contains(Keys.ALGORITHM) && configuration.knowsRule();
        return configuration.rule();
    }

    /** Whether the key has one of these values. */
    @SafeVarargs
    final <T> boolean is(Key<T> key, T... values) {
        return Arrays.asList(values).contains(value(key));
    }

    /** Refuses the key's value where it is wrong. */
    void refuse(boolean wrong, Key<?> key, String expected) {
        if (wrong) {
            value(key);
            refused.invalid(configuration, key, expected);
        }
    }

    String algorithm() {
        return configuration.algorithm();
    }

    /** Refuses a list that is neither empty nor as long as there are agents. */
    void refuseUnlessANumberAnAgent(Key<? extends List<?>> key) {
        int agents = value(Keys.AGENTS);
        int size = value(key).size();
        refuse(size != 0 && size != agents, key, "[] or " + agents + " numbers, one per agent");
    }

    List<String> refused() {
        return counts ? refused.lines() : List.of();
    }
}
