package org.quorumsgd.score;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageDataSets;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.reading.TableOpener;
import org.quorumsgd.reading.TaskErrors;
import org.quorumsgd.table.TableData;

/** Finds the rows that a finished run's model is applied to. */
public record RunRows(SavedRun run) {
    /**
     * The run's own test data, as its agents hold them, so that judging the model gives the run's own test error: number, label and pixels
     * of images, or label and numbers of rows.
     */
    public Rows testRows(SparkSession session) {
        Configuration configuration = run.configuration();
        if (run.preparation() != null) {
            return Rows.ofRecords(
                    TableData.open(session, configuration).test(session, run.preparation()),
                    TableData.NUMBERS,
                    Optional.of(TableData.LABEL));
        }
        ImageDataSet dataSet = ImageDataSets.open(DataSettings.of(configuration), HadoopFiles.of(run.hadoop()));
        String image = configuration.value(Keys.DATA_IMAGE_COLUMN);
        String label = configuration.value(Keys.DATA_LABEL_COLUMN);
        return Rows.ofRecords(
                TestImages.table(session, AgentImages.of(dataSet, configuration), image, label),
                image,
                Optional.of(label));
    }

    /** Returns what the rows are read from, without reading them: the given table, or else the run's own data. */
    public Footprint footprint(SparkSession session, Optional<Table> data) {
        Configuration configuration = run.configuration();
        boolean inCatalog = data.map(table -> !table.isPath(session))
                .orElse(configuration.value(Keys.DATA_TABLE).isPresent());
        List<String> sources = data.map(table -> List.of(table.name()))
                .orElseGet(() -> Stream.of(Keys.DATA_TABLE, Keys.DATA_PATH, Keys.DATA_TEST_PATH)
                        .flatMap(key -> configuration.value(key).stream())
                        .toList());
        Footprint footprint = new Footprint(session.sparkContext().hadoopConfiguration());
        for (String source : sources) {
            try {
                if (inCatalog) {
                    footprint.addInput(source.strip().contains(" ") ? session.sql(source) : session.table(source));
                } else {
                    footprint.addInput(source);
                }
            } catch (Exception e) { // Spark throws checked exceptions that it does not declare
                throw TaskErrors.unreadable(
                        data.isPresent() ? "--data" : "data of the run",
                        source,
                        inCatalog ? "a table of Spark's catalog" : "a path that can be listed",
                        e);
            }
        }
        return footprint;
    }

    /** Options that the run's table was read with, where it was files of this format. */
    public Map<String, String> readerOptions(String format) {
        return TableOpener.options(run.configuration(), format);
    }

    /** Any rows with the columns that the run was trained on; they need not have its label. */
    public Rows rows(Dataset<Row> table) {
        Configuration configuration = run.configuration();
        Preprocessing preprocessing = run.preparation();
        Optional<String> label = Optional.of(
                        preprocessing == null ? configuration.value(Keys.DATA_LABEL_COLUMN) : preprocessing.label())
                .filter(List.of(table.columns())::contains);
        if (preprocessing == null) {
            return Rows.ofRecords(table, configuration.value(Keys.DATA_IMAGE_COLUMN), label);
        }
        return new Rows(
                table,
                ModelColumns.ofTable(table.schema(), preprocessing),
                label,
                Rows.byName(table),
                List.of(table.columns()));
    }

    /**
     * Rows that a model can be applied to.
     *
     * @param label the name of the label column, if they have one
     * @param asWritten the columns that can be written beside the predictions, by their names
     * @param keptByDefault the names of those that are written unless the user chooses
     */
    public record Rows(
            Dataset<Row> table,
            ModelColumns features,
            Optional<String> label,
            Map<String, Column> asWritten,
            List<String> keptByDefault) {
        /** Rows that have the model's whole input, such as an image, in one column. */
        static Rows ofRecords(Dataset<Row> table, String features, Optional<String> label) {
            List<String> others = Stream.of(table.columns())
                    .filter(name -> !name.equals(features))
                    .toList();
            return new Rows(table, ModelColumns.ofRecords(table.schema(), features), label, byName(table), others);
        }

        private static Map<String, Column> byName(Dataset<Row> table) {
            Map<String, Column> columns = new LinkedHashMap<>();
            Stream.of(table.columns()).forEach(name -> columns.put(name, Names.column(name)));
            return columns;
        }
    }
}
