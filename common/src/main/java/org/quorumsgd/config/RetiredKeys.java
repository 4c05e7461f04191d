package org.quorumsgd.config;

import java.util.List;
import java.util.Optional;

/** The keys that released configurations, manifests and Spark ML stages may name, and that no longer have an effect. */
public final class RetiredKeys {

    private static final List<Key<?>> ALL = List.of(
            retired("behaviour", ValueType.integerAtLeast(1), 1, "every run follows this release's rules"),
            retired(
                    "model.tensor-layout",
                    ValueType.text("any text", text -> true),
                    "",
                    "libtorch gets the faster layout"));

    private RetiredKeys() {}

    private static <T> Key<T> retired(String name, ValueType<T> type, T value, String why) {
        return new Key<>(name, type, value).text("Has no effect, because " + why + ".");
    }

    public static List<Key<?>> all() {
        return ALL;
    }

    static Optional<Key<?>> find(String name) {
        return ALL.stream().filter(key -> key.name().equals(name)).findFirst();
    }

    static String warning(Key<?> key) {
        return key.name() + key.text().replaceFirst("^Has(.*)\\.$", " has$1; remove it");
    }
}
