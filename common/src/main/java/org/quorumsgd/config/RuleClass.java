package org.quorumsgd.config;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The class that {@code algorithm} names. Reading a configuration never loads it, so a finished run can be used without its jar.
 *
 * @param isLoaded whether its defaults and checks have been applied, which does not make it another class
 */
record RuleClass(String name, boolean isLoaded) {
    static final Pattern NAME = Pattern.compile("([\\p{L}_$][\\p{L}\\d_$]*+\\.)++[\\p{L}_$][\\p{L}\\d_$]*+");

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RuleClass that && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }
}
