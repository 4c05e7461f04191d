package org.quorumsgd.data.reading;

import java.util.List;
import java.util.regex.Pattern;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.ComposedText;

/** Matches the entries of {@code data.features} with the columns of a table. */
public final class FeaturePatterns {
    private FeaturePatterns() {}

    /** Returns whether an entry of {@code data.features} means a column or its struct, to select it or to leave it out. */
    public static boolean matches(String pattern, StructType schema, String name) {
        return StructFields.withOuter(schema, name).anyMatch(each -> matchesColumn(pattern, schema, each));
    }

    /** Returns whether an entry of {@code data.features} is a column's own name. A lone star is only a pattern. */
    public static boolean names(String pattern, String name) {
        return name.equals(ComposedText.of(pattern.startsWith("!") ? pattern.substring(1) : pattern))
                && !pattern.equals("*");
    }

    /** Does what {@link #matches} does, without regard to structs. {@code !NAME} leaves out only the column of that name, even if it has a star. */
    public static boolean matchesColumn(String pattern, StructType schema, String name) {
        boolean without = pattern.startsWith("!");
        String glob = ComposedText.of(without ? pattern.substring(1) : pattern);
        return glob.equals(name)
                || (glob.contains("*")
                        && !(without && List.of(schema.fieldNames()).contains(glob))
                        && name.matches("(?s)" + Pattern.quote(glob).replace("*", "\\E.*\\Q")));
    }
}
