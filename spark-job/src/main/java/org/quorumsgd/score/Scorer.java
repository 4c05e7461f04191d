package org.quorumsgd.score;

import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.backend.saved.TrainedModel;

/** The part of a {@link ScoredTable} that depends on the kind of model. */
interface Scorer {
    /** Returns the columns that the model writes. */
    List<StructField> fields();

    /** Returns the model if it is a network in Java, whose task and preprocessing the report then knows. */
    Optional<TrainedModel> network();

    /** Returns the columns whose {@linkplain Tally#gaps gaps} are counted by name. */
    default List<String> inputs() {
        return List.of();
    }

    /** Returns the label of the rows if the predictions can be compared with it. */
    default Optional<RunRows.Label> label(RunRows.Rows given) {
        return given.label();
    }

    /** Appends the predictions as these fields, and counts the rows as they are computed. */
    Dataset<Row> append(RunRows.Rows given, List<StructField> fields, PartitionTallies tallies);
}
