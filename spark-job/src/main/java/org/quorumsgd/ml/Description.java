package org.quorumsgd.ml;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.Params;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.platform.compat.PlainParams;
import org.quorumsgd.store.mlflow.FitRecord;

/**
 * The parameter through which Python learns about a model. Spark Connect calls only a fixed list of methods on a model, so its files,
 * features and classes travel as the result of {@code transform}.
 */
final class Description {
    private static final String PARAM = "describe";
    private static final String FILE = "file:";

    private Description() {}

    /** Returns the inherited parameters of a model, followed by this one and those for contributions. */
    static Param<?>[] addedTo(Params model, Param<?>[] inherited) {
        Param<String> param = PlainParams.of(
                model, PARAM, "Internal: makes transform describe the model instead of applying it.", String.class);
        return Stream.concat(
                        Stream.of(inherited), Stream.concat(Stream.of(param), ContributionParams.of(model).stream()))
                .toArray(Param<?>[]::new);
    }

    /** Returns the table that the parameter asks for, if it is set: {@code features}, {@code kinds}, {@code classes}, {@code positive}, {@code mlflow}, {@code files} or {@code file:NAME}. */
    static Optional<Dataset<Row>> of(Params model, TrainedRun run, SparkSession session) {
        return KeyParams.text(model, PARAM).map(part -> switch (part) {
            case "features" ->
                session.createDataset(run.featureNames(), Encoders.STRING()).toDF();
            case "mlflow" ->
                session.createDataset(
                                List.of(FitRecord.json(run.files().keySet(), run.files()::get)), Encoders.STRING())
                        .toDF();
            case "kinds" ->
                session.createDataFrame(
                        run.columnKinds().entrySet().stream()
                                .map(column -> RowFactory.create(column.getKey(), column.getValue()))
                                .toList(),
                        new StructType().add("name", DataTypes.StringType).add("kind", DataTypes.StringType));
            case "classes" ->
                session.createDataFrame(
                        new ClassLabels(run.model().classes(), run.labelType())
                                .labels().stream()
                                        .map(label -> RowFactory.create(label))
                                        .toList(),
                        new StructType().add(ClassLabels.field("label", run.labelType())));
            case "positive" ->
                session.createDataFrame(
                        ((QuorumClassificationModel) model)
                                .positiveClass().stream()
                                        .map(label -> RowFactory.create(label))
                                        .toList(),
                        new StructType().add(ClassLabels.field("label", run.labelType())));
            default ->
                session.createDataFrame(
                        run.files().entrySet().stream()
                                .filter(file -> part.equals("files") || part.equals(FILE + file.getKey()))
                                .map(file -> RowFactory.create(file.getKey(), file.getValue()))
                                .toList(),
                        new StructType().add("name", DataTypes.StringType).add("content", DataTypes.BinaryType));
        });
    }
}
