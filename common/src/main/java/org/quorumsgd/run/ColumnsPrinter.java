package org.quorumsgd.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorumsgd.config.ReferencePrinter;

/**
 * Writes the columns of every table into {@code docs/runs.md}, each list behind a line {@code <!-- columns: NAME -->} and up to the
 * next empty line; the rest of that page is written by hand. Its {@link #main} prints all documents that have a declaration in code.
 */
public final class ColumnsPrinter {
    static final Path DOCUMENT = Path.of("docs", "runs.md");

    /** Every table that a command writes, in the order of the page. */
    static final List<TableSchema> TABLES = List.of(
            RoundsTable.SCHEMA,
            AgentsTable.SCHEMA,
            LayersTable.SCHEMA,
            MetricsTable.SCHEMA,
            StalenessTable.SCHEMA,
            OrderTable.SCHEMA,
            new BatchTable(List.of()).schema(),
            SimulationsTable.SCHEMA,
            CurvesTable.SCHEMA,
            DensityTable.SCHEMA,
            LandscapeTable.SCHEMA);

    private static final Pattern LIST = Pattern.compile("(<!-- columns: ([a-z]+) -->\n)(?:.+\n)*");

    private ColumnsPrinter() {}

    /** Writes below the repository's root, the one argument. */
    public static void main(String... arguments) throws IOException {
        ReferencePrinter.main(arguments);
        Path page = Path.of(arguments[0]).resolve(DOCUMENT);
        Files.writeString(page, withColumns(Files.readString(page)));
    }

    /** The page with its lists as the tables are declared now. */
    static String withColumns(String page) {
        return LIST.matcher(page)
                .replaceAll(list -> Matcher.quoteReplacement(list.group(1) + columnsOf(list.group(2))));
    }

    private static String columnsOf(String table) {
        StringBuilder out = new StringBuilder("| Column | Unit | Meaning |\n|---|---|---|\n");
        TABLES.stream()
                .filter(schema -> schema.name().equals(table))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no table " + table))
                .columns()
                .forEach(column -> out.append(String.format(
                        Locale.ROOT,
                        "| `%s` | %s | %s |\n",
                        column.name(),
                        column.unit(),
                        column.text().replace("|", "\\|"))));
        return out.toString();
    }
}
