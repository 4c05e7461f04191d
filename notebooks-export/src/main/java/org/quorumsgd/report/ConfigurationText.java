package org.quorumsgd.report;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.config.HoconWriter;

/** The configuration of a manifest as names with values, and as HOCON in the form in which runs print theirs. */
public final class ConfigurationText {
    private ConfigurationText() {}

    /** In the order of the manifest; the sections' keys by their whole names. */
    public static Map<String, String> flat(Map<String, ?> configuration) {
        Map<String, String> flat = new LinkedHashMap<>();
        configuration.forEach((name, value) -> {
            if (value instanceof Map<?, ?> section) {
                section.forEach((inner, innerValue) -> flat.put(name + "." + inner, HoconWriter.value(innerValue)));
            } else {
                flat.put(name, HoconWriter.value(value));
            }
        });
        return flat;
    }

    /** Returns the value of a key without quotes, if it has one. */
    static Optional<String> text(Map<String, ?> configuration, String key) {
        int dot = key.indexOf('.');
        Object value = dot < 0
                ? configuration.get(key)
                : configuration.get(key.substring(0, dot)) instanceof Map<?, ?> section
                        ? section.get(key.substring(dot + 1))
                        : null;
        return Optional.ofNullable(value).map(Object::toString);
    }

    /** One block a section. */
    static String hocon(Map<String, ?> configuration) {
        StringBuilder plain = new StringBuilder();
        StringBuilder sections = new StringBuilder();
        configuration.forEach((name, value) -> {
            if (value instanceof Map<?, ?> section) {
                sections.append("\n").append(name).append(" {\n");
                section.forEach((inner, innerValue) -> sections.append("  ")
                        .append(inner)
                        .append(" = ")
                        .append(HoconWriter.value(innerValue))
                        .append("\n"));
                sections.append("}\n");
            } else {
                plain.append(name)
                        .append(" = ")
                        .append(HoconWriter.value(value))
                        .append("\n");
            }
        });
        return plain.append(sections).toString();
    }
}
