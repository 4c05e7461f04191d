package org.quorumsgd.ml;

import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.features.Transform;
import org.quorumsgd.model.ModelInput;
import org.quorumsgd.model.TrainedModel;
import org.quorumsgd.score.ModelColumns;
import org.quorumsgd.score.Names;
import org.quorumsgd.score.OutputColumns;
import org.quorumsgd.score.RowScoring;

/** What the {@code transform} methods of the models share. */
final class Transformation {
    private static final byte DENSE = 1;

    private Transformation() {}

    /**
     * Appends a model's columns to rows whose features are a vector.
     *
     * @param schema the schema of the result
     * @param names the added columns; one with an empty name is left out, as in Spark ML
     */
    static Dataset<Row> of(
            Dataset<?> rows,
            TrainedModel model,
            String features,
            StructType schema,
            List<String> names,
            OutputColumns outputs) {
        List<StructField> added = names.stream()
                .filter(name -> !name.isEmpty())
                .map(schema::apply)
                .toList();
        if (added.isEmpty()) {
            return rows.toDF();
        }
        Column vectors = List.of(rows.columns()).contains(features) ? Names.column(features) : functions.col(features);
        return RowScoring.append(rows, model, ModelColumns.ofVectors(vectors, features), added, outputs);
    }

    /** Returns what the network gives for one vector. */
    static float[] outputs(TrainedModel model, org.apache.spark.ml.linalg.Vector features) {
        InternalRow row =
                new GenericInternalRow(new Object[] {new org.apache.spark.ml.linalg.VectorUDT().serialize(features)});
        return model.outputs(
                ModelColumns.ofVectors(functions.lit(0), "features").record(model, row));
    }

    /** Returns the length of the vectors that a model takes. */
    static int numFeatures(TrainedModel model) {
        return model.input() instanceof ModelInput.Columns table
                        && table.preparation().columns().get(0).transform() instanceof Transform.Entries entries
                ? entries.dimension()
                : model.width();
    }

    /** Returns a dense vector in the form in which Spark SQL stores it. */
    static InternalRow vector(double[] values) {
        return new GenericInternalRow(
                new @Nullable Object[] {DENSE, null, null, UnsafeArrayData.fromPrimitiveArray(values)});
    }
}
