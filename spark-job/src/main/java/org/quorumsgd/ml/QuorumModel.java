package org.quorumsgd.ml;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.ml.param.Params;
import org.apache.spark.ml.util.MLWritable;
import org.apache.spark.ml.util.MLWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Summary;

/** What the models of {@link QuorumClassifier} and {@link QuorumRegressor} tell about their training. */
public sealed interface QuorumModel extends MLWritable, Params
        permits QuorumClassificationModel, QuorumRegressionModel {
    /** Returns the run that has trained the model. It is internal (docs/api.md). */
    TrainedRun run();

    /** Returns the names that the feature columns had in training. */
    default List<String> featureNames() {
        return run().featureNames();
    }

    /** Returns how each column is treated, such as {@code number and category} for a code. */
    default Map<String, String> columnKinds() {
        return run().columnKinds();
    }

    /** Returns the metrics, curves and feature importance on the held-out rows; nothing if the fit had none. */
    default Optional<EvaluationReport> evaluation() {
        return run().evaluation();
    }

    /** Returns the final losses and the hash of the parameters. */
    default Summary summary() {
        return run().summary();
    }

    /** Returns the text of the run's {@code summary.json}. */
    default String summaryJson() {
        return run().summaryJson();
    }

    /** Returns the training history, with one row per logged round. */
    default Dataset<Row> rounds() {
        return run().rounds();
    }

    /** Returns the content of {@code serving.onnx}, if the run has one. It needs no Spark session. */
    default Optional<byte[]> servingOnnx() {
        return Optional.ofNullable(run().files().get("serving.onnx"));
    }

    @Override
    default MLWriter write() {
        return TrainedRunIo.writer(this, run());
    }
}
