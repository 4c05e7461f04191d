package org.quorumsgd.predict;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.quorumsgd.config.InvalidInputException;

/** Rejects a struct in which no row has a field of the training table. A struct may omit missing fields, so the model would otherwise predict from nothing. */
final class KnownFields {
    private final List<String> columns;

    /** The full names, in lower case, of the structs at any depth. */
    private final Set<String> structs = new HashSet<>();

    /** Those of the structs, the columns and the unused fields. */
    private final Set<String> known = new HashSet<>();

    /** @param fields all fields of the training table's structs; if the run has not recorded them, nothing is rejected */
    KnownFields(List<String> columns, List<String> fields) {
        this.columns = columns;
        if (fields.isEmpty()) {
            return;
        }
        for (String column : columns) {
            for (int point = column.indexOf('.'); point >= 0; point = column.indexOf('.', point + 1)) {
                structs.add(lowerCase(column.substring(0, point)));
            }
            known.add(lowerCase(column));
        }
        structs.removeAll(known);
        known.addAll(structs);
        fields.forEach(field -> known.add(lowerCase(field)));
    }

    /** @throws InvalidInputException if a struct has fields, but in no row a known one */
    void check(List<? extends Map<String, ?>> rows) {
        if (structs.isEmpty()) {
            return;
        }
        Map<String, String> unknown = new LinkedHashMap<>();
        Set<String> recognised = new HashSet<>();
        for (Map<String, ?> row : rows) {
            row.forEach((name, value) -> {
                if (value instanceof Map<?, ?> struct && isNeeded(name, row)) {
                    visit(name, struct, unknown, recognised);
                }
            });
        }
        unknown.forEach((name, field) -> {
            if (!recognised.contains(lowerCase(name))) {
                String example = columns.stream()
                        .filter(column -> lowerCase(column).startsWith(lowerCase(name) + "."))
                        .findFirst()
                        .orElseThrow();
                throw InvalidInputException.of("Invalid value of column " + name
                        + ": a struct with only unknown fields, such as " + field
                        + " (expected a field of training, such as " + example.substring(name.length() + 1)
                        + ", with null for a missing value)");
            }
        });
    }

    /** A row that has the key {@code a.b} for every field is read without its struct. */
    private boolean isNeeded(String struct, Map<String, ?> row) {
        String prefix = struct + ".";
        return columns.stream().anyMatch(column -> column.startsWith(prefix) && !row.containsKey(column));
    }

    private void visit(String name, Map<?, ?> struct, Map<String, String> unknown, Set<String> recognised) {
        if (!structs.contains(lowerCase(name))) {
            return;
        }
        struct.forEach((field, value) -> {
            if (known.contains(lowerCase(name + "." + field))) {
                recognised.add(lowerCase(name));
            } else {
                unknown.putIfAbsent(name, String.valueOf(field));
            }
            if (value instanceof Map<?, ?> inner) {
                visit(name + "." + field, inner, unknown, recognised);
            }
        });
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
