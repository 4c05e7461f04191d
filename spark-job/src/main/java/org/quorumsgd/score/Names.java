package org.quorumsgd.score;

import org.apache.spark.sql.Column;
import org.apache.spark.sql.functions;

/** Refers to columns and tables whose names may contain dots, backticks or SQL. */
public final class Names {
    private Names() {}

    /** Returns the top-level column of exactly this name. */
    public static Column column(String name) {
        return functions.col(quoted(name));
    }

    static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }
}
