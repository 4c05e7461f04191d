package org.quorumsgd.ml;

import com.sun.jna.Function;
import java.util.List;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;

/**
 * A user's program whose builder names the cluster: two executors, each with a GPU that a discovery script reports. It calls
 * {@code fit} or {@code transform} and prints what it finds afterwards.
 */
public final class FitOnExecutorsProgram {
    private FitOnExecutorsProgram() {}

    /** Takes a directory, the discovery script, and {@code fit} or the path of a saved model. */
    public static void main(String[] arguments) {
        SparkSession spark = SparkSession.builder()
                .master("local-cluster[2,1,1024]")
                .config("spark.ui.enabled", false)
                .config("spark.executor.instances", 2)
                .config("spark.scheduler.minRegisteredResourcesRatio", 1)
                .config("spark.cores.max", 2)
                .config("spark.worker.resource.gpu.amount", 1)
                .config("spark.worker.resource.gpu.discoveryScript", arguments[1])
                .config("spark.executor.resource.gpu.amount", 1)
                .config("spark.task.resource.gpu.amount", 1)
                .getOrCreate();
        Dataset<Row> rows = new VectorAssembler()
                .setInputCols(new String[] {"x", "y"})
                .setOutputCol("features")
                .transform(spark.sql(
                        "SELECT double(id) x, double(id % 7) y, double(id % 2) label FROM range(0, 40, 1, 2)"));
        if (arguments[2].equals("fit")) {
            fit(rows, arguments[0]);
        } else {
            QuorumClassificationModel.load(arguments[2]).transform(rows).collectAsList();
        }
        System.out.println("checkpoint directory: " + spark.sparkContext().getCheckpointDir());
        JavaSparkContext.fromSparkContext(spark.sparkContext())
                .parallelize(List.of(0, 1), 2)
                .map(task -> "assigned "
                        + TaskContext.get().resources().apply("gpu").addresses()[0] + ", visible "
                        + Function.getFunction("c", "getenv")
                                .invokeString(new Object[] {"CUDA_VISIBLE_DEVICES"}, false))
                .collect()
                .forEach(System.out::println);
        spark.stop();
    }

    private static void fit(Dataset<Row> rows, String directory) {
        QuorumClassifier classifier = new QuorumClassifier()
                .option("agents", 2)
                .option("rounds", 5)
                .option("batch-size", 8)
                .option("model.preset", "mlp")
                .option("lineage.cut-every-rounds", 2)
                .option("theory.lanczos-steps", 0)
                .option("output.dir", directory);
        classifier.option("model.hidden", List.of(4)).fit(rows);
        try {
            classifier.option("model.hidden", List.of(7000, 7000)).fit(rows);
        } catch (InvalidInputException e) {
            e.problems().forEach(System.out::println);
        }
    }
}
