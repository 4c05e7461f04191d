package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.platform.compat.Seqs;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.platform.driver.Shipped;

/**
 * Adds a model's predictions to a DataFrame, for {@code score} and {@code transform} alike. As with {@code withColumn}, the other columns
 * stay the same attributes, Spark prunes those that nobody uses, and the DataFrame may be a stream.
 */
public final class RowScoring {
    private static final String INPUT = "_quorum_input_";
    private static final String OUTPUT = "_quorum_output_";

    private RowScoring() {}

    /** Returns the rows with the given fields behind their own columns. */
    public static Dataset<Row> append(
            Dataset<?> rows,
            Shipped<TrainedModel> model,
            ModelColumns features,
            List<StructField> fields,
            OutputColumns outputs) {
        return append(rows, model, features, fields, outputs, null);
    }

    /** @param counter takes the statistics of the rows in the same pass, if they are wanted */
    static Dataset<Row> append(
            Dataset<?> rows,
            Shipped<TrainedModel> model,
            ModelColumns features,
            List<StructField> fields,
            OutputColumns outputs,
            Tally.@Nullable Counter counter) {
        Broadcast<TrainedModel> sent = model.in(rows.sparkSession().sparkContext());
        return append(rows, features.columns(), fields, new ScoringPass(sent, features.reader(), outputs, counter));
    }

    /** Returns the rows with the fields that a pass computes from some inputs. */
    static Dataset<Row> append(Dataset<?> rows, List<Column> inputs, List<StructField> fields, RowPass pass) {
        List<String> temporary = new ArrayList<>();
        List<Column> withInputs = new ArrayList<>(List.of(functions.col("*")));
        for (Column input : inputs) {
            String name = INPUT + temporary.size();
            temporary.add(name);
            withInputs.add(input.as(name));
        }
        LogicalPlan child =
                rows.select(withInputs.toArray(Column[]::new)).queryExecution().analyzed();
        List<Attribute> all = Seqs.list(child.output());

        // Spark gives aliases new identities in a self-join, which it cannot do for the attributes of a plan that it
        // does not know.
        StructType added = new StructType();
        List<Column> withOutputs = new ArrayList<>(List.of(functions.col("*")));
        for (StructField field : fields) {
            String name = OUTPUT + added.size();
            temporary.add(name);
            added = added.add(name, field.dataType(), field.nullable());
            withOutputs.add(functions.col(name).as(field.name(), field.metadata()));
        }
        SparkSession session = rows.sparkSession();
        ScoringPlan.teach(session);
        ScoringPlan plan = new ScoringPlan(
                Seqs.of(all.subList(all.size() - inputs.size(), all.size())),
                Seqs.of(List.<Attribute>copyOf(Seqs.list(DataTypeUtils.toAttributes(added)))),
                pass,
                child);
        return SparkLine.table(session, plan)
                .select(withOutputs.toArray(Column[]::new))
                .drop(temporary.toArray(String[]::new));
    }
}
