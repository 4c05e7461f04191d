package org.quorumsgd.suite;

import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.ml.QuorumClassificationModel;
import org.quorumsgd.ml.QuorumClassifier;

/** Fits the default classifier to the table of {@code data.path}, and times its {@code transform} from Parquet to Parquet, in seconds. */
final class TransformContender implements Contender {
    private final JavaSparkContext context = JobContender.openContext("transform");
    private final SparkSession session =
            SparkSession.builder().sparkContext(context.sc()).getOrCreate();
    private final String out = JobContender.scratch() + "/scores";
    private final String table;
    private final QuorumClassificationModel model;

    TransformContender(Configuration configuration) {
        table = configuration.value(Keys.DATA_PATH).orElseThrow();
        Dataset<Row> rows = session.read().parquet(table);
        model = new QuorumClassifier()
                .setFeaturesCols(rows.drop("label").columns())
                .option("agents", 2)
                .fit(rows);
    }

    @Override
    public String description() {
        return "QuorumClassifier on Spark " + context.version() + ", " + context.master();
    }

    @Override
    public double run(int amount) {
        long begin = System.nanoTime();
        model.transform(session.read().parquet(table))
                .select("label", "prediction")
                .write()
                .mode(SaveMode.Overwrite)
                .parquet(out);
        return (System.nanoTime() - begin) * 1e-9;
    }

    @Override
    public void close() {
        context.close();
    }
}
