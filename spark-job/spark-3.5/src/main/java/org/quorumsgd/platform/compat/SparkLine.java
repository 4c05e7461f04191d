package org.quorumsgd.platform.compat;

import java.net.URI;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkUserAppException;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.SparkSession$;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.catalog.CatalogStorageFormat;
import org.apache.spark.sql.catalyst.catalog.CatalogTable;
import org.apache.spark.sql.catalyst.catalog.CatalogTablePartition;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.storage.BlockId;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.StorageLevel;
import org.apache.spark.util.Utils;
import org.apache.spark.util.io.ChunkedByteBuffer;
import scala.Option;
import scala.reflect.ClassTag$;

/** The releases of Spark that this jar is for, and calls that others do not have. */
public final class SparkLine {
    /** What their versions begin with. */
    public static final String SPARK = "3.5";

    public static final String SCALA = "2.12";

    private SparkLine() {}

    /** Thrown out of main, makes spark-submit in client mode end with the code. */
    public static SparkUserAppException exit(int code) {
        return new SparkUserAppException(code);
    }

    public static boolean hasHive() {
        return SparkSession$.MODULE$.hiveClassesArePresent();
    }

    /** Of rows that are in Spark's own form already. */
    public static Dataset<Row> table(SparkSession session, RDD<InternalRow> rows, StructType schema) {
        return session.internalCreateDataFrame(rows, schema, false);
    }

    /** Returns the DataFrame of a logical plan. */
    public static Dataset<Row> table(SparkSession session, LogicalPlan plan) {
        return Dataset.ofRows(session, plan);
    }

    /** Returns a table's definition with another location. */
    public static CatalogTable located(CatalogTable table, URI location) {
        CatalogStorageFormat old = table.storage();
        return table.withNewStorage(
                Option.apply(location),
                old.inputFormat(),
                old.outputFormat(),
                old.compressed(),
                old.serde(),
                old.properties());
    }

    /** Returns a partition's definition with another location; an empty one stands for the default. */
    public static CatalogTablePartition located(CatalogTablePartition partition, Option<URI> location) {
        CatalogStorageFormat old = partition.storage();
        return partition.copy(
                partition.spec(),
                old.copy(
                        location,
                        old.inputFormat(),
                        old.outputFormat(),
                        old.serde(),
                        old.compressed(),
                        old.properties()),
                partition.parameters(),
                partition.createTime(),
                partition.lastAccessTime(),
                partition.stats());
    }

    public static String[] localDirectories(SparkConf conf) {
        return Utils.getConfiguredLocalDirs(conf);
    }

    public static int portRetries(SparkConf conf) {
        return Utils.portMaxRetries(conf);
    }

    /** Without telling the driver. */
    public static void putUnknown(BlockManager blocks, BlockId block, ChunkedByteBuffer bytes, StorageLevel level) {
        blocks.putBytes(block, bytes, level, false, ClassTag$.MODULE$.Any());
    }

    /** In memory, and the driver is told. */
    public static void putKnown(BlockManager blocks, BlockId block, ChunkedByteBuffer bytes) {
        blocks.putBytes(block, bytes, StorageLevel.MEMORY_AND_DISK_SER(), true, ClassTag$.MODULE$.Any());
    }

    /** Casts a value, to null if it does not fit. The same in SQL would have a column's name in its text, where Spark replaces variables. */
    public static Column tryCast(Column column, DataType type) {
        return new Column(new Cast(column.expr(), type, Option.empty(), EvalMode.TRY()));
    }
}
