package org.quorumsgd.score;

import java.io.Closeable;
import java.io.IOException;
import java.util.UUID;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.TableIdentifier;
import org.apache.spark.sql.catalyst.catalog.CatalogTable;
import org.apache.spark.sql.catalyst.catalog.SessionCatalog;
import org.quorumsgd.platform.compat.Seqs;
import org.slf4j.LoggerFactory;

/**
 * The table in which rows for a catalog table, or for one partition of it, are staged. A {@code score} drops those that others have left
 * for the same destination; if one of them is still running, it then fails before it has published anything.
 */
final class TemporaryTables {
    private final SparkSession session;
    private final TableIdentifier table;
    private final String prefix;
    private final TableIdentifier own;

    TemporaryTables(ScoreDestination to, SparkSession session, TableIdentifier table) {
        this.session = session;
        this.table = table;
        int scope = to.partition().map(Object::toString).orElse("").hashCode();
        this.prefix = table.table() + "__scoring_" + Integer.toHexString(scope);
        this.own = sibling(prefix + "_" + UUID.randomUUID().toString().substring(0, 8));
    }

    /** What the names of the temporary tables of this destination begin with. */
    String prefix() {
        return prefix;
    }

    /** The name of this process's temporary table. */
    TableIdentifier newName() {
        return own;
    }

    /** The name that a table has while one with other columns takes its place. */
    TableIdentifier displaced() {
        return sibling(table.table() + "__replaced_by_score");
    }

    CatalogTable definition() throws IOException {
        if (!catalog().tableExists(own)) {
            throw new IOException("another process has begun to write to it");
        }
        return TableDirectories.definition(session, own);
    }

    void dropAll() {
        Seqs.list(catalog().listTables(table.database().get(), prefix + "_*")).forEach(this::drop);
    }

    void drop(TableIdentifier dropped) {
        catalog().dropTable(dropped, true, false);
    }

    /** Drops this process's table and does the rest of a clean-up. Its failure is only logged, since the next one repeats it. */
    void cleanUp(Closeable rest) {
        try (rest) {
            drop(own);
        } catch (Exception e) { // Spark throws checked exceptions that it does not declare
            LoggerFactory.getLogger(TemporaryTables.class)
                    .warn(
                            "Could not clean up after writing {}; the next score will: {}",
                            table.unquotedString(),
                            e.getMessage());
        }
    }

    private TableIdentifier sibling(String name) {
        return catalog().qualifyIdentifier(new TableIdentifier(name, table.database()));
    }

    private SessionCatalog catalog() {
        return session.sessionState().catalog();
    }
}
