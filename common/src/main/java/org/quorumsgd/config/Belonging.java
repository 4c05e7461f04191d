package org.quorumsgd.config;

import java.util.Set;
import java.util.function.Predicate;

/**
 * What one key has an effect with.
 *
 * @param choice another key, which decides that
 */
record Belonging(Key<?> choice, Predicate<Configuration> condition) {
    @SafeVarargs
    static <C> Belonging to(Key<C> choice, C... values) {
        return where(choice, Set.of(values)::contains);
    }

    static <C> Belonging where(Key<C> choice, Predicate<C> values) {
        return new Belonging(choice, configuration -> values.test(configuration.value(choice)));
    }

    /** Any key may have an effect with a class that is not loaded. */
    static Belonging toRule(Predicate<RuleTraits> rules) {
        return new Belonging(Keys.ALGORITHM, given -> !given.knowsRule() || rules.test(given.rule()));
    }

    boolean holds(Configuration configuration) {
        return condition.test(configuration);
    }

    /** The other key and its value, for a message. */
    String text(Configuration configuration) {
        return choice.name() + " = " + configuration.json(choice);
    }
}
