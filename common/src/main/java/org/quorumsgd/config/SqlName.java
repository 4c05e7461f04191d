package org.quorumsgd.config;

/** Writes the name of a column in the SQL that a message suggests. */
public final class SqlName {
    private SqlName() {}

    /** A point is taken to select the field of a struct. */
    public static String of(String name) {
        return name.matches("[A-Za-z_][\\w.]*") ? name : "`" + name.replace("`", "``") + "`";
    }
}
