package org.quorumsgd.score;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.TableIdentifier;
import org.apache.spark.sql.catalyst.catalog.CatalogTable;
import org.apache.spark.sql.catalyst.catalog.SessionCatalog;
import org.quorumsgd.store.Durable;

/**
 * A new managed table of plain files in the session catalog, which is written under a temporary name and then renamed. An old table of
 * its name, which has other columns, is renamed out of the way just before and dropped afterwards. In a catalog that cannot
 * rename, such as AWS Glue's, a new table is created under its own name once all rows are written, and their files are copied there.
 * An old one is not replaced there, because it would have to be dropped first.
 */
record NewTableOutput(ScoreDestination to, SparkSession session, TableIdentifier table, String format)
        implements Output {
    /** Gives the old table its name back if a {@code score} was killed between the two renames, and drops it if after them. */
    static void recover(ScoreDestination to, SparkSession session, TableIdentifier table) {
        SessionCatalog catalog = session.sessionState().catalog();
        TemporaryTables temporary = new TemporaryTables(to, session, table);
        if (catalog.tableExists(temporary.displaced())) {
            if (catalog.tableExists(table)) {
                temporary.drop(temporary.displaced());
            } else {
                catalog.renameTable(temporary.displaced(), table);
            }
        }
    }

    @Override
    public Footprint footprint() throws IOException {
        return new Footprint(session.sparkContext().hadoopConfiguration()).add(location());
    }

    @Override
    public void prepare() throws IOException {
        Path location = location();
        if (!new Occupants(location.getFileSystem(session.sessionState().newHadoopConf()))
                .list(location)
                .isEmpty()) {
            throw to.invalid("a new table whose directory is free; " + Footprint.shown(location) + " has files");
        }
    }

    @Override
    public boolean exists() {
        return false;
    }

    @Override
    public void write(Dataset<Row> rows, Review review) throws IOException {
        SessionCatalog catalog = session.sessionState().catalog();
        TemporaryTables temporary = new TemporaryTables(to, session, table);
        temporary.dropAll();
        boolean replacing = catalog.tableExists(table);
        try {
            // The table exists before it has files, so that dropping it always removes them.
            String staging = temporary.newName().quotedString();
            to.writerOfNewTable(rows.limit(0), format).saveAsTable(staging);
            if (replacing) {
                requireRenaming(temporary);
            }
            new TableColumns(to, session, temporary.definition().schema(), List.of())
                    .align(Formats.writable(rows, format, List.of()))
                    .write()
                    .insertInto(staging);
            review.approve();
            CatalogTable written = temporary.definition();
            Path files = new Path(written.location());
            Durable.sync(files.getFileSystem(session.sessionState().newHadoopConf()), files);
            if (replacing) {
                catalog.renameTable(table, temporary.displaced());
                catalog.renameTable(written.identifier(), table);
            } else if (!renamed(written.identifier(), table)) {
                createFrom(written, temporary);
            }
            session.catalog().refreshTable(table.quotedString());
        } finally {
            temporary.cleanUp(() -> recover(to, session, table));
        }
    }

    /** Tries it with the empty temporary table, before any row is computed. */
    private void requireRenaming(TemporaryTables temporary) {
        if (!renamed(temporary.newName(), temporary.displaced())) {
            throw to.invalid("a table with the columns of the new rows, or a new one; this catalog cannot rename"
                    + " tables, so other columns would need it to be dropped first");
        }
        session.sessionState().catalog().renameTable(temporary.displaced(), temporary.newName());
    }

    /** Returns false if the catalog does not support renaming. Its clients say so in exceptions of many classes. */
    private boolean renamed(TableIdentifier from, TableIdentifier name) {
        try {
            session.sessionState().catalog().renameTable(from, name);
            return true;
        } catch (Exception e) { // Spark throws checked exceptions that it does not declare
            if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .anyMatch(cause -> cause instanceof UnsupportedOperationException
                            || String.valueOf(cause.getMessage()).matches("(?is).*renam.*not (supported|allowed).*"))) {
                return false;
            }
            throw e;
        }
    }

    private void createFrom(CatalogTable written, TemporaryTables temporary) throws IOException {
        session.sql("CREATE TABLE " + CatalogOutput.twoParts(table) + " LIKE "
                + CatalogOutput.twoParts(written.identifier()));
        boolean filled = false;
        try {
            ScoreDestination adding =
                    new ScoreDestination(to.table(), to.format(), ScoreDestination.Existing.APPEND, to.partition());
            new CatalogOutput(adding, session, TableDirectories.definition(session, table))
                    .copyFrom(new TableDirectories(session, written), new Path(written.location()));
            filled = true;
        } finally {
            if (!filled) {
                temporary.drop(table);
            }
        }
    }

    private Path location() {
        return new Path(session.sessionState().catalog().defaultTablePath(table));
    }
}
