package org.quorumsgd.score;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.catalog.SessionCatalog;
import org.apache.spark.sql.connector.catalog.V1Table;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.functions;
import org.apache.spark.storage.StorageLevel;
import org.quorumsgd.platform.compat.Catalogs;
import org.quorumsgd.score.ScoreDestination.Existing;
import scala.Option;

/**
 * A table whose connector commits a write by itself, as Delta, Iceberg and Hudi do.
 *
 * @param name the table's name in SQL, or its path if {@code byPath}
 * @param table what the catalog knows of it; empty if it does not exist or is written by path
 */
record ConnectorOutput(
        ScoreDestination to,
        SparkSession session,
        String name,
        boolean byPath,
        Optional<org.apache.spark.sql.connector.catalog.Table> table)
        implements Output {
    static final String DELTA = "delta";

    @Override
    public Footprint footprint() throws IOException {
        Footprint footprint = new Footprint(session.sparkContext().hadoopConfiguration());
        if (byPath) {
            return footprint.add(new Path(name));
        }
        return table.isPresent() ? footprint.addInput(session.table(name)) : footprint;
    }

    /** A new table will lie in the warehouse of its catalog, or in the directory of its database. */
    @Override
    public List<Path> directories() throws IOException {
        if (byPath || table.isPresent()) {
            return footprint().roots();
        }
        List<String> parts = List.of(name.split("\\.", -1));
        Catalogs catalogs = new Catalogs(session);
        String catalog = parts.size() > 1 && catalogs.has(parts.get(0))
                ? parts.get(0)
                : catalogs.current().name();
        if (!catalog.equals(Outputs.SESSION_CATALOG)) {
            Option<String> warehouse = session.conf().getOption("spark.sql.catalog." + catalog + ".warehouse");
            return warehouse.isDefined() && warehouse.get().contains("/")
                    ? List.of(new Path(warehouse.get()))
                    : List.of();
        }
        SessionCatalog tables = session.sessionState().catalog();
        String database = parts.size() > 1 ? parts.get(parts.size() - 2) : tables.getCurrentDatabase();
        return tables.databaseExists(database)
                ? List.of(new Path(tables.getDatabaseMetadata(database).locationUri()))
                : List.of();
    }

    @Override
    public void prepare() throws IOException {
        if (byPath && to.partition().isPresent() && to.existing() != Existing.APPEND) {
            throw to.invalid("its name in the catalog, or --append: a partition of " + to.format()
                    + " cannot be replaced by path");
        }
        if (byPath) {
            Path path =
                    Footprint.resolved(new Path(name), session.sparkContext().hadoopConfiguration());
            Occupants occupants =
                    new Occupants(path.getFileSystem(session.sparkContext().hadoopConfiguration()));
            if (occupants.lakeFormat(path).isEmpty()) {
                Optional<String> occupant = occupants.of(path);
                if (occupant.isPresent()) {
                    throw to.invalid("a separate location; it " + occupant.get());
                }
                to.checkReplaceable(occupants, path);
            }
        }
        if (table.isPresent()) {
            columns().checkPartition();
        }
    }

    private TableColumns columns() {
        List<String> partitionColumns = new ArrayList<>();
        for (Transform transform : table.orElseThrow().partitioning()) {
            if (!transform.name().equals("bucket")) {
                Arrays.stream(transform.references())
                        .forEach(column -> partitionColumns.add(String.join(".", column.fieldNames())));
            }
        }
        return new TableColumns(to, session, session.table(name).schema(), partitionColumns);
    }

    @Override
    public boolean exists() throws IOException {
        if (byPath) {
            Path path = new Path(name);
            return path.getFileSystem(session.sparkContext().hadoopConfiguration())
                    .exists(path);
        }
        return table.isPresent()
                && to.partition()
                        .map(partition -> !session.table(name)
                                .where(columns().condition(partition))
                                .isEmpty())
                        .orElse(true);
    }

    @Override
    public void write(Dataset<Row> rows, Review review) throws IOException {
        if (table.isPresent()) {
            columns().checkReplaceable(review.predicted());
        }
        // A connector publishes as it writes, so the review needs all rows before that.
        rows.persist(StorageLevel.DISK_ONLY());
        try {
            rows.write().format("noop").mode(SaveMode.Append).save();
            review.approve();
            commit(rows);
        } finally {
            rows.unpersist();
        }
    }

    private void commit(Dataset<Row> rows) throws IOException {
        boolean overwrite = to.existing() == Existing.OVERWRITE;
        if (table.isEmpty()) {
            create(rows);
        } else if (overwrite && to.partition().isEmpty() && !columns().isShapedLike(rows)) {
            replace(rows, table.get().properties());
        } else if (table.get() instanceof V1Table) {
            if (overwrite && to.partition().isPresent()) {
                throw to.invalid("a table whose connector can replace one partition");
            }
            columns()
                    .align(rows)
                    .write()
                    .mode(overwrite ? SaveMode.Overwrite : SaveMode.Append)
                    .insertInto(name);
        } else if (overwrite) {
            try {
                columns()
                        .align(rows)
                        .writeTo(name)
                        .overwrite(to.partition().map(columns()::condition).orElse(functions.lit(true)));
            } catch (NoSuchTableException e) {
                throw new IOException(e);
            }
        } else {
            columns().align(rows).write().mode(SaveMode.Append).insertInto(name);
        }
    }

    /** Replaces the table's columns as well as its rows, in one commit. */
    private void replace(Dataset<Row> rows, Map<String, String> properties) {
        String provider = properties.getOrDefault("provider", to.format());
        try {
            rows.writeTo(name).using(provider).createOrReplace();
        } catch (Exception e) {
            // Later versions of Spark 3.5 reject this for Delta 3.3, before they compute a row.
            String location = properties.get("location");
            boolean unsupported = e instanceof AnalysisException
                    && String.valueOf(e.getMessage()).contains("does not support truncate");
            if (!unsupported || !provider.equalsIgnoreCase(DELTA) || location == null) {
                throw e;
            }
            rows.write()
                    .format(DELTA)
                    .mode(SaveMode.Overwrite)
                    .option("overwriteSchema", true)
                    .option("partitionOverwriteMode", "static")
                    .save(location);
        }
    }

    private void create(Dataset<Row> rows) {
        DataFrameWriter<Row> writer = to.writerOfNewTable(rows, to.format())
                .mode(
                        switch (to.existing()) {
                            case REFUSE -> SaveMode.ErrorIfExists;
                            case APPEND -> SaveMode.Append;
                            case OVERWRITE -> byPath ? SaveMode.Overwrite : SaveMode.ErrorIfExists;
                        });
        if (byPath) {
            writer.save(name);
        } else {
            writer.saveAsTable(name);
        }
    }
}
