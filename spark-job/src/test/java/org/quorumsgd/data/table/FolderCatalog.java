package org.quorumsgd.data.table;

import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.execution.datasources.parquet.ParquetFileFormat;
import org.apache.spark.sql.execution.datasources.v2.parquet.ParquetTable;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.Option;
import scala.collection.JavaConverters;

/** Tables by name, as a lake's catalog has them: the folders of Parquet files in the directory of the option {@code folder}. */
public final class FolderCatalog implements TableCatalog {
    private String name = "";
    private String folder = "";

    @Override
    public void initialize(String given, CaseInsensitiveStringMap options) {
        name = given;
        folder = options.getOrDefault("folder", "");
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Identifier[] listTables(String[] namespace) {
        return new Identifier[0];
    }

    @Override
    public Table loadTable(Identifier table) {
        return new ParquetTable(
                table.name(),
                SparkSession.active(),
                new CaseInsensitiveStringMap(Map.of()),
                JavaConverters.asScalaBuffer(java.util.List.of(folder + "/" + table.name()))
                        .toSeq(),
                Option.empty(),
                ParquetFileFormat.class);
    }

    @Override
    public Table createTable(
            Identifier table, StructType schema, Transform[] partitions, Map<String, String> properties) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Table alterTable(Identifier table, TableChange... changes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean dropTable(Identifier table) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void renameTable(Identifier from, Identifier to) {
        throw new UnsupportedOperationException();
    }
}
