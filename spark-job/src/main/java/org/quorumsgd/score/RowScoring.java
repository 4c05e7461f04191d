package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.engine.AssignedGpu;
import org.quorumsgd.learning.NetworkComputation;
import org.quorumsgd.model.TrainedModel;

/** A pass of a model over the rows of a table, batch by batch, where they are. */
public final class RowScoring {
    private final Dataset<Row> rows;
    private final TrainedModel model;
    private final FeatureColumn features;
    private @Nullable Labels labels;
    private @Nullable PartitionSums verdict;

    private RowScoring(Dataset<Row> rows, TrainedModel model, FeatureColumn features) {
        this.rows = rows;
        this.model = model;
        this.features = features;
    }

    /** @param features name of the column that the model takes, bytes or an array of numbers */
    public static RowScoring of(Dataset<Row> rows, TrainedModel model, String features) {
        return new RowScoring(
                rows, model, new FeatureColumn(features, rows.schema().fieldIndex(features)));
    }

    /** Judges the model on the way, on rows whose label it knows. */
    RowScoring judging(String label, PartitionSums told) {
        labels = new Labels(rows.schema().fieldIndex(label), model.classes());
        verdict = told;
        return this;
    }

    /**
     * Some columns of the table and more behind them; their metadata stay.
     *
     * @param kept names of columns
     * @param fields of what is added
     */
    public Dataset<Row> with(List<String> kept, List<StructField> fields, OutputColumns added) {
        StructType schema = rows.schema();
        List<StructField> all = new ArrayList<>();
        kept.forEach(name -> all.add(schema.apply(name)));
        all.addAll(fields);
        Broadcast<TrainedModel> sent = JavaSparkContext.fromSparkContext(
                        rows.sparkSession().sparkContext())
                .broadcast(model);
        int[] indices = kept.stream().mapToInt(schema::fieldIndex).toArray();
        Dataset<Row> scored = rows.mapPartitions(
                new Pass(sent, features, labels, indices, added, verdict),
                Encoders.row(DataTypes.createStructType(all)));
        for (StructField field : all) {
            if (!field.metadata().equals(Metadata.empty())) {
                scored = scored.withMetadata(field.name(), field.metadata());
            }
        }
        return scored;
    }

    private record Pass(
            Broadcast<TrainedModel> model,
            FeatureColumn features,
            @Nullable Labels labels,
            int[] kept,
            OutputColumns added,
            @Nullable PartitionSums verdict)
            implements MapPartitionsFunction<Row, Row> {
        @Override
        public Iterator<Row> call(Iterator<Row> rows) {
            if (!rows.hasNext()) {
                return Collections.emptyIterator();
            }
            TrainedModel trained = model.value();
            AssignedGpu.ofTask();
            NetworkComputation computation = trained.open();
            AssignedGpu.warnIfUnused(trained.network().device());
            ScoredRows scored = new ScoredRows(rows, trained, computation, features, labels, kept, added);
            TaskContext.get().addTaskCompletionListener(task -> {
                if (verdict != null) {
                    verdict.add(new PartitionSums.Shard(task.partitionId(), scored.sums()));
                }
                computation.close();
            });
            return scored;
        }
    }
}
