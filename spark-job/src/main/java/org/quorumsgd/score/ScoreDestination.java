package org.quorumsgd.score;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.to_json;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.catalog.ExternalCatalogUtils;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.config.InvalidInputException;

/**
 * Where rows are written.
 *
 * @param table a path of any Hadoop file system, or a table of Spark's catalog
 * @param format one that Spark writes; a table that is there keeps its own
 * @param existing what happens to rows that are there
 * @param partition the part of the table that is written, such as {@code night=2026-12-18}; none writes it whole
 */
public record ScoreDestination(Table table, String format, Existing existing, Optional<Partition> partition) {
    /** What to do where rows are already. */
    public enum Existing {
        REFUSE,
        APPEND,
        OVERWRITE
    }

    /** All rows with one value in one column, which is added to them. */
    public record Partition(String column, String value) {
        /** Reads {@code COLUMN=VALUE}. */
        public static Partition parse(String text) {
            int equals = text.indexOf('=');
            if (equals < 1 || equals == text.length() - 1) {
                throw InvalidInputException.of("Invalid partition: " + text + " (expected COLUMN=VALUE)");
            }
            return new Partition(text.substring(0, equals), text.substring(equals + 1));
        }

        @Override
        public String toString() {
            return column + "=" + value;
        }
    }

    /**
     * Finds out before any work whether rows may be written.
     *
     * @throws InvalidInputException where there is no place for them, or some are there already that nobody has given up
     */
    public void check(SparkSession session) throws IOException {
        if (!table.hasPlace(session)) {
            throw InvalidInputException.of(
                    "Invalid destination: " + this + " (expected a path, or a table in a database of Spark's catalog)");
        }
        if (existing == Existing.REFUSE && isThere(session)) {
            throw InvalidInputException.of("Invalid destination: " + this
                    + " (expected none that is there already; --append adds to it, --overwrite replaces it)");
        }
    }

    private boolean isThere(SparkSession session) throws IOException {
        if (table.isPath(session)) {
            Path path = new Path(table.name());
            Path part = partition
                    .map(of -> new Path(path, ExternalCatalogUtils.getPartitionPathString(of.column(), of.value())))
                    .orElse(path);
            FileSystem files = path.getFileSystem(session.sparkContext().hadoopConfiguration());
            return files.exists(part);
        }
        return session.catalog().tableExists(table.name())
                && partition
                        .map(of -> !session.table(table.name())
                                .where(col(of.column()).cast("string").equalTo(lit(of.value())))
                                .isEmpty())
                        .orElse(true);
    }

    /** Writes all rows, or leaves things as they are. */
    public void write(Dataset<Row> rows) {
        Dataset<Row> written = partition
                .map(of -> rows.withColumn(of.column(), lit(of.value())))
                .orElse(rows);
        SparkSession session = rows.sparkSession();
        if (!table.isPath(session)
                && session.catalog().tableExists(table.name())
                && (partition.isPresent() || existing == Existing.APPEND)) {
            insert(session, written);
            return;
        }
        // Rows of one partition replace only what it holds.
        boolean whole = partition.isEmpty();
        boolean isText = format.equals("csv");
        DataFrameWriter<Row> writer = (isText ? withoutLists(written) : written)
                .write()
                .format(format)
                .mode(
                        existing == Existing.OVERWRITE
                                ? SaveMode.Overwrite
                                : whole && existing == Existing.REFUSE ? SaveMode.ErrorIfExists : SaveMode.Append);
        if (isText) {
            writer = writer.option("header", true);
        }
        if (!whole) {
            writer = writer.partitionBy(partition.get().column()).option("partitionOverwriteMode", "dynamic");
        }
        if (table.isPath(session)) {
            writer.save(table.name());
        } else {
            writer.saveAsTable(table.name());
        }
    }

    /** CSV has none: probabilities are written as {@code [0.1,0.9]}. */
    private static Dataset<Row> withoutLists(Dataset<Row> rows) {
        Dataset<Row> flat = rows;
        for (StructField field : rows.schema().fields()) {
            if (field.dataType() instanceof ArrayType) {
                flat = flat.withColumn(field.name(), to_json(rows.col("`" + field.name() + "`")));
            }
        }
        return flat;
    }

    /** Columns by name, as a table that is there has them in an order of its own. */
    private void insert(SparkSession session, Dataset<Row> rows) {
        Column[] columns = Arrays.stream(session.table(table.name()).columns())
                .map(name -> rows.col("`" + name + "`"))
                .toArray(Column[]::new);
        rows.select(columns)
                .write()
                .mode(existing == Existing.OVERWRITE ? SaveMode.Overwrite : SaveMode.Append)
                .option("partitionOverwriteMode", "dynamic")
                .insertInto(table.name());
    }

    @Override
    public String toString() {
        return table.name() + partition.map(part -> ", " + part).orElse("");
    }
}
